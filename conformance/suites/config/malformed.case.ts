import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  APPEND,
  type ChangedResource,
  configChangeApis,
  SET,
  SUBTRACT,
  sendConfigChanges,
  TOPIC,
} from '../../testkit/admin/configs.ts';

type Mistake = (topic: string) => readonly ChangedResource[];

const faults: Readonly<Record<string, Mistake>> = {
  'a configuration twice': (topic) => [
    [
      TOPIC,
      topic,
      [
        ['retention.ms', SET, '1'],
        ['retention.ms', SET, '2'],
      ],
    ],
  ],
  'a null value': (topic) => [[TOPIC, topic, [['retention.ms', SET, null]]]],
  'a type that is not defined': () => [[99, 'x', [['retention.ms', SET, '1']]]],
  'no type at all': () => [[0, 'x', [['retention.ms', SET, '1']]]],
};
const incrementalOnly: Readonly<Record<string, Mistake>> = {
  'APPEND of null': (topic) => [[TOPIC, topic, [['cleanup.policy', APPEND, null]]]],
  'SUBTRACT of null': (topic) => [[TOPIC, topic, [['cleanup.policy', SUBTRACT, null]]]],
  'a resource twice': (topic) => [
    [TOPIC, topic, [['retention.ms', SET, '1']]],
    [TOPIC, topic, [['segment.ms', SET, '2']]],
  ],
};

export default defineCase({
  id: 'config/malformed',
  why: 'The order of two contradictory changes must not decide which one applies.',
  checks: ['CFG-012'],
  apis: { AlterConfigs: 0, IncrementalAlterConfigs: 0 },
  axes: { api: configChangeApis },
  minEvidence: { refused: 4 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const api = String(axis.api);
    const topic = topicName();
    await client.createTopic(topic);
    const all = api === 'AlterConfigs' ? faults : { ...faults, ...incrementalOnly };
    await context.eachExample(Object.entries(all), async ([what, resources]) => {
      const asked = resources(topic);
      const results = await invalidRequest('CFG-012', api, sendConfigChanges(client, asked, { api }));
      expect('CFG-012', results.length, `${what}: number of results`).equals(asked.length);
      for (const row of results) {
        expect('CFG-012', row.errorCode, what).isError('INVALID_REQUEST');
        evidence('refused');
      }
    });
    await client.expectAlive();
  },
});
