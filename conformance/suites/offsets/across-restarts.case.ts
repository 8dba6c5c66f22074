import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  batchWithTimestamps,
  endOfEpoch,
  knownLeaderEpochOf,
  offsetSpec,
  untilServed,
} from '../../testkit/records/list-offsets.ts';
import { expectEndOfSkippedEpoch } from './skipped-epoch.ts';

/** The first offset of each leader epoch, from the batches. */
async function epochsOf({ client }: CaseContext, topic: string): Promise<Map<number, bigint>> {
  const starts = new Map<number, bigint>();
  for (const { partitionLeaderEpoch, baseOffset } of await client.fetchAll(topic, 0)) {
    if (!starts.has(partitionLeaderEpoch)) starts.set(partitionLeaderEpoch, baseOffset);
  }
  return starts;
}

export default defineCase({
  id: 'offsets/across-restarts',
  why: 'After several leader changes a follower finds the offset at which the logs diverge.',
  checks: ['OLE-001', 'OLE-002', 'OLE-003', 'LOF-005', 'LOF-009', 'LOF-011', 'OLE-006', 'FET-010', 'OLE-008'],
  needs: ['restart'],
  apis: { OffsetForLeaderEpoch: 2, Metadata: 7, ListOffsets: 4, Fetch: 9 },
  destructive: true,
  sharesFaults: true,
  minEvidence: { asked: 2, fenced: 1 },

  async run(context) {
    // Restart the leader twice without an append in between, which leaves a leader epoch without records.
    // OffsetForLeaderEpoch must return the right end for each epoch, and requests with an old epoch are
    // fenced.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    const version = client.version('OffsetForLeaderEpoch', 4);
    const node = await client.leaderOf(topic);
    await client.store(topic, 0, batchWithTimestamps([now - 90n, now - 50n, now - 70n], { codec: 'gzip' }));
    for (const round of [1, 2]) {
      await cluster.restart(node, round === 1 ? 'clean' : 'kill');
      await untilServed(client, topic);
      const epoch = await knownLeaderEpochOf(client, topic);
      const latest = await client.listOffset(topic, 0, offsetSpec.latest);
      expect('LOF-009', latest.leaderEpoch, `leader epoch of latest after restart ${round}`, 'detail').equals(
        epoch,
      );
      await independently(context, async () => {
        expect(
          'OLE-003',
          await endOfEpoch(client, version, { topic, leaderEpoch: epoch }),
          `the end of the current epoch, which has no records, after restart ${round}`,
        ).equals({ errorCode: NONE, epoch, endOffset: 3n });
      });
      if (!context.canCheck({ ListOffsets: 7 }, 'LOF-005')) continue;
      const largest = await client.listOffset(topic, 0, offsetSpec.largest);
      expect(
        'LOF-005.1',
        [largest.offset, largest.timestamp],
        `offset and max timestamp after restart ${round}`,
        ['offset', 'time'],
      ).equals([1n, now - 50n]);
    }
    // Nothing was appended between the restarts, so the epoch that began with the first has no records.
    await client.store(topic, 0, batchWithTimestamps([now - 100n, now - 99n]));
    const current = await knownLeaderEpochOf(client, topic);
    const starts = [...(await epochsOf(context, topic))];
    const skipped = starts.some(([epoch], at) => at > 0 && epoch > starts[at - 1]![0] + 1);
    if (!skipped) context.untestable('the restarts of this subject left no epoch without records');
    for (const [at, [epoch, start]] of starts.entries()) {
      const next = starts[at + 1];
      if (epoch === current || next === undefined) continue;
      await context.eachExample(numberRange(epoch, next[0]), async (asked) => {
        const found = await endOfEpoch(client, version, { topic, leaderEpoch: asked });
        const what = `the end of epoch ${asked}; epoch ${epoch} began at ${start}`;
        const expected = { errorCode: NONE, epoch, endOffset: next[1] };
        if (asked === epoch) expect('OLE-001', found, what).equals(expected);
        else expectEndOfSkippedEpoch(expect, found, asked, expected, what);
        evidence('asked');
      });
    }
    expect(
      'OLE-003',
      await endOfEpoch(client, version, { topic, leaderEpoch: current }),
      'the end of the current epoch',
    ).equals({ errorCode: NONE, epoch: current, endOffset: 5n });
    await expectFenced(context, topic, current);
  },
});

/** Sends requests with the epoch before the leader's, which exists only after a restart. */
async function expectFenced({ client, expect, evidence }: CaseContext, topic: string, current: number) {
  const before = { currentLeaderEpoch: current - 1 };
  const listed = await client.listOffset(topic, 0, offsetSpec.latest, before);
  expect('LOF-011', listed.errorCode, 'ListOffsets with the previous epoch').isError('FENCED_LEADER_EPOCH');
  const version = client.version('OffsetForLeaderEpoch', 4);
  const asked = await endOfEpoch(client, version, { topic, leaderEpoch: current, ...before });
  expect('OLE-006', asked.errorCode, 'OffsetForLeaderEpoch with the previous epoch').isError(
    'FENCED_LEADER_EPOCH',
  );
  const fetched = await client.fetch(topic, 0, 0n, { ...before, maxWaitMs: 0 });
  expect('FET-010', fetched.errorCode, 'Fetch with the previous epoch').isError('FENCED_LEADER_EPOCH');
  expect('FET-010.1', fetched.records.length, 'bytes of records with the previous epoch', 'detail').equals(0);
  evidence('fenced');
}
