import { MEMBER_ID_REQUIRED, NONE, UNKNOWN_MEMBER_ID } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { coordinatorErrors } from '../../driver/client/retriable-errors.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import { encodeText } from '../../testkit/groups/classic-requests.ts';
import type { Request } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';

/** A member whose response was lost in the restart delays the rebalance for this time at most. */
const options = { sessionTimeoutMs: 20_000, rebalanceTimeoutMs: 20_000 };

const pollMs = 20;

type Step = 'JoinGroup' | 'SyncGroup' | 'Heartbeat';

/**
 * A member that goes on as clients do: it looks for the coordinator, and joins again after any other error.
 */
class Consumer {
  assignment: string | undefined;
  readonly member: Member;
  readonly #brokers: Brokers;
  #next: Step;
  /** The connection on which a request waits for its response. */
  #connection: Connection | undefined;

  constructor(context: CaseContext, member: Member, next: Step) {
    this.#brokers = new Brokers(context);
    this.member = member;
    this.#next = next;
  }

  /** Sends the next request or looks for its response, without waiting for the other members. */
  async poll(): Promise<void> {
    this.#connection ??= await this.#send();
    const reply = await this.#connection?.receive(pollMs);
    if (reply?.kind === 'timeout') return;
    await this.#connection?.close();
    this.#connection = undefined;
    if (reply?.kind === 'answer') this.#take(reply.body);
  }

  async #send(): Promise<Connection | undefined> {
    const node = await this.#brokers.findCoordinator('group', this.member.groupId);
    const connection = node === undefined ? undefined : await this.#brokers.connect(node);
    await connection?.send(...this.#request);
    return connection;
  }

  get #request(): Request<Step> {
    const { member } = this;
    const version = this.#brokers.client.version(this.#next);
    if (this.#next === 'JoinGroup') return member.joinRequest(version);
    if (this.#next === 'Heartbeat') return member.heartbeatRequest(version);
    const { members = [], protocolName = null, generationId } = member.joined;
    const assignments = members.map(({ memberId }) => ({
      memberId,
      assignment: encodeText(`${generationId} ${memberId}`),
    }));
    return member.syncRequest(version, protocolName, { assignments });
  }

  #take(response: Tree): void {
    const { errorCode } = response;
    if (coordinatorErrors.has(errorCode)) return;
    if (errorCode === MEMBER_ID_REQUIRED) this.member.id = String(response.memberId);
    if (errorCode === UNKNOWN_MEMBER_ID) this.member.id = '';
    if (this.#next === 'JoinGroup') this.member.took(response);
    if (errorCode !== NONE) this.assignment = undefined;
    else if (this.#next === 'SyncGroup') this.assignment = decodeText(response.assignment);
    this.#next = errorCode !== NONE ? 'JoinGroup' : this.#next === 'JoinGroup' ? 'SyncGroup' : 'Heartbeat';
  }
}

/** A second member joins a stable group. Returns both, with the request that each sends after the restart. */
async function beginRebalance(context: CaseContext, phase: 'joining' | 'syncing'): Promise<Consumer[]> {
  const group = await findGroup(context, phase);
  const [first] = (await group.stable(options)) as [Member];
  const second = await group.member(options);
  await second.sendJoin();
  if ((await first.heartbeatUntilError()) !== NONE) context.evidence('rebalances');
  if (phase === 'joining')
    return [new Consumer(context, first, 'Heartbeat'), new Consumer(context, second, 'JoinGroup')];
  await first.mustJoin();
  await second.receiveJoin();
  const isLeader = ({ id, joined }: Member): boolean => joined.leader === id;
  for (const member of [first, second]) if (!isLeader(member)) await member.sendSync();
  return [first, second].map(
    (each) => new Consumer(context, each, isLeader(each) ? 'SyncGroup' : 'JoinGroup'),
  );
}

export default defineCase({
  id: 'groups/restart-in-a-rebalance',
  why: 'A coordinator that restores a rebalancing group as stable leaves a member without partitions.',
  checks: ['GRP-050'],
  apis: groupApis,
  needs: ['restart', 'kill'],
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  minEvidence: { rebalances: 2 },

  async run(context) {
    // Restart the coordinators of two groups, one waiting for JoinGroup and one for SyncGroup. All members
    // continue as clients do. In the end each must have its assignment, which names the generation and the
    // member id.
    const { client, cluster, expect, axis } = context;
    const groups = {
      joining: await beginRebalance(context, 'joining'),
      syncing: await beginRebalance(context, 'syncing'),
    };
    const coordinators = new Set<number>();
    for (const [first] of Object.values(groups))
      coordinators.add(await client.coordinatorOf('group', first!.member.groupId));
    for (const node of coordinators) await cluster.restart(node, axis.how as 'clean' | 'kill');

    const wantedBy = (consumers: readonly Consumer[]): string[] =>
      consumers.map(({ member }) => `${consumers[0]!.member.generation} ${member.id}`);
    const isComplete = (consumers: readonly Consumer[]): boolean =>
      wantedBy(consumers).every((wanted, at) => consumers[at]!.assignment === wanted);
    const poll = async (): Promise<boolean> => {
      for (const consumer of Object.values(groups).flat()) await consumer.poll();
      return Object.values(groups).every(isComplete);
    };
    await client.eventually(poll, Boolean, { timeoutMs: 3 * options.rebalanceTimeoutMs, intervalMs: 200 });
    for (const [phase, consumers] of Object.entries(groups)) {
      const found = consumers.map(({ assignment }) => assignment);
      expect('GRP-050', found, `assignments after a restart while the members were ${phase}`).equals(
        wantedBy(consumers),
      );
    }
  },
});
