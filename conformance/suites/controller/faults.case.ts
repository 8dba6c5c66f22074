import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { ignoredSettingsText, treatmentOfSettings } from '../../testkit/admin/ignored-settings.ts';
import { createTopics, existingTopics, newTopic } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import type { Tree } from '../../wire/tree.ts';

interface Mistake {
  readonly fields: Tree;
  readonly error: string;
  readonly rule?: 'TOP-060' | 'CFG-047';
  /** Another correct error, because releases of Apache Kafka differ (AMB-TOP-5). */
  readonly alsoPermitted?: string;
}

const mistakes: Readonly<Record<string, Mistake>> = {
  'no partition': { fields: { numPartitions: 0 }, error: 'INVALID_PARTITIONS' },
  'minus two partitions': { fields: { numPartitions: -2 }, error: 'INVALID_PARTITIONS' },
  'no replica': { fields: { replicationFactor: 0 }, error: 'INVALID_REPLICATION_FACTOR', rule: 'TOP-060' },
  'minus two replicas': {
    fields: { replicationFactor: -2 },
    error: 'INVALID_REPLICATION_FACTOR',
    rule: 'TOP-060',
  },
  'more replicas than brokers': {
    fields: { replicationFactor: 1_000 },
    error: 'INVALID_REPLICATION_FACTOR',
    rule: 'TOP-060',
  },
  'unknown configuration': {
    fields: { configs: [{ name: 'no.such.config', value: '1' }] },
    error: 'INVALID_CONFIG',
    rule: 'CFG-047',
  },
  'configuration of the wrong type': {
    fields: { configs: [{ name: 'retention.ms', value: 'x' }] },
    error: 'INVALID_CONFIG',
  },
  'configuration out of range': {
    fields: { configs: [{ name: 'retention.ms', value: '-2' }] },
    error: 'INVALID_CONFIG',
  },
  'configuration of null': {
    fields: { configs: [{ name: 'retention.ms', value: null }] },
    error: 'INVALID_CONFIG',
    alsoPermitted: 'INVALID_REQUEST',
  },
};

export default defineCase({
  id: 'controller/faults',
  why: `Programs that create their topics on demand treat error 36 as success and have to distinguish it from
    other errors.`,
  checks: ['TOP-006', 'TOP-060', 'CFG-047'],
  axes: { version: { api: 'CreateTopics' } },
  minEvidence: { faults: Object.keys(mistakes).length + 1 },

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);

    const createExisting = async (): Promise<void> => {
      const there = topicName();
      await client.createTopic(there);
      const again = (await createTopics(client, version, [newTopic(there)])).get(there);
      expect('TOP-006', again?.errorCode, 'error code of an existing topic').isError('TOPIC_ALREADY_EXISTS');
      evidence('faults');
    };
    const createInvalid = async (): Promise<void> => {
      const rows = Object.entries(mistakes).map(([what, fault], i) => ({
        what,
        ...fault,
        name: topicName(`f${i}`),
      }));
      const results = await invalidRequest(
        'TOP-006',
        'CreateTopics',
        createTopics(
          client,
          version,
          rows.map(({ name, fields }) => newTopic(name, fields)),
        ),
      );
      // A broker that ignores all topic settings accepts the invalid ones too. That is reported once, as
      // CFG-054, and not for each setting.
      const isAccepted = ({ name }: { name: string }): boolean => results.get(name)?.errorCode === NONE;
      const hasNoSettings =
        rows.filter(({ fields }) => fields.configs).every(isAccepted) &&
        (await treatmentOfSettings(context)) === 'ignored';
      if (hasNoSettings)
        expect
          .undeclared('CFG-054', 'ignored', 'topic settings', { message: ignoredSettingsText })
          .oneOf(['applied', 'refused']);

      for (const { what, error, alsoPermitted, name, rule, fields } of rows) {
        evidence('faults');
        if (hasNoSettings && fields.configs) continue;
        const answer = expect(
          rule ?? 'TOP-006',
          results.get(name)?.errorCode,
          `error code for an invalid new topic (${what})`,
          'error',
        );
        if (alsoPermitted === undefined) answer.isError(error);
        else answer.isOneOfErrors([error, alsoPermitted], 'AMB-TOP-5');
      }
      const made = await existingTopics(
        client,
        rows.map(({ name }) => name).filter((name) => results.get(name)?.errorCode !== NONE),
        0,
      );
      expect('TOP-006', made, 'rejected topics that exist').equals([]);
    };
    await independently(context, createExisting, createInvalid);
  },
});
