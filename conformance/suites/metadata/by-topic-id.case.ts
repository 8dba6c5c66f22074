import { NONE, UNKNOWN_TOPIC_ID } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { topicsOf } from '../../testkit/cluster/metadata.ts';

const unusedId = 'AAAAAAAAAAAAAAAAAAAnEA';

export default defineCase({
  id: 'metadata/by-topic-id',
  why: 'Metadata by topic id returns exactly that topic, from version 12 on.',
  checks: ['META-007', 'META-037'],
  axes: { version: { api: 'Metadata', from: 10 } },
  minEvidence: { answers: 1 },

  async run({ client, expect, evidence, axis, topicName, eachExample }) {
    const version = Number(axis.version);
    const name = topicName();
    await client.createTopic(name);
    const topicId = await client.topicId(name);
    const ask = async (id: string, withName: string | null): Promise<readonly Record<string, unknown>[]> =>
      topicsOf(await client.call('Metadata', version, { topics: [{ topicId: id, name: withName }] }));
    if (version < 12) {
      const [byName] = topicsOf(await client.call('Metadata', version, { topics: [{ name }] }));
      expect('META-007.1', byName?.topicId, 'id of a topic that is requested by name').equals(topicId);
      await eachExample([name, null], async (named) => {
        const [topic] = await invalidRequest('META-037', 'Metadata', ask(topicId, named));
        expect(
          'META-037.1',
          topic?.errorCode,
          `error code for an id ${named ? 'with' : 'without'} a name in v${version}`,
        ).isError('INVALID_REQUEST');
      });
      evidence('answers');
      return;
    }
    const [known] = await ask(topicId, null);
    expect(
      'META-007',
      { errorCode: known?.errorCode, name: known?.name, topicId: known?.topicId },
      'response for the id',
    ).equals({ errorCode: NONE, name, topicId });
    const [unknown] = await ask(unusedId, null);
    expect('META-007', unknown?.errorCode, 'error code for an unused id').isError('UNKNOWN_TOPIC_ID');
    expect('META-007.2', unknown?.topicId, 'id in the result for an unused id').equals(unusedId);
    expect('META-037.2', unknown?.name, 'name for an unused id', 'detail').equals(null);
    const topics = [unusedId, topicId].map((id) => ({ topicId: id, name: null }));
    const both = topicsOf(await client.call('Metadata', version, { topics }));
    expect(
      'META-007',
      topics.map(({ topicId: id }) => both.find((row) => row.topicId === id)?.errorCode),
      'error codes for both ids in one request',
      'error',
    ).equals([UNKNOWN_TOPIC_ID, NONE]);
    evidence('answers');
  },
});
