import { defineCase } from '../../case.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { expectFields, onlyValues } from './response-fields.ts';

const internalTopics = ['__consumer_offsets', '__transaction_state'];

export default defineCase({
  id: 'protocol/fields-internal-topics',
  why: 'Clients leave out internal topics when they list the topics of applications.',
  checks: ['RSP-029'],
  apis: { ...offsetApis, Metadata: 1 },

  async run(context) {
    const { client, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { mayHaveMore: true });
    // A broker that keeps offsets in a topic creates it for this commit.
    await storeOffsets(client, (await findGroup(context)).id, [{ topic, partition: 0, offset: 0n }]);

    const metadata = ['Metadata', client.version('Metadata', 9)] as const;
    const all = await client.call(...metadata, { topics: null });
    const topics = all.topics.filter(({ name }) => internalTopics.includes(name ?? ''));
    expectFields(context, 'RSP-029', metadata, { topics }, { 'topics.isInternal': onlyValues(true) });
  },
});
