import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody } from '../../driver/client/data-requests.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { topicsOf } from '../../testkit/cluster/metadata.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'controller/made-again',
  why: `A topic created again under the same name must not contain the old records or be found by the old id.`,
  checks: ['TOP-023'],
  apis: { CreateTopics: 0, DeleteTopics: 0 },
  minEvidence: { recordsAcknowledged: 3 },

  async run(context) {
    const { client, expect, evidence, topicName, canCheck } = context;
    const name = topicName();
    await client.createTopic(name);
    const oldId = await client.topicId(name);
    for (let i = 0; i < 3; i++) {
      await client.store(name, 0, await oneRecordBatch(client));
      evidence('recordsAcknowledged');
    }
    await client.deleteTopic(name);
    await waitForDeletion(client, name);
    await client.createTopic(name);

    const listLogEnd = async (): Promise<void> => {
      const listed = await client.listOffset(name, 0, -1n);
      expect('TOP-023.1', [listed.errorCode, listed.offset], 'log end of the new topic', ['error']).equals([
        NONE,
        0n,
      ]);
    };
    if (!canCheck({ Metadata: 12 })) return await listLogEnd();

    const version = client.version('Metadata', 12);
    const [byName] = topicsOf(await client.call('Metadata', version, { topics: [{ name }] }));
    // A missing topic has the zero id, which also differs from the old one.
    expect('TOP-023.1', byName?.errorCode, 'error code of the new topic').isError('NONE').orStop();
    expect('TOP-023.1', byName?.topicId, 'id of the new topic').notEquals(oldId);

    const asked = { topics: [{ name: null, topicId: oldId }] };
    const describeOldId = async (): Promise<void> => {
      const [byId] = topicsOf(await client.call('Metadata', version, asked));
      expect('TOP-023.2', byId?.errorCode, 'error code for the old id').isError('UNKNOWN_TOPIC_ID');
    };
    const fetchOldId = async (): Promise<void> => {
      if ((client.versions('Fetch')?.max ?? 0) < 13) return;
      const fetching = client.version('Fetch');
      const body = fetchBody(fetching, { topic: name, id: oldId, partition: 0, offset: 0n, maxWaitMs: 0 });
      const leader = await client.connect(await client.leaderOf(name));
      expect(
        'TOP-023.2',
        firstErrorIn(await leader.call('Fetch', fetching, body)),
        'error code of a Fetch by the old id',
        'error',
      ).notEquals(NONE);
    };
    const deleteOldId = async (): Promise<void> => {
      if (client.version('DeleteTopics') < 6) return;
      const deleted = await client.call('DeleteTopics', { ...asked, timeoutMs: 15_000 });
      expect(
        'TOP-023.2',
        firstErrorIn(deleted),
        'error code of DeleteTopics by the old id',
        'error',
      ).notEquals(NONE);
    };
    await independently(context, describeOldId, listLogEnd, fetchOldId, deleteOldId);
  },
});
