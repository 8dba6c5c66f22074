/**
 * Shared steps of the `lagging-*` cases, in which a running follower lacks an acknowledged record and must
 * not be elected. `LaggingRoles` names the leader, that follower and the third broker.
 */
import type { CaseContext } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { backgroundTimeoutMs } from '../../testkit/cluster/background-timeout.ts';
import type { LaggingRoles } from '../../testkit/cluster/lagging-follower.ts';
import { partitionState, readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export const cleanElections = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'false' };

/** Appends one record with acks=−1, and returns its offset. */
export const appendAcknowledged = async (
  { client }: CaseContext,
  topic: string,
  name: string,
): Promise<bigint> =>
  (await client.store(topic, 0, batch(records(1, await wallClock(client), name)))).baseOffset;

/** Waits until the third broker names a leader other than the former one. */
export async function untilLeaderReplaced(
  { client, cluster }: CaseContext,
  topic: string,
  { leader, other }: LaggingRoles,
): Promise<void> {
  const connection = await client.connect(other);
  await client.waitFor(
    promised('ELE-033', 'a new leader'),
    async () => await partitionState(client, topic, { connection }),
    (state) => ![-1, leader].includes(state.leader),
    { timeoutMs: backgroundTimeoutMs(cluster.waits.failoverMs) },
  );
}

/** Lets the follower catch up, and checks that the partition still has the record with this name. */
export async function expectRecordKept(
  context: CaseContext,
  topic: string,
  { leader, follower, other }: LaggingRoles,
  name: string,
): Promise<void> {
  const { client, cluster, expect } = context;
  await cluster.mend(leader, follower);
  const connection = await client.connect(other);
  await client.waitFor(
    promised('ISR-003', 'an ISR with the follower that was cut off'),
    async () => await partitionState(client, topic, { connection }),
    ({ isr }) => isr.includes(follower),
  );

  const read = recordValues(
    await readUpTo(client, topic, (await appendAcknowledged(context, topic, 'later')) + 1n),
  );
  const what = 'the partition has the record that was acknowledged while the follower lagged';
  expect('ELE-001', read.includes(`${name}0`), what, 'lost-records').equals(true);
}
