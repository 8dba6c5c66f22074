import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { isRetriable } from '../../driver/client/retriable-errors.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { continuesAt } from '../../testkit/records/fetches.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { expectFound, lookUpTimestamp, type Place, type Stored, storeWithTimestamps } from './stored.ts';

/**
 * The time of each batch in seconds: before a clean restart, before a kill, and after it. Five batches fill a
 * segment.
 */
const shapes: Readonly<Record<string, readonly (readonly number[])[]>> = {
  rising: [
    [1, 2, 3, 4, 5, 6, 7, 8, 9],
    [10, 11, 12],
    [13, 14, 15, 16],
  ],
  falling: [
    [16, 15, 14, 13, 12, 11, 10],
    [9, 8, 7, 6],
    [5, 4],
  ],
  equal: [[5, 5, 5, 5, 5, 5], [5, 5, 5, 5, 5], [5]],
  'newest-at-each-stop': [
    [1, 2, 3, 9],
    [4, 5, 6, 12],
    [7, 8, 10],
  ],
  'newest-before-each-roll': [[1, 2, 3, 4, 9], [5, 6, 7, 8, 12], [10]],
  'newest-after-each-roll': [
    [1, 2, 3, 4, 5, 9],
    [6, 7, 8, 9, 12],
    [10, 11, 12, 11, 10],
  ],
  'one-batch': [[5], [], [3, 7]],
  'empty-at-first': [[], [4, 2, 6], [5, 1, 8]],
};

interface Partition extends Place {
  readonly name: string;
  readonly stored: Stored[];
}

async function expectLookups(context: CaseContext, one: Partition, when: string): Promise<void> {
  const { client, expect, evidence } = context;
  const { topic, partition, stored } = one;
  const what = `in the log "${one.name}" ${when}`;
  const times = new Set([0n, ...stored.flatMap(({ timestamp }) => [timestamp, timestamp + 1n])]);
  await context.eachExample(times, async (time) => {
    await expectFound(context, one, { stored, time, what });
  });
  evidence('times', times.size);

  const newest = stored.find(({ timestamp }) => stored.every((other) => other.timestamp <= timestamp));
  await independently(context, async () => {
    if (!context.canCheck({ ListOffsets: 7 }, 'LOF-005')) return;
    const { errorCode, offset, timestamp } = await lookUpTimestamp(client, one, offsetSpec.largest);
    expect(
      'LOF-005.1',
      { errorCode, offset, timestamp },
      `error code, offset and largest timestamp ${what}`,
    ).equals({ errorCode: NONE, offset: newest?.offset ?? -1n, timestamp: newest?.timestamp ?? -1n });
  });

  await context.eachExample(
    stored.filter((each) => each.offset > each.baseOffset),
    async (record) => {
      const { batches } = await client.eventually(
        async () => await client.fetch(topic, partition, record.offset, { partitionMaxBytes: 1 }),
        ({ errorCode, batches }) => (errorCode === NONE ? batches.length > 0 : !isRetriable(errorCode)),
      );
      expect(
        'FET-016',
        continuesAt(batches[0], record.offset),
        `first offset of a Fetch at ${record.offset} ${what}`,
      )
        .equals(record.offset)
        .orStop();
    },
  );
}

async function restartLeaders(
  { client, cluster }: CaseContext,
  all: readonly Partition[],
  how: 'clean' | 'kill',
): Promise<void> {
  const leaders = new Set<number>();
  for (const { topic, partition } of all) leaders.add(await client.leaderOf(topic, partition));
  for (const leader of leaders) {
    await cluster.restart(leader, how);
    for (const { topic, partition } of all) await untilServed(client, topic, partition);
  }
}

export default defineCase({
  id: 'index/across-restarts',
  why: 'A broker that starts has to find the largest timestamp of each segment again, and to continue its indexes.',
  checks: ['LOF-003', 'LOF-004', 'LOF-005', 'FET-016'],
  needs: ['restart', 'kill'],
  destructive: true,
  sharesFaults: true,
  minEvidence: { times: 200 },

  async run(context) {
    // Each partition gets one pattern of timestamps from `shapes`, written around a clean restart and a kill.
    // After each step, ListOffsets by time and Fetch by offset must find the right records.
    const { client, topicName } = context;
    const topic = topicName();
    const all = Object.keys(shapes).map(
      (name, partition): Partition => ({ topic, partition, name, stored: [] }),
    );
    await createInSeveralSegments(context, topic, 1_024, {
      partitions: all.length,
      configs: { 'index.interval.bytes': '400', 'flush.messages': '1' },
    });
    const first = (await wallClock(client)) - 60_000n;
    const write = async (round: number): Promise<void> => {
      for (const one of all) {
        for (const second of shapes[one.name]![round]!) {
          const time = first + BigInt(second) * 1_000n;
          one.stored.push(...(await storeWithTimestamps(client, one, [time - 1n, time])));
        }
      }
    };

    await write(0);
    await restartLeaders(context, all, 'clean');
    // A broker may load an index at its first use, which for the other partitions is an append.
    for (const one of all.filter(({ partition }) => partition % 2 === 1))
      await expectLookups(context, one, 'after a clean restart');
    await write(1);
    for (const one of all) await expectLookups(context, one, 'with appends after a clean restart');
    await restartLeaders(context, all, 'kill');
    for (const one of all) await expectLookups(context, one, 'after a kill');
    await write(2);
    for (const one of all) await expectLookups(context, one, 'with appends after a kill');
  },
});
