import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import {
  fetchedPartitions,
  fetchRequestFor,
  fillPartition,
  offsetsInResponse,
} from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch/sessions-declined',
  why: 'Clients must be able to work without a fetch session.',
  checks: ['FET-025'],
  apis: { Fetch: 7 },
  axes: { version: { api: 'Fetch', from: 7 } },
  minEvidence: { answers: 2 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    // Session epoch −1 fetches without a session, and epoch 0 asks for one, which the broker may decline with
    // session id 0. Both must get a full response.
    const topic = topicName();
    const { topicId: id } = await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const version = Number(axis.version);
    const ask = async (sessionId: number, sessionEpoch: number) => {
      const body = fetchBody(version, { topic, id, partition: 0, offset: 0n, maxWaitMs: 0 });
      const answer = await client.call('Fetch', version, { ...body, sessionId, sessionEpoch });
      evidence('answers');
      return answer;
    };
    const sessionless = await ask(0, -1);
    expect(
      'FET-025.2',
      [sessionless.errorCode, sessionless.sessionId],
      'error code and session id of a sessionless fetch',
      ['error'],
    ).equals([NONE, 0]);
    expect(
      'FET-025.3',
      offsetsInResponse(readFetch(sessionless)).length,
      'records of a sessionless fetch',
      'records',
    ).equals(2);
    const asked = [
      { index: 0, offset: 2n },
      { index: 1_000, offset: 0n },
    ];
    const withoutRecords = fetchRequestFor(version, { name: topic, id }, asked, { maxWaitMs: 0 });
    await eachExample([-1, 0], async (sessionEpoch) => {
      const answered = fetchedPartitions(
        await client.call('Fetch', version, { ...withoutRecords, sessionEpoch }),
      );
      const what = `partitions without records in the response to session epoch ${sessionEpoch}`;
      expect('FET-025.3', [...answered.keys()].sort(), what).equals([0, 1_000]);
    });
    const opened = await ask(0, 0);
    expect('FET-025.1', opened.sessionId, 'session id').atLeast(0);
    expect(
      'FET-025.3',
      offsetsInResponse(readFetch(opened)).length,
      'records of the fetch that requests a session',
      'records',
    ).equals(2);
    if (opened.sessionId! === 0) return;
    const again = await ask(opened.sessionId!, 1);
    expect('FET-025.1', again.errorCode, 'error code of the next fetch of the session').isError('NONE');
  },
});
