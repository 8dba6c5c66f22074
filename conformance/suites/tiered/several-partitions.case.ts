import { defineCase } from '../../case.ts';
import { fetchedPartitions, fetchRequestFor } from '../../testkit/records/fetches.ts';
import { recordRows } from '../../testkit/tiered/rows.ts';
import { tieringPauses } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { parseBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'tiered/several-partitions',
  why: 'A consumer that catches up reads the old records of all its partitions at once.',
  checks: ['TIR-025'],
  since: '4.2',
  needs: ['remote'],
  apis: { Fetch: 4 },

  async run(context) {
    // One Fetch asks for three partitions: two at remote offsets (1 and 7), and one at a local offset (11). A
    // single response must have records of all three.
    const { client, expect } = context;
    const topic = await TieredTopic.create(context, { partitions: 3 });
    const partitions = [topic, topic.partition(1), topic.partition(2)];
    for (const partition of partitions) await partition.write(13);
    for (const partition of partitions) await partition.untilRemote(10n);

    const version = client.version('Fetch', 12);
    const asked = [1n, 11n, 7n].map((offset, index) => ({ index, offset, maxBytes: 5 * topic.batchBytes }));
    const body = fetchRequestFor(version, { name: topic.name, id: await client.topicId(topic.name) }, asked);
    const firstRows = async (): Promise<unknown[]> => {
      const found = fetchedPartitions(await client.call('Fetch', version, body));
      const recordsOf = (index: number): Uint8Array =>
        (found.get(index)?.records ?? new Uint8Array(0)) as Uint8Array;
      return asked.map(({ index }) => recordRows(parseBatches(recordsOf(index), { tolerant: true }))[0]);
    };
    const rows = await client.within(5_000, firstRows, (found) => !found.includes(undefined), tieringPauses);
    expect('TIR-025', rows, 'first record of each partition').equals(
      asked.map(({ index, offset }) => partitions[index]!.written(offset)[0]),
    );
  },
});
