import { defineCase } from '../../case.ts';
import { createTopics, existingTopics, newTopic } from '../../testkit/admin/topics.ts';
import { requireSettled } from '../../testkit/cluster/expected-response.ts';

export default defineCase({
  id: 'controller/validate-only',
  why: 'Deployment tools use validate_only as a dry run.',
  checks: ['TOP-018'],
  axes: { version: { api: 'CreateTopics', from: 1 } },
  minEvidence: { dryRuns: 3 },

  async run({ client, expect, evidence, axis, topicName }) {
    const version = Number(axis.version);
    const there = topicName('there');
    const sound = topicName('sound');
    const unsound = topicName('unsound');
    await client.createTopic(there);
    const asked = [
      newTopic(there),
      newTopic(sound, { numPartitions: 5 }),
      newTopic(unsound, { numPartitions: 0 }),
    ];
    const results = await createTopics(client, version, asked, { validateOnly: true });
    expect('TOP-018', results.get(sound)?.errorCode, 'a valid topic').isError('NONE');
    if (version >= 5)
      expect('TOP-018', results.get(sound)?.numPartitions, 'its number of partitions').equals(5);
    await client.sleep(200);
    expect(
      'TOP-018',
      await existingTopics(client, [sound, unsound], 0),
      'topics that exist afterwards',
    ).equals([]);
    const codesOf = (rows: typeof results): readonly unknown[] =>
      [there, sound, unsound].map((name) => rows.get(name)?.errorCode);
    const real = await createTopics(client, version, asked);
    requireSettled('CreateTopics', [...real.values()]);
    expect('TOP-018', codesOf(results), 'error codes with validate_only', 'error').equals(codesOf(real));
    const sizesOf = (rows: typeof results): readonly unknown[] => {
      const { numPartitions, replicationFactor, configs } = rows.get(sound) ?? {};
      return [numPartitions, replicationFactor, configs?.length];
    };
    if (version >= 5)
      expect(
        'TOP-018',
        sizesOf(results),
        'numbers of partitions, replicas and configurations with validate_only',
      ).equals(sizesOf(real));
    evidence('dryRuns', results.size);
  },
});
