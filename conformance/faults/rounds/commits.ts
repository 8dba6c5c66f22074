/**
 * The committed offsets in the rounds. One group commits in every round, and another is left untouched after
 * its first commit, so that its offset becomes older than any snapshot.
 *
 * The runner checks the offsets of a coordinator that goes on to acknowledge a commit. The untouched group
 * never gets one, so its offset is compared here.
 */
import { groupIdFor } from '../../driver/client/ids.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { Group } from '../workload/group.ts';
import type { RoundSession } from './session.ts';

/** Makes a group that commits offsets for the first partition. */
export function newGroup({ brokers, partition, context }: RoundSession, name: string): Group {
  const id = groupIdFor(`${partition.topic}-${name}`);
  return new Group(new Coordinator(brokers, 'group', id), context.advise);
}

/**
 * Returns whether the group can commit an offset and fetch it before any fault. A wrong offset is reported.
 */
export async function canCommit(session: RoundSession, group: Group): Promise<boolean> {
  const { partition } = session;
  const { brokers } = partition;
  const node = await brokers.firstUse(() => brokers.findCoordinator('group', group.coordinator.key));
  if (node === undefined) return false;

  const offset = await brokers.firstUse(async () =>
    (await group.commitAt(node, partition)) ? group.offsetAt(node, partition) : undefined,
  );
  if (offset === undefined) return false;

  const expected = group.offsets.get(partition)?.last;
  const meaning = { api: 'OffsetFetch', after: session.exchangeOf(node, 'OffsetFetch') };
  if (offset !== expected)
    session.reportBeforeFaults('GOF-004', 'the last committed offset', offset, expected, meaning);
  return offset === expected;
}

/** Checks the offset of a group without a commit since the first fault. Returns whether the node has one. */
export async function expectUnchanged(session: RoundSession, group: Group, node: number): Promise<boolean> {
  const actual = await group.offsetAt(node, session.partition);
  if (actual === undefined) return false;

  const { last, repeated } = group.offsets.get(session.partition)!;
  session.compare('GUA-030', {
    node,
    api: 'OffsetFetch',
    what: 'the offset that was committed before the first fault',
    actual,
    expected: repeated.includes(actual) ? actual : last,
    compares: 'offset',
  });
  return true;
}
