import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import { fillPartition, offsetsInResponse } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/topic-ids',
  why: 'A consumer of a deleted topic must not continue in a new topic with the same name.',
  checks: ['FET-014'],
  apis: { Fetch: 13, Metadata: 10 },
  axes: { version: { api: 'Fetch', from: 13 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    const first = await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = Number(axis.version);
    const ask = async (id: string) =>
      readFetch(
        await client.call(
          'Fetch',
          version,
          fetchBody(version, { topic, id, partition: 0, offset: 0n, maxWaitMs: 0 }),
        ),
      );
    const served = await ask(first.topicId);
    expect(
      'FET-014',
      [served.errorCode, offsetsInResponse(served).length],
      'error code and records under its own id',
      ['error', 'records'],
    ).equals([NONE, 2]);
    await client.deleteTopic(topic);
    const second = await client.createTopic(topic);
    expect('FET-014', second.topicId, 'id of the topic that was created again').notEquals(first.topicId);
    const asked = client.version('Metadata', 12);
    // A broker may apply the new topic shortly after the CreateTopics response.
    await metadataUntil(
      client,
      asked,
      metadataRequest(asked, [topic]),
      (answer) => topicNamed(answer, topic)?.topicId === second.topicId,
    );
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    await eachExample(
      [
        ['the old id', first.topicId],
        ['an id that no topic has', 'AAAAAAAAQAGAAAAAAAB3Aw'],
        ['the zero id', 'AAAAAAAAAAAAAAAAAAAAAA'],
      ] as const,
      async ([what, id]) => {
        const result = await ask(id);
        expect('FET-014', result.errorCode, `error code under ${what}`).isOneOfErrors([
          'UNKNOWN_TOPIC_ID',
          'INCONSISTENT_TOPIC_ID',
        ]);
        expect('FET-014', result.records.length, `bytes of records under ${what}`, 'records').equals(0);
      },
    );
    await client.expectAlive();
  },
});
