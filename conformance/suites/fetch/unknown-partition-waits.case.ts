import {
  NONE,
  UNKNOWN_TOPIC_ID,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { fewVersions, versionAt } from '../../testkit/cluster/versions.ts';
import { fetchRequestFor } from '../../testkit/records/fetches.ts';
import { expectResponse } from '../../testkit/records/replies.ts';
import { longWaitMs, oneRecordBatch, patienceMs } from '../../testkit/records/waiting-fetch.ts';
import type { RequestOf } from '../../wire/messages.ts';

/** A topic id that no broker creates, because only one bit is set. */
const noTopicId = `${zeroTopicId.slice(0, -2)}BA`;
const waitMs = 400;

export default defineCase({
  id: 'fetch/unknown-partition-waits',
  why: 'A consumer of many topics, one of them deleted, would fetch in a busy loop.',
  checks: ['FET-031'],
  axes: { version: fewVersions, unknown: ['topic', 'partition'] },
  minEvidence: { woken: 1 },

  async run(context) {
    // A Fetch for an empty partition and an unknown one must wait until max_wait_ms or an append. One for
    // only the unknown partition must be answered at once.
    const { client, expect, axis, evidence, topicName } = context;
    const name = topicName();
    const { topicId } = await client.createTopic(name);
    const version = versionAt(client, 'Fetch', axis.version);
    const connection = await client.connect();
    /**
     * Builds a Fetch for a partition that does not exist, preceded by the existing partition 0 if
     * `withKnown`.
     */
    const requestOf = (maxWaitMs: number, withKnown: boolean): RequestOf<'Fetch'> => {
      const known = withKnown ? [{ index: 0, offset: 0n }] : [];
      if (axis.unknown === 'partition') {
        const both = [...known, { index: 1, offset: 0n }];
        return fetchRequestFor(version, { name, id: topicId }, both, { maxWaitMs });
      }
      const missing = { name: topicName('missing'), id: noTopicId };
      const body = fetchRequestFor(version, missing, [{ index: 0, offset: 0n }], { maxWaitMs });
      if (!withKnown) return body;
      const { topics } = fetchRequestFor(version, { name, id: topicId }, known);
      return { ...body, topics: [...topics!, ...body.topics!] };
    };
    /** The error codes of the response, and the time until it came. */
    const ask = async (body: RequestOf<'Fetch'>): Promise<{ errors: number[]; elapsedMs: number }> => {
      const { monotonicMs } = await client.now();
      const answer = await connection.call('Fetch', version, body);
      const elapsedMs = (await client.now()).monotonicMs - monotonicMs;
      return { errors: errorsOf(answer), elapsedMs };
    };
    const unknownError =
      axis.unknown === 'topic' && version >= 13 ? UNKNOWN_TOPIC_ID : UNKNOWN_TOPIC_OR_PARTITION;

    await independently(context, async () => {
      const waited = await ask(requestOf(waitMs, true));
      expect('FET-031', waited.elapsedMs, 'milliseconds until the response', 'duration').atLeast(waitMs - 1);
      expect('FET-031', waited.errors, 'error codes after the wait', 'error').equals([NONE, unknownError]);
    });

    await independently(context, async () => {
      const alone = await ask(requestOf(longWaitMs, false));
      expect('FET-031', alone.elapsedMs, 'milliseconds when nothing exists', 'duration').atMost(patienceMs);
      expect('FET-031', alone.errors, 'error code when nothing exists', 'error').equals([unknownError]);
    });

    await connection.send('Fetch', version, requestOf(longWaitMs, true));
    await client.store(name, 0, await oneRecordBatch(client));
    const reply = await connection.receive(patienceMs);
    const response = expectResponse<'Fetch'>(
      expect,
      'FET-031',
      reply,
      'response after an append to the partition that exists',
    );
    expect('FET-031', errorsOf(response), 'error codes after the append', 'error').equals([
      NONE,
      unknownError,
    ]);
    evidence('woken');
  },
});

/** The error codes of all partitions, 0 first. */
const errorsOf = (body: FetchResponse): number[] =>
  body.responses
    .flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
    .sort((one, other) => one - other);
