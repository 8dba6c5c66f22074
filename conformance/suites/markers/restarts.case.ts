import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { offsetsRead, readCommitted } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { abortedIn, views } from './views.ts';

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

export default defineCase({
  id: 'markers/restarts',
  why: 'Aborted and open transactions must be the same after a restart.',
  checks: ['MARK-018', 'MARK-019'],
  needs: ['lifecycle'],
  apis: transactionApis,
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,
  minEvidence: { aborted: 4, reads: 10 },

  async run(context) {
    const { client, cluster, expect, axis, evidence, topicName } = context;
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
    const seen = await views(context, topic, before.lastStableOffset);
    // A broker lists an aborted transaction, or leaves out its records.
    const served = await offsetsRead(context, topic, 0n, { isolationLevel: 1 });
    evidence('aborted', abortedIn(seen) + abortedOffsets.filter((each) => !served.includes(each)).length);
    const isHeld = expect
      .undeclared('MARK-003', before.lastStableOffset, 'last stable offset before the stop')
      .equals(first).passed;

    const aborter = await described(client, topic, b);
    const leader = await client.leaderOf(topic);
    await cluster.restart(leader, axis.how === 'clean' ? 'clean' : 'kill');
    await untilServed(client, topic);
    const again = await endsOnceStable(context, topic, first);
    // A coordinator that was restarted may send its last markers again, so the log may have grown.
    const isStillHeld =
      isHeld &&
      expect('MARK-019.1', again.lastStableOffset, 'last stable offset after it').equals(first).passed;
    if (before.latestCommitted === first)
      expect('MARK-019.1', again.latestCommitted, 'latest offset for read_committed after it').equals(first);
    if (!isStillHeld) return; // A consumer then gets other batches than before.
    const after = await views(context, topic, before.lastStableOffset);
    expect('MARK-018', after, 'batches for a read_committed consumer', 'records').equals(seen);
    evidence('reads', after.length);

    // MARK-021 demands that the producers are listed.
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
