import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { waitForDeletion } from '../../testkit/admin/topics.ts';
import { topicsOf } from '../../testkit/cluster/metadata.ts';
import { aBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'controller/made-again',
  why: `A topic created again under the same name must not contain the old records or be found by the old id.`,
  checks: ['TOP-023'],
  apis: { Metadata: 12, CreateTopics: 0, DeleteTopics: 0 },
  minEvidence: { recordsAcknowledged: 3 },

  async run({ client, expect, evidence, topicName }) {
    const name = topicName();
    await client.createTopic(name);
    const oldId = await client.topicId(name);
    for (let i = 0; i < 3; i++) {
      const { errorCode } = await client.produce(name, 0, await aBatch(client));
      if (errorCode === NONE) evidence('recordsAcknowledged');
    }
    await client.deleteTopic(name);
    await waitForDeletion(client, name);
    await client.createTopic(name);
    const version = client.version('Metadata', 12);
    const [byName] = topicsOf(await client.call('Metadata', version, { topics: [{ name }] }));
    // A missing topic has the zero id, which also differs from the old one.
    expect('TOP-023', byName?.errorCode, 'error code of the new topic').isError('NONE').orStop();
    expect('TOP-023', byName?.topicId, 'id of the new topic').notEquals(oldId);
    const asked = { topics: [{ name: null, topicId: oldId }] };
    const [byId] = topicsOf(await client.call('Metadata', version, asked));
    expect('TOP-023', byId?.errorCode, 'error code for the old id').isError('UNKNOWN_TOPIC_ID');
    const listed = await client.listOffset(name, 0, -1n);
    expect('TOP-023', [listed.errorCode, listed.offset], 'log end of the new topic').equals([NONE, 0n]);
  },
});
