import { INVALID_REQUEST, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { existingTopics, newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';

export default defineCase({
  id: 'controller/name-twice',
  why: `The broker cannot know which of two entries for one topic is correct; other topics are not affected.`,
  checks: ['TOP-017', 'TOP-021'],
  trigger: 'invalid',
  axes: { version: { api: 'CreateTopics' } },
  minEvidence: { results: 2 },

  async run({ client, expect, evidence, axis, topicName }) {
    const twice = topicName('twice');
    const once = topicName('once');
    const asked = [newTopic(twice), newTopic(once), newTopic(twice, { numPartitions: 2 })];
    const results = await invalidRequest(
      'TOP-017',
      'CreateTopics',
      sendCreateTopics(client, Number(axis.version), asked),
    );
    const ofTwice = results.filter((result) => result.name === twice);
    const codes = new Set(ofTwice.map((result) => result.errorCode));
    expect('TOP-017', [...codes], 'error codes of the name that was requested twice', 'error').equals([
      INVALID_REQUEST,
    ]);
    const ofOnce = results.filter((result) => result.name === once);
    expect(
      'TOP-021',
      ofOnce.map((result) => result.errorCode),
      'error codes of the other topic',
      'error',
    ).equals([NONE]);
    evidence('results', results.length);
    const created = await existingTopics(
      client,
      [twice, once],
      results.filter(({ errorCode }) => errorCode === NONE).length,
    );
    expect('TOP-017', created.includes(twice), 'whether the name that was requested twice exists').equals(
      false,
    );
    expect('TOP-021', created.includes(once), 'whether the other topic exists').equals(true);
  },
});
