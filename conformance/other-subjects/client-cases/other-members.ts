/**
 * Members that the runner adds to the consumer group of the client under test, to cause a rebalance. They
 * copy its subscription, and read nothing.
 */

import { asList } from '../../driver/client/destinations.ts';
import { Member } from '../../testkit/groups/classic-member.ts';
import { decodeMessage } from '../../wire/codec.ts';
import type { ClientContext } from './client-case.ts';

/**
 * Decodes the partitions of a consumer assignment. All versions begin as version 0 does, after the number of
 * the version.
 */
export function assignedPartitions(assignment: Uint8Array): { topic: string; partition: number }[] {
  if (assignment.length === 0) return [];
  const { value } = decodeMessage('ConsumerProtocolAssignment', 0, assignment, { start: 2 });
  return asList(value.assignedPartitions).flatMap(({ topic, partitions }) =>
    (partitions as readonly number[]).map((partition) => ({ topic: String(topic), partition })),
  );
}

export class OtherMembers {
  /** The first partition that the client, as the leader of the group, has assigned to an added member. */
  given: number | undefined;
  readonly #context: ClientContext;
  readonly #members = new Set<Member>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Whether the runner's members have got a partition, or there are none. */
  get isSettled(): boolean {
    return this.given !== undefined || this.#members.size === 0;
  }

  /** Begins the rebalance. The client must have sent a JoinGroup. */
  async join(count: number): Promise<void> {
    const { client, proxy, topicName } = this.#context;
    const group = topicName('group');
    const protocols = asList(proxy.sent('JoinGroup')[0]!.request.protocols).map(({ name, metadata }) => ({
      name: name as string,
      metadata: metadata as Uint8Array,
    }));
    proxy.note(count === 1 ? 'another member joins' : `${count} other members join`);
    while (this.#members.size < count) {
      const connection = await client.connect(await client.coordinatorOf('group', group));
      const member = new Member(client, connection, group, { protocols, sessionTimeoutMs: 120_000 });
      await member.takeId();
      this.#members.add(member);
    }
    // If the client never rejoins, these loops end when their connections close.
    for (const member of this.#members) this.#untilAssigned(member).catch(() => undefined);
  }

  async leave(): Promise<void> {
    const { client, proxy, topicName } = this.#context;
    const members = [...this.#members].map(({ id }) => ({ memberId: id }));
    this.#members.clear();
    if (members.length === 0) return;
    proxy.note('the other members leave');
    await client.request('LeaveGroup', 3, { groupId: topicName('group'), members });
  }

  /**
   * Repeats a member's JoinGroup and SyncGroup until the client has given the runner's members a partition.
   */
  async #untilAssigned(member: Member): Promise<void> {
    while (this.#members.has(member) && this.given === undefined) {
      if ((await member.join()).leader === member.id) {
        // This member cannot lead the group, because the runner does not have the assignor of the client.
        await member.leave();
        this.#members.delete(member);
        return;
      }
      const [first] = assignedPartitions((await member.sync()).assignment);
      this.given ??= first?.partition;
      // With a cooperative assignor the client first gives the partition up, and then joins again.
      if (this.given === undefined) await member.heartbeatUntilError();
    }
  }
}
