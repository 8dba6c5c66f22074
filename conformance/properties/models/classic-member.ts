/** The requests of a member of a group with the classic protocol, in any version. */

import { onlyRow, rowsOf } from '../../testkit/cluster/brokers.ts';
import { subscription } from '../../testkit/groups/classic-member.ts';
import { offsetsOf } from '../../testkit/groups/commits.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Request, Sent } from '../scenarios/concurrent-requests.ts';
import type { Stage } from '../scenarios/model.ts';

/** Longer than a scenario, so that no member is removed by a timer. */
const timeoutMs = 300_000;

/** What a request says in place of the truth. */
export type Flaw = 'none' | 'generation' | 'member';

export class ClassicMember {
  id = '';
  generation = -1;
  protocols: readonly string[];
  /** That of its generation. */
  protocol = '';
  /** A part of its metadata. */
  topic: string;
  assignment = '';
  /** Its JoinGroup or SyncGroup that the broker has not answered yet. */
  waiting: readonly Sent[] | undefined;
  readonly instanceId: string | undefined;
  readonly #stage: Stage;
  readonly #groupId: string;

  constructor(stage: Stage, groupId: string, own: Pick<ClassicMember, 'protocols' | 'topic' | 'instanceId'>) {
    this.#stage = stage;
    this.#groupId = groupId;
    this.protocols = own.protocols;
    this.topic = own.topic;
    this.instanceId = own.instanceId;
  }

  metadataFor(protocol: string): Uint8Array {
    return subscription(`${this.topic}-${protocol}`);
  }

  joinRequest(wanted: number): Request {
    const version = this.#stage.version('JoinGroup', Math.max(wanted, this.instanceId ? 5 : 0));
    return [
      'JoinGroup',
      version,
      {
        groupId: this.#groupId,
        memberId: this.id,
        protocolType: 'consumer',
        protocols: this.protocols.map((name) => ({ name, metadata: this.metadataFor(name) })),
        sessionTimeoutMs: timeoutMs,
        ...(version >= 1 ? { rebalanceTimeoutMs: timeoutMs } : {}),
        ...this.#instance(version >= 5),
      },
    ];
  }

  syncRequest(wanted: number, assignments: readonly Tree[] = [], flaw: Flaw = 'none'): Request {
    const version = this.#stage.version('SyncGroup', wanted);
    const protocol = version >= 5 ? { protocolType: 'consumer', protocolName: this.protocol } : {};
    return ['SyncGroup', version, { ...this.#name(version >= 3, flaw), ...protocol, assignments }];
  }

  heartbeatRequest(wanted = 4, flaw: Flaw = 'none'): Request {
    const version = this.#stage.version('Heartbeat', wanted);
    return ['Heartbeat', version, this.#name(version >= 3, flaw)];
  }

  /** Each of these returns the error code. */
  async heartbeat(wanted?: number, flaw?: Flaw): Promise<unknown> {
    return (await this.#stage.client.request(...this.heartbeatRequest(wanted, flaw))).errorCode;
  }

  async commit(topic: string, offset: bigint, wanted: number, flaw: Flaw): Promise<unknown> {
    const version = this.#stage.version('OffsetCommit', wanted);
    const { generationId, ...name } = this.#name(version >= 7, flaw);
    const body = { ...name, generationIdOrMemberEpoch: generationId!, topics: offsetsOf(topic, 0, offset) };
    return onlyRow((await this.#stage.client.request('OffsetCommit', version, body)).topics)?.errorCode;
  }

  async leave(wanted: number): Promise<unknown> {
    const version = this.#stage.version('LeaveGroup', Math.max(wanted, this.instanceId ? 3 : 0));
    const own = { memberId: this.id, ...this.#instance(version >= 3) };
    const body = { groupId: this.#groupId, ...(version >= 3 ? { members: [own] } : own) };
    const answer = await this.#stage.client.call('LeaveGroup', version, body);
    return version >= 3 ? rowsOf(answer.members)[0]?.errorCode : answer.errorCode;
  }

  #instance(isInVersion: boolean): Tree {
    return isInVersion && this.instanceId !== undefined ? { groupInstanceId: this.instanceId } : {};
  }

  #name(hasInstance: boolean, flaw: Flaw): Tree {
    return {
      groupId: this.#groupId,
      generationId: this.generation + (flaw === 'generation' ? 1 : 0),
      ...(flaw === 'member'
        ? { memberId: 'unknown-member' }
        : { memberId: this.id, ...this.#instance(hasInstance) }),
    };
  }
}
