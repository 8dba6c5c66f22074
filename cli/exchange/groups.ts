/**
 * Checks that groups survive when one broker (the reader) starts on the directory of another implementation
 * or release (the writer). A `Partner` is either of them. The reader must know the offsets that were
 * committed at the writer, and the members of both group protocols.
 *
 * Shape   `writeGroups` runs before the writer stops, and `inspectGroups` runs at the reader.
 * Errors  a difference is added to the results. A coordinator that never answers throws.
 */

import { findGroup, type Group } from '../../conformance/testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../conformance/testkit/groups/classic-member.ts';
import { commitOffsets, fetchOffset } from '../../conformance/testkit/groups/committed-offsets.ts';
import { Consumer } from '../../conformance/testkit/groups/consumer-member.ts';
import { errorText } from './error-text.ts';
import type { Cell } from './exchanged-topic.ts';
import type { Partner } from './partner.ts';

/** The members that have joined at the writer, and that continue at the reader. */
export interface LeftMembers {
  readonly classic: Pick<Member, 'id' | 'generation' | 'joined'>;
  /** Absent where the writer has only the classic protocol. */
  readonly consumer?: Pick<Consumer, 'epoch' | 'owned'>;
}

/** The timeouts of the members, which must not expire during an exchange. */
const times = { sessionTimeoutMs: 1_800_000, rebalanceTimeoutMs: 1_800_000 };
const offsets = [3n, 900n, 17n] as const;
const metadata = 'written by another broker';

/** Finds the coordinator of the group with this name on a product. */
const groupOf = async ({ client }: Partner, name: string): Promise<Group> =>
  await findGroup(
    {
      client,
      topicName: (suffix) => `exchanged-${suffix}`,
      untestable: (reason) => {
        throw new Error(reason);
      },
    },
    name,
  );

/** Makes a member of a group with the consumer protocol. */
async function consumerOf(partner: Partner, topic: string): Promise<Consumer> {
  const { client } = partner;
  const { id } = await groupOf(partner, 'consumers');
  const names = new Map([[await client.topicId(topic), topic]]);
  const connection = await client.connect();
  return new Consumer(client, connection, id, names, 'exchanged-member-00000', { topics: [topic] });
}

/** Commits offsets and leaves members in groups of both protocols, for the reader to find. */
export async function writeGroups(partner: Partner, topic: string): Promise<LeftMembers> {
  const simple = await groupOf(partner, 'simple');
  for (const offset of offsets) await commitOffsets(partner.client, simple.id, [{ topic, offset, metadata }]);
  const group = await groupOf(partner, 'stable');
  const [member] = await group.stable(times);
  await member!.commit(topic, offsets[0]);
  const { id, generation, joined } = member!;
  const classic = { id, generation, joined };
  if (partner.client.versions('ConsumerGroupHeartbeat') === undefined) return { classic };
  const consumer = await consumerOf(partner, topic);
  const { errorCode } = await consumer.beat();
  if (errorCode !== 0) return { classic };
  return { classic, consumer: { epoch: consumer.epoch, owned: consumer.owned } };
}

/**
 * Compares the offsets and members that the reader has with those that the writer has left, and adds the
 * findings to the cell.
 */
export async function inspectGroups(
  partner: Partner,
  topic: string,
  left: LeftMembers,
  cell: Cell,
): Promise<void> {
  const compare = (what: string, found: unknown, wanted: unknown): void => {
    cell.looks += 1;
    if (found !== wanted) cell.findings.push(`${what} is ${found}, not ${wanted}`);
  };
  const simple = await fetchOffset(partner.client, (await groupOf(partner, 'simple')).id, topic);
  compare('the offset of a simple consumer', simple.committedOffset, offsets.at(-1));
  compare('the metadata of this offset', simple.metadata, metadata);
  const group = await groupOf(partner, 'stable');
  const stable = await fetchOffset(partner.client, group.id, topic);
  compare('the offset of a member', stable.committedOffset, offsets[0]);
  const member = Object.assign(await group.member(times), left.classic);
  compare('the error code of Heartbeat', errorText(await member.heartbeat()), 'NONE');
  const { assignment } = await member.sync();
  // At the writer, `group.stable` has given the first member the assignment `m0`.
  compare('the assignment of the member', decodeText(assignment), 'm0');
  if (left.consumer === undefined) return;
  const consumer = Object.assign(await consumerOf(partner, topic), left.consumer);
  const before = consumer.has().join();
  const { errorCode } = await consumer.beat();
  compare('the error code of ConsumerGroupHeartbeat', errorText(errorCode), 'NONE');
  compare('the epoch of this member', consumer.epoch, left.consumer.epoch);
  compare('its partitions', consumer.has().join(), before);
}
