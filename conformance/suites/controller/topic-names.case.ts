import { NONE, TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { createTopics, deleteTopics, newTopic } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';

const refused = ['', '.', '..', 'a b', 'a/b', 'a\\b', 'a:b', 'a\u0000b', 'ü', 'x'.repeat(250)];

export default defineCase({
  id: 'controller/topic-names',
  why: 'A topic name becomes part of a directory name and has to be valid on every file system.',
  checks: ['TOP-001'],
  axes: { version: { api: 'CreateTopics' } },
  minEvidence: { names: refused.length + 2 },
  mayDamage: true,

  async run(context) {
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const toDelete: string[] = [];

    const createInvalid = async (): Promise<void> => {
      const results = await invalidRequest(
        'TOP-001',
        'CreateTopics',
        createTopics(
          client,
          version,
          refused.map((name) => newTopic(name)),
        ),
      );
      for (const name of refused) {
        const errorCode = results.get(name)?.errorCode;
        const about = `error code of ${JSON.stringify(name).slice(0, 20)}`;
        // The tests of all versions send the same names. If a broker accepts one, only the first test gets
        // NONE, and the others TOPIC_ALREADY_EXISTS. Both are reported as the same failure.
        const exists = errorCode === TOPIC_ALREADY_EXISTS;
        const message = `${about} is TOPIC_ALREADY_EXISTS, so the broker takes this name for that of a topic`;
        expect('TOP-001', exists ? NONE : errorCode, about, exists ? { message } : {}).isError(
          'INVALID_TOPIC_EXCEPTION',
        );
        evidence('names');
        if (errorCode === NONE) toDelete.push(name);
      }
    };
    const createValid = async (): Promise<void> => {
      const long = topicName('x').padEnd(249, 'x');
      const odd = topicName('..A-z0_9');
      // The topics are really created if they can be deleted. Version 0 has no validate_only.
      const validateOnly = version >= 1 && !client.versions('DeleteTopics');
      if (!validateOnly) toDelete.push(long, odd);
      const made = await createTopics(
        client,
        version,
        [newTopic(long), newTopic(odd)],
        validateOnly ? { validateOnly } : {},
      );
      for (const name of [long, odd]) {
        expect(
          'TOP-001.2',
          made.get(name)?.errorCode,
          `error code of a name of ${name.length} characters`,
        ).isError('NONE');
        evidence('names');
      }
    };
    await independently(context, createInvalid, createValid);

    if (toDelete.length > 0 && client.versions('DeleteTopics'))
      await deleteTopics(client, client.version('DeleteTopics'), toDelete);
    await client.expectAlive();
  },
});
