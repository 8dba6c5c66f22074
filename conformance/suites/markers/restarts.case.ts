import { type CaseContext, defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { offsetsRead, readCommitted } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { abortedIn, linesOf, readViews, withinRange } from './views.ts';

/** The producer's state from DescribeProducers, if the broker has that API and lists the producer. */
async function described(
  client: Client,
  topic: string,
  { id }: TxnWriter,
): Promise<{ producerEpoch: number; coordinatorEpoch: number } | undefined> {
  if (!client.versions('DescribeProducers')) return undefined;
  const connection = await client.connect(await client.leaderOf(topic));
  const asked = { topics: [{ name: topic, partitionIndexes: [0] }] };
  const { topics } = await connection.call('DescribeProducers', 0, asked);
  return topics[0]?.partitions[0]?.activeProducers.find(({ producerId }) => producerId === id);
}

async function restartLeader({ client, cluster, axis }: CaseContext, topic: string): Promise<void> {
  await cluster.restart(await client.leaderOf(topic), axis.how === 'clean' ? 'clean' : 'kill');
  await untilServed(client, topic);
}

/**
 * Checks a broker that has not kept the transaction open: the marker that it may have written during its
 * recovery must survive the next restart.
 */
async function expectSameAfterNextRestart(context: CaseContext, topic: string): Promise<void> {
  const end = (await storePlain(context, topic, 1)) + 1n;
  const { lastStableOffset } = await endsOnceStable(context, topic, end);
  const read = async (): Promise<string[]> =>
    linesOf(withinRange(await readViews(context, topic, lastStableOffset)));
  const seen = await read();

  await restartLeader(context, topic);
  await endsOnceStable(context, topic, lastStableOffset);
  const what = 'batches for a read_committed consumer after the next restart';
  context.expect('MARK-018', await read(), what, 'records').equals(seen);
}

export default defineCase({
  id: 'markers/restarts',
  why: 'Aborted and open transactions must be the same after a restart.',
  checks: ['MARK-018', 'MARK-019'],
  needs: ['restart'],
  apis: transactionApis,
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { aborted: 4, reads: 10 },

  async run(context) {
    // Write aborted transactions over several segments, leave one transaction open, and restart the leader. A
    // read_committed Fetch from each offset must return what it did before. The open transaction must still
    // hold back the last stable offset, until it is aborted.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    await createInSeveralSegments(context, topic, 900);
    await TxnWriter.open(context, topic, 'open'); // The next producer of this name gets an epoch above 0.
    const [a, b, open] = [
      await TxnWriter.open(context, topic, 'a'),
      await TxnWriter.open(context, topic, 'b'),
      await TxnWriter.open(context, topic, 'open'),
    ];
    const abortedOffsets: bigint[] = [];
    for (let round = 0; round < 4; round++) {
      abortedOffsets.push(await a.add(1, 150));
      await b.add(2, 150);
      await a.add(1, 150);
      await b.end(round === 2);
      await a.end(false);
    }
    const first = await open.add(2);
    await a.add(1);
    await a.end(false);
    const before = await endsOnceStable(context, topic, first);
    const seen = await readViews(context, topic, before.lastStableOffset);
    // A broker lists an aborted transaction, or leaves out its records.
    const served = await offsetsRead(context, topic, 0n, { isolationLevel: 1 });
    evidence(
      'aborted',
      abortedIn(linesOf(seen)) + abortedOffsets.filter((each) => !served.includes(each)).length,
    );
    const isHeld = expect
      .undeclared('MARK-003', before.lastStableOffset, 'last stable offset before the stop')
      .equals(first).passed;

    const aborter = await described(client, topic, b);
    await restartLeader(context, topic);
    const again = await endsOnceStable(context, topic, first);
    // A coordinator that was restarted may send its last markers again, so the log may have grown.
    const isStillHeld =
      isHeld &&
      expect('MARK-019.1', again.lastStableOffset, 'last stable offset after it').equals(first).passed;
    if (before.latestCommitted === first)
      expect('MARK-019.1', again.latestCommitted, 'latest offset for read_committed after it').equals(first);
    const after = await readViews(context, topic, before.lastStableOffset);
    // Without the open transaction, a consumer also gets the batches behind it.
    const [now, then] = [after, seen].map((each) => linesOf(isStillHeld ? each : withinRange(each)));
    expect('MARK-018', now, 'batches for a read_committed consumer', 'records').equals(then);
    evidence('reads', after.length);
    if (!isStillHeld) return await expectSameAfterNextRestart(context, topic);

    // A producer that DescribeProducers omits is no failure here, because MARK-021 covers that.
    const [known, aborterAfter] = [await described(client, topic, open), await described(client, topic, b)];
    if (known)
      expect('MARK-019.2', known.producerEpoch, 'producer epoch after the restart').equals(open.epoch);
    if (aborter && aborterAfter)
      expect('MARK-019.2', aborterAfter.coordinatorEpoch, 'coordinator epoch after the restart').atLeast(
        aborter.coordinatorEpoch,
      );

    open.followCoordinator();
    const end = (await open.end(false)).baseOffset + 1n;
    const ended = await endsOnceStable(context, topic, end);
    expect('MARK-019.1', ended.lastStableOffset, 'last stable offset after its marker').atLeast(end);
    const { hides } = await readCommitted(context, topic, first);
    expect('MARK-018', hides(open.id, first), 'the transaction that was open is listed', 'records').equals(
      true,
    );
  },
});
