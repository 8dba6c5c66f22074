import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteTopics, existingTopics, newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/each-its-own-fate',
  why: 'An error for one topic must not prevent the creation or deletion of the others.',
  checks: ['TOP-021'],
  apis: { DeleteTopics: 0 },
  axes: { create: { api: 'CreateTopics' } },
  minEvidence: { results: 6 },

  async run({ client, expect, evidence, axis, topicName, untestable }) {
    // One request creates two valid topics and one without partitions, and another deletes all three. Only
    // the invalid topic fails, with INVALID_PARTITIONS (37) and then UNKNOWN_TOPIC_OR_PARTITION (3).
    const good = [topicName('a'), topicName('b')];
    const bad = topicName('c');
    const asked = [newTopic(good[0]!), newTopic(bad, { numPartitions: 0 }), newTopic(good[1]!)];
    const created = await sendCreateTopics(client, Number(axis.create), asked);
    const codes = (rows: readonly { name: string | null; errorCode: number }[]): readonly unknown[] =>
      [...good, bad].map((name) => rows.filter((row) => row.name === name).map((row) => row.errorCode));
    if (created.every(({ errorCode }) => errorCode === NONE))
      untestable('the broker creates a topic without partitions (TOP-006)');
    expect('TOP-021', codes(created), 'error codes of CreateTopics', 'error').equals([[0], [0], [37]]);
    expect('TOP-021', await existingTopics(client, [...good, bad], 2), 'topics that exist').equals(good);

    const deleted = await deleteTopics(client, client.version('DeleteTopics'), [good[0]!, bad, good[1]!]);
    expect('TOP-021', codes(deleted), 'error codes of DeleteTopics', 'error').equals([[0], [0], [3]]);
    expect('TOP-021', await existingTopics(client, good, 0), 'remaining topics').equals([]);
    evidence('results', created.length + deleted.length);
  },
});
