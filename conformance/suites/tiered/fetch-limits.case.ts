import { defineCase } from '../../case.ts';
import { fetchedPartitions, fetchRequestFor } from '../../testkit/records/fetches.ts';
import { untilTiered } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';

/** The partitions of each Fetch, in its order. At offset 0, partitions 0 and 1 are remote and 2 is local. */
const orders = [[0], [0, 2], [2, 0], [0, 1, 2]] as const;

/** max_bytes and partition_max_bytes, in batches. */
const limits = [
  [0.01, 100],
  [100, 0.01],
  [1, 1],
  [2.25, 100],
  [100, 2.25],
  [3.5, 2],
] as const;

const recordsIn = (partition: Tree | undefined): Uint8Array =>
  (partition?.records ?? new Uint8Array(0)) as Uint8Array;

export default defineCase({
  id: 'tiered/fetch-limits',
  why: 'A consumer must get no more than its fetch limits allow, and must get past a batch that is larger.',
  checks: ['TIR-023'],
  since: '4.1',
  needs: ['remote'],
  apis: { Fetch: 4 },

  async run(context) {
    // Fetch each list of partitions with each pair of limits. The first batch always comes whole, and apart
    // from that the response keeps both limits.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context, { partitions: 3 });
    const [second, local] = [topic.partition(1), topic.partition(2)];
    for (const remote of [topic, second]) await remote.write(13);
    await local.write(4);
    for (const remote of [topic, second]) await remote.untilRemote(10n);

    const version = client.version('Fetch', 12);
    const named = { name: topic.name, id: await client.topicId(topic.name) };
    await context.eachExample(orders, async (order) => {
      await context.eachExample(limits, async (batches) => {
        const [maxBytes, partitionMaxBytes] = batches.map((count) =>
          Math.floor(count * topic.batchBytes),
        ) as [number, number];
        const asked = order.map((index) => ({ index, offset: 0n, maxBytes: partitionMaxBytes }));
        const fetch = async (): Promise<Uint8Array[]> => {
          const found = fetchedPartitions(
            await client.call('Fetch', version, fetchRequestFor(version, named, asked, { maxBytes })),
          );
          return order.map((index) => recordsIn(found.get(index))).filter(({ length }) => length > 0);
        };
        const [first = new Uint8Array(0), ...others] = await untilTiered(
          context,
          fetch,
          ({ length }) => length > 0,
        );
        const at = `for the partitions ${order.join(', ')} with max_bytes ${maxBytes} and partition_max_bytes ${partitionMaxBytes}`;
        const [whole] = parseBatches(first, { tolerant: true });
        expect('TIR-023.2', whole?.baseOffset, `offset of the first whole batch ${at}`).equals(0n).orStop();
        const firstBytes = whole!.bytes.length;
        expect('TIR-023.1', first.length, `bytes of the first partition ${at}`, 'detail').atMost(
          Math.max(partitionMaxBytes, firstBytes),
        );
        for (const { length } of others)
          expect('TIR-023.1', length, `bytes of a later partition ${at}`, 'detail').atMost(partitionMaxBytes);
        const total = others.reduce((sum, { length }) => sum + length, first.length);
        expect('TIR-023.1', total, `all bytes ${at}`, 'detail').atMost(Math.max(maxBytes, firstBytes));
      });
    });
  },
});
