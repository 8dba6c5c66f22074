/**
 * A member of a group with the classic protocol, for the model `classic-groups`. `wanted` is a drawn version
 * of a request, and the nearest one that the broker has is used. A request may get a wrong generation or
 * member id.
 */
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { ClassicRequests, encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import type { Request, RequestOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Sent } from '../scenarios/concurrent-requests.ts';
import type { ScenarioContext } from '../scenarios/model.ts';

/** The session and rebalance timeouts. They outlast a scenario, so that no member is removed by a timer. */
const timeoutMs = 300_000;

/** The field of a request that gets a wrong value. */
export type Flaw = 'none' | 'generation' | 'member';

export class ClassicMember {
  id = '';
  generation = -1;
  protocols: readonly string[];
  /** The protocol of its generation. */
  protocol = '';
  /** The topic in its metadata. */
  topic: string;
  assignment = '';
  /** Its JoinGroup or SyncGroup that the broker has not answered yet. */
  waiting: readonly Sent[] | undefined;
  /** The response to that request, if it has arrived before the model expected it. */
  earlyAnswer: Tree | undefined;
  readonly instanceId: string | undefined;
  readonly #context: ScenarioContext;
  readonly #groupId: string;

  constructor(
    context: ScenarioContext,
    groupId: string,
    own: Pick<ClassicMember, 'protocols' | 'topic' | 'instanceId'>,
  ) {
    this.#context = context;
    this.#groupId = groupId;
    this.protocols = own.protocols;
    this.topic = own.topic;
    this.instanceId = own.instanceId;
  }

  /** The member's subscription for this protocol. */
  metadataFor(protocol: string): Uint8Array {
    return encodeSubscription(`${this.topic}-${protocol}`);
  }

  joinRequest(wanted: number): Request<'JoinGroup'> {
    const version = this.#context.version('JoinGroup', Math.max(wanted, this.instanceId ? 5 : 0));
    const protocols = this.protocols.map((name) => ({ name, metadata: this.metadataFor(name) }));
    return this.#requests('none', version >= 5).joinRequest(version, { protocols });
  }

  syncRequest(
    wanted: number,
    assignments: RequestOf<'SyncGroup'>['assignments'] = [],
    flaw?: Flaw,
  ): Request<'SyncGroup'> {
    return this.#requests(flaw).syncRequest(this.#context.version('SyncGroup', wanted), this.protocol, {
      assignments,
    });
  }

  heartbeatRequest(wanted = 4, flaw?: Flaw): Request<'Heartbeat'> {
    return this.#requests(flaw).heartbeatRequest(this.#context.version('Heartbeat', wanted));
  }

  /** Sends Heartbeat, perhaps with a flaw, and returns the error code. */
  async heartbeat(wanted?: number, flaw?: Flaw): Promise<number> {
    return (await this.#context.client.call(...this.heartbeatRequest(wanted, flaw))).errorCode;
  }

  /** Sends OffsetCommit, perhaps with a flaw, and returns the error code. */
  async commit(topic: string, offset: bigint, wanted: number, flaw: Flaw): Promise<number> {
    const request = this.#requests(flaw).commitRequest(
      this.#context.version('OffsetCommit', wanted),
      topic,
      offset,
    );
    return errorCodeOf('OffsetCommit', await this.#context.client.call(...request));
  }

  /** Sends LeaveGroup, and returns the error code. */
  async leave(wanted: number): Promise<number | undefined> {
    const version = this.#context.version('LeaveGroup', Math.max(wanted, this.instanceId ? 3 : 0));
    const response = await this.#context.client.call(
      ...this.#requests().leaveRequest(version, { byInstanceId: true }),
    );
    return version >= 3 ? response.members?.[0]?.errorCode : response.errorCode;
  }

  /** Returns a builder of this member's requests, with a wrong member id or generation if `flaw` says so. */
  #requests(flaw: Flaw = 'none', hasInstanceId = flaw !== 'member'): ClassicRequests {
    const requests = new ClassicRequests(this.#groupId, {
      instanceId: hasInstanceId ? this.instanceId : undefined,
      sessionTimeoutMs: timeoutMs,
      rebalanceTimeoutMs: timeoutMs,
    });
    requests.id = flaw === 'member' ? 'unknown-member' : this.id;
    requests.generation = this.generation + (flaw === 'generation' ? 1 : 0);
    return requests;
  }
}
