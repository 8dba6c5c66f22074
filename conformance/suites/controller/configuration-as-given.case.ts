import { defineCase } from '../../case.ts';
import { newTopic, sendCreateTopics } from '../../testkit/admin/topics.ts';
import type { Tree } from '../../wire/tree.ts';

const configs = [
  { name: 'cleanup.policy', value: 'compact, delete' },
  { name: 'compression.type', value: 'gzip ' },
];

export default defineCase({
  id: 'controller/configuration-as-given',
  why: 'Tools compare the requested configuration with the response.',
  checks: ['TOP-039'],
  axes: { version: { api: 'CreateTopics', from: 5 } },
  minEvidence: { values: configs.length },

  async run({ client, expect, evidence, axis, topicName }) {
    const [result] = await sendCreateTopics(client, Number(axis.version), [
      newTopic(topicName(), { configs }),
    ]);
    expect('TOP-039', result?.errorCode, 'error code').isError('NONE').orStop();
    const values = new Map(((result?.configs ?? []) as readonly Tree[]).map((row) => [row.name, row.value]));
    for (const { name, value } of configs) {
      expect('TOP-039', values.get(name), name).equals(value);
      evidence('values');
    }
  },
});
