import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { recordValues } from '../../testkit/cluster/replicas.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import {
  createFilledTopics,
  hasRetriable,
  type Layout,
  requestTopicsFor,
  resultsForPartition,
} from '../../testkit/records/several-topics.ts';
import { parseBatches } from '../../wire/batch.ts';

export default defineCase({
  id: 'fetch/several-topics',
  why: 'A consumer must not get the records of one partition as those of another.',
  checks: ['FET-041'],
  axes: { version: fewVersions },
  minEvidence: { read: 1 },

  async run(context) {
    // Fetch several partitions of several topics in one request. Each must get its own high watermark and
    // records.
    const { client, expect, evidence, axis } = context;
    const version = versionAt(client, 'Fetch', axis.version);
    // The field names for a topic, its partitions and a partition index, in the request and in the response.
    const asked: Layout = {
      topic: version >= 13 ? 'topicId' : 'topic',
      list: 'partitions',
      number: 'partition',
    };
    const answered: Layout = { ...asked, number: 'partitionIndex' };
    const body = fetchBody(version, { topic: '', id: '', partition: 0, offset: 0n });
    await context.eachExample(await createFilledTopics(context), async (places) => {
      const topics = requestTopicsFor(places, asked, () => ({ fetchOffset: 0n, partitionMaxBytes: 100_000 }));
      const { responses } = await client.eventually(
        async () => await client.call('Fetch', version, { ...body, topics }),
        (answer) => !hasRetriable(places, answered, answer.responses),
      );
      await context.eachExample(places, async (place) => {
        const results = resultsForPartition(place, answered, responses);
        const found = results.map(({ errorCode, highWatermark }) => [errorCode, highWatermark]);
        expect('FET-041', found, `error code and high watermark of ${place.label}`, 'error')
          .equals([[0, BigInt(place.count)]])
          .orStop();
        const bytes = (results[0]!.records ?? new Uint8Array(0)) as Uint8Array;
        const values = recordValues(parseBatches(bytes, { tolerant: true }));
        // A broker may leave the records of some partitions to the next Fetch.
        if (values.length === 0) return;
        expect('FET-041', values, `records of ${place.label}`, 'records').equals(
          recordValues(parseBatches(place.bytes)),
        );
        evidence('read');
      });
    });
  },
});
