import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';
import { expectFrame } from '../../testkit/records/replies.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';

const fetches = 12;
const valueBytes = 400_000;

export default defineCase({
  id: 'requests/does-not-read',
  why: 'A client that does not read its responses must not delay others, and receives all of them later.',
  checks: ['PIPE-008'],
  minEvidence: { bytesFetched: fetches * valueBytes },

  async run({ client, expect, evidence, topicName, random, untestable }) {
    // Send twelve Fetch requests for 400 kB each, and read no response yet. Another client is still served,
    // and afterwards all responses arrive whole and in order.
    const topic = topicName();
    await client.createTopic(topic);
    // The responses stay large if the broker compresses them.
    const value = Uint8Array.from({ length: valueBytes }, () => random(256));
    await client.store(topic, 0, await oneRecordBatch(client, value));
    const version = client.version('Fetch', 12);
    const body = fetchBody(version, { topic, id: '', partition: 0, offset: 0n });
    const requests = Array.from({ length: fetches }, (_, correlationId) => {
      const payload = encodeRequest('Fetch', version, body, { correlationId, clientId: 'ktck' });
      return joinBytes([Uint8Array.of(0, 0, payload.length >> 8, payload.length & 0xff), payload]);
    });
    const reader = await client.connect();
    await reader.sendBytes(joinBytes(requests));

    for (let i = 0; i < 5; i++) {
      const other = await client.tryRequest('ApiVersions', 0, {});
      expect('PIPE-008.1', other, 'reply to another client meanwhile').isAnswer().orStop();
      await client.sleep(20);
    }
    for (let i = 0; i < fetches; i++) {
      const frame = expectFrame(
        expect,
        'PIPE-008',
        await reader.receiveFrame(),
        `response ${i} when the client reads`,
      );
      const answer = decodeResponse('Fetch', version, frame);
      expect('PIPE-008.2', answer.header.correlationId, 'correlation id of the response').equals(i).orStop();
      if (Number(answer.body.throttleTimeMs) > 0)
        untestable('the account was throttled: the case reads 5 MB at once');
      const { errorCode, records } = readFetch(answer.body);
      mustSucceed('Fetch', errorCode);
      expect('PIPE-008.2', records.length, `bytes in response ${i}`).atLeast(valueBytes);
      evidence('bytesFetched', records.length);
    }
  },
});
