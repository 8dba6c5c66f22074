import { defineCase } from '../../case.ts';
import { readFetch } from '../../driver/client/data-requests.ts';
import { expectFrame } from '../../testkit/records/replies.ts';
import { oneRecordBatch, sendFetch } from '../../testkit/records/waiting-fetch.ts';
import { decodeResponse } from '../../wire/request.ts';

const rounds = 25;
const waitMs = 40;
const longestProduceMs = 1_000;

export default defineCase({
  id: 'purgatory/answered-once',
  why: 'When event and timeout coincide, a second response would be matched to the wrong request.',
  checks: ['PURG-001'],
  minEvidence: { races: rounds },

  async run({ client, expect, evidence, topicName, random, untestable }) {
    // Append a record at about the moment when a waiting Fetch times out, many times. Each Fetch must get
    // exactly one response.
    const topic = topicName();
    await client.createTopic(topic);
    const version = client.version('Fetch', 12);
    const connection = await client.connect();
    let produceMs = 0;
    let wasCompleted = false;
    for (let offset = 0n; offset < BigInt(rounds); offset++) {
      const records = await oneRecordBatch(client);
      // On a slow broker the append needs a longer wait to come before the timeout.
      const maxWaitMs = waitMs + Number(offset % 3n) * produceMs;
      const fetchId = await sendFetch(client, connection, { topic, offset, maxWaitMs });
      await client.sleep(waitMs - 6 + random(12));
      const before = await client.now();
      const produced = await client.produce(topic, 0, records);
      produceMs = Math.min(
        Math.ceil((await client.now()).monotonicMs - before.monotonicMs),
        longestProduceMs,
      );
      const frame = expectFrame(expect, 'PURG-001', await connection.receiveFrame(), 'response to the Fetch');
      const { header, body } = decodeResponse('Fetch', version, frame);
      expect('PURG-001', header.correlationId, 'correlation id of the response').equals(fetchId).orStop();
      expect('PURG-001', readFetch(body).errorCode, 'error code').isError('NONE');
      expect('PURG-001', produced.baseOffset, 'offset of the append').equals(offset);

      // A second response to the Fetch would come before this one.
      const nextId = await connection.send('ApiVersions', 0, {});
      const next = await connection.receiveFrame();
      const found =
        next.kind === 'frame' ? decodeResponse('ApiVersions', 0, next.frame).header.correlationId : next;
      expect('PURG-001', found, 'correlation id of the next response').equals(nextId).orStop();
      wasCompleted ||= readFetch(body).batches.length > 0;
      evidence('races');
    }
    if (!wasCompleted) untestable('no append came before the timeout of its Fetch');
  },
});
