import { INVALID_REQUEST } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { existingTopics } from '../../testkit/admin/topics.ts';
import type { Tree } from '../../wire/tree.ts';

const ways = ['name and id', 'neither', 'a name twice', 'an id twice', 'an id and its name'];

export default defineCase({
  id: 'controller/named-once',
  why: 'A DeleteTopics request that identifies a topic ambiguously must not delete anything.',
  checks: ['TOP-022'],
  apis: { DeleteTopics: 6 },
  axes: { way: ways },

  async run({ client, expect, axis, topicName }) {
    const name = topicName();
    await client.createTopic(name);
    const topicId = await client.topicId(name);
    const requests: Readonly<Record<string, readonly Tree[]>> = {
      'name and id': [{ name, topicId }],
      neither: [{ name: null }],
      'a name twice': [{ name }, { name }],
      'an id twice': [
        { name: null, topicId },
        { name: null, topicId },
      ],
      'an id and its name': [{ name: null, topicId }, { name }],
    };
    const body = { topics: requests[String(axis.way)]!, timeoutMs: 15_000 };
    const answer = await client.call('DeleteTopics', client.version('DeleteTopics', 6), body);
    const codes = answer.responses.map((row) => row.errorCode);
    expect('TOP-022', codes, `error codes for ${axis.way}`, 'error').equals([INVALID_REQUEST]);
    await client.sleep(100);
    expect('TOP-022', await existingTopics(client, [name], 1), 'the topic afterwards').equals([name]);
  },
});
