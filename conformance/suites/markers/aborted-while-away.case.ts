import { defineCase } from '../../case.ts';
import { electingApis, moveLeader } from '../../testkit/admin/move-leader.ts';
import { requireListedReplicas } from '../../testkit/cluster/listed-replicas.ts';
import { untilInSync } from '../../testkit/cluster/replicas.ts';
import { readCommitted } from '../../testkit/producers/markers.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, TxnWriter } from '../../testkit/producers/writers.ts';

/**
 * More than the default of index.interval.bytes, so that a broker can tell where a response of one batch
 * ends.
 */
const recordBytes = 5_000;

export default defineCase({
  id: 'markers/aborted-while-away',
  why: 'A follower that catches up appends several transactions at once, and must later list each aborted one.',
  checks: ['MARK-007'],
  nodes: 3,
  down: 1,
  needs: ['restart'],
  destructive: true,
  apis: { ...transactionApis, ...electingApis },

  async run(context) {
    // Abort two transactions while a follower is stopped. After it has caught up and become the leader, it
    // must list each of them in a read_committed Fetch, as the first leader does.
    const { client, cluster, expect, topicName } = context;
    await requireListedReplicas(context);
    const topic = topicName();
    const replicas = cluster.nodes.slice(0, 3);
    await client.createTopic(topic, { replicas });
    const { leader } = await untilInSync(client, topic, replicas);
    const aborting = await TxnWriter.open(context, topic, 'aborting');
    const other = await TxnWriter.open(context, topic, 'other');
    const away = replicas.findLast((node) => node !== leader)!;

    await cluster.stop(away, 'clean');
    for (const writer of [aborting, other]) writer.followCoordinator();
    const aborted: bigint[] = [];
    while (aborted.length < 2) {
      aborted.push(await aborting.add(1, recordBytes));
      await aborting.end(false);
    }
    await other.add(1);
    const end = (await other.end(true)).baseOffset + 1n;
    await cluster.start(away);
    await untilInSync(client, topic, replicas);

    const listed = async (): Promise<boolean[]> => {
      await endsOnceStable(context, topic, end);
      const found: boolean[] = [];
      for (const offset of aborted) {
        const read = await readCommitted(context, topic, offset, { partitionMaxBytes: 1 });
        expect('MARK-007', read.batches.length, `batches at offset ${offset}`, 'records').atLeast(1).orStop();
        found.push(read.hides(aborting.id, offset));
      }
      return found;
    };
    expect(
      'MARK-007',
      await listed(),
      'whether the first leader lists each of two aborted transactions',
      'records',
    ).equals([true, true]);

    await moveLeader(context, topic, away);
    expect('MARK-007', await listed(), 'whether the new leader lists each of two aborted transactions', {
      compares: 'records',
      key: 'listed',
    }).equals([true, true]);
  },
});
