import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { offsetsRead } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';

/**
 * Expects this last stable offset from every API that returns it, and this log end offset for
 * read_uncommitted.
 */
async function expectStable(
  context: CaseContext,
  id: RequirementId,
  topic: string,
  wanted: { stable: bigint; end: bigint; when: string; aborted?: readonly bigint[] },
): Promise<void> {
  const { client, expect, axis, evidence } = context;
  const { stable, end, when, aborted = [] } = wanted;
  const version = versionAt(client, 'Fetch', axis.version);
  const ends = await endsOnceStable(context, topic, stable, version);
  expect(id, ends.lastStableOffset, `last stable offset, ${when}`).equals(stable);
  expect('LOF-001.1', ends.latestCommitted, `latest offset with read_committed isolation, ${when}`, {
    api: 'ListOffsets',
  }).equals(stable);
  expect(
    'MARK-004.1',
    [ends.highWatermark, ends.latest],
    `high watermark and latest offset with read_uncommitted isolation, ${when}`,
  ).equals([end, end]);
  const range = (to: bigint): bigint[] => Array.from({ length: Number(to) }, (_, at) => BigInt(at));
  const committed = await offsetsRead(context, topic, 0n, { version, isolationLevel: 1 });
  // A broker may filter aborted records itself.
  const needed = (offsets: bigint[]): bigint[] =>
    offsets.filter((each) => each >= stable || !aborted.includes(each));
  expect(
    'MARK-003.4',
    needed(committed),
    `offsets read with read_committed isolation, ${when}`,
    'records',
  ).equals(needed(range(stable)));
  const offsets = await offsetsRead(context, topic, 0n, { version, isolationLevel: 0 });
  const all = expect(
    'MARK-004.2',
    offsets,
    `offsets read with read_uncommitted isolation, ${when}`,
    'records',
  ).equals(range(end));
  // The later steps need a log with these offsets, but not this read.
  if (ends.highWatermark !== end) all.orStop();
  evidence('looks');
}

export default defineCase({
  id: 'markers/last-stable-offset',
  why: 'READ_COMMITTED consumers must not read records of open transactions.',
  checks: ['MARK-003', 'MARK-004', 'MARK-006', 'LOF-001'],
  apis: transactionApis,
  axes: { version: fewVersions },
  minEvidence: { looks: 7 },

  async run(context) {
    // Open three overlapping transactions, and end them in another order. After each step the last stable
    // offset must be the first offset of the earliest open transaction, or the log end offset if none is
    // open.
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const [a, b, c] = [
      await TxnWriter.open(context, topic, 'a'),
      await TxnWriter.open(context, topic, 'b'),
      await TxnWriter.open(context, topic, 'c'),
    ];
    const ended = async (txn: TxnWriter, committed: boolean): Promise<bigint> =>
      (await txn.end(committed)).baseOffset + 1n;

    let end = (await storePlain(context, topic, 2)) + 2n;
    await expectStable(context, 'MARK-003', topic, { stable: end, end, when: 'without a transaction' });
    const firstOfA = await a.add(2);
    const aborted = [await b.add(1)];
    await storePlain(context, topic, 1);
    await a.add(1);
    const firstOfC = await c.add(1);
    end = firstOfC + 1n;
    await expectStable(context, 'MARK-003', topic, {
      stable: firstOfA,
      end,
      when: 'while three transactions are open',
    });
    end = await ended(b, false);
    await expectStable(context, 'MARK-006', topic, {
      stable: firstOfA,
      end,
      when: 'the second of three aborted',
    });
    end = await ended(a, true);
    await expectStable(context, 'MARK-006', topic, {
      stable: firstOfC,
      end,
      aborted,
      when: 'the first committed',
    });
    const nextOfA = await a.add(1);
    end = nextOfA + 1n;
    await expectStable(context, 'MARK-006', topic, {
      stable: firstOfC,
      end,
      aborted,
      when: 'the first has begun another transaction',
    });
    end = await ended(c, true);
    await expectStable(context, 'MARK-006', topic, {
      stable: nextOfA,
      end,
      aborted,
      when: 'the third committed',
    });
    end = await ended(a, false);
    aborted.push(nextOfA);
    await expectStable(context, 'MARK-006', topic, { stable: end, end, aborted, when: 'all have ended' });
  },
});
