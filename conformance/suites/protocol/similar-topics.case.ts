import {
  INVALID_TOPIC_EXCEPTION,
  NONE,
  TOPIC_ALREADY_EXISTS,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { controllerErrors, leaderErrors } from '../../driver/client/retriable-errors.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { createTopics, newTopic } from '../../testkit/admin/topics.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { asciiSpellings, compareNames, type NamedValues } from './compare-names.ts';

/**
 * The case writes a number under a topic name, and expects that similar spellings, such as another letter
 * case, do not read, change or delete it. The number is the count of records in the topic.
 */
async function open({ client, expect, noteGap }: CaseContext): Promise<NamedValues> {
  // Later versions name a topic by its id.
  const version = client.version('Fetch', 12);
  const filled = new Set<string>();
  let created = 0;

  return {
    async write(name, count) {
      const results = await createTopics(client, client.version('CreateTopics', 7), [newTopic(name)]);
      const { errorCode, errorMessage } = results.get(name) ?? {};
      if (controllerErrors.has(errorCode)) mustSucceed('CreateTopics', errorCode);
      // The second topic has an unrelated name, and shows that a read does not create a topic.
      if (errorCode === TOPIC_ALREADY_EXISTS && created >= 2)
        expect('WIRE-024', errorCode, 'error code for a new topic with a similar name')
          .isError('NONE')
          .orStop();
      if (errorCode === INVALID_TOPIC_EXCEPTION)
        noteGap(
          'not-offered',
          `the topic ${name}, which the broker refuses as invalid${errorMessage ? ` (${errorMessage})` : ''}`,
          [],
        );
      if (errorCode !== NONE) return false;

      await client.store(name, 0, batch(records(count, await wallClock(client))));
      filled.add(name);
      created++;
      return true;
    },
    async read(name) {
      const isPending = (code: number): boolean =>
        leaderErrors.has(code) && (filled.has(name) || code !== UNKNOWN_TOPIC_OR_PARTITION);
      const { errorCode, batches } = await client.within(
        thresholds.metadataMs,
        async () => await client.fetch(name, 0, 0n, { version }),
        (result) => !isPending(result.errorCode),
      );
      if (filled.has(name) && errorCode !== UNKNOWN_TOPIC_OR_PARTITION) mustSucceed('Fetch', errorCode);
      return batches.length === 0
        ? 0
        : contents(filled.has(name) ? await client.fetchAll(name, 0) : batches).length;
    },
    remove:
      client.versions('DeleteTopics') &&
      (async (name) => {
        await client.deleteTopic(name);
        filled.delete(name);
      }),
  };
}

const apis = { Metadata: 4, CreateTopics: 0, Produce: 3, Fetch: 4 };

export default defineCase({
  id: 'protocol/similar-topics',
  why: 'A table or a file system that ignores letter case gives two topics one log.',
  checks: ['WIRE-024'],
  apis,
  mayDamage: true,

  run: async (context) =>
    await compareNames(context, 'topic name', { spellings: asciiSpellings, apis, open }),
});
