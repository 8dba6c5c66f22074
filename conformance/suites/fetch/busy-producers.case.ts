import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { readProduce } from '../../driver/client/data-requests.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { PlainConsumer } from '../../testkit/records/plain-consumer.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';
import { sendProduce } from '../../testkit/records/waiting-fetch.ts';

const producerCount = 3;
/** The requests that each producer has in flight while the consumer fetches. */
const inFlight = 2;
const [leastRounds, mostRounds] = [5, 60];
/** A broker that takes long to acknowledge gets fewer rounds. */
const longestMs = 3_000;

interface Producer {
  readonly connection: Connection;
  readonly sent: string[];
}

/** Sends the next batch of a producer without waiting for its response. Every value occurs once. */
async function send(
  { client, random }: CaseContext,
  topic: string,
  { connection, sent }: Producer,
  prefix: string,
  timestamp: bigint,
): Promise<void> {
  const values = Array.from({ length: 1 + random(3) }, (_, at) =>
    `${prefix}-${sent.length + at}-`.padEnd(random(200), 'x'),
  );
  const records = batch(values.map((value) => ({ value, timestamp })));
  sent.push(...values);
  await sendProduce(client, connection, { topic, records });
}

/** Ends the case unless the oldest request of the producer is acknowledged. */
async function requireAcknowledgement({ connection }: Producer): Promise<void> {
  const reply = await connection.receive();
  const errorCode = reply.kind === 'answer' ? readProduce(reply.body).errorCode : undefined;
  if (errorCode === NONE) return;
  const outcome = errorCode === undefined ? 'no response' : errorText(errorCode);
  throw new CaseEnded({ kind: 'inconclusive', cause: 'refused', reason: `a Produce request got ${outcome}` });
}

/**
 * Polls without a pause until the consumer has all sent records or gets no more, and then once at the end of
 * the log. It awaits no acknowledgement, because a record may be visible before its append has ended.
 */
async function keepUp(consumer: PlainConsumer, producers: readonly Producer[]): Promise<void> {
  const sentCount = producers.reduce((sum, { sent }) => sum + sent.length, 0);
  for (let before = -1; before < consumer.received.length && consumer.received.length < sentCount;) {
    before = consumer.received.length;
    await consumer.poll();
  }
  await consumer.poll(0);
}

export default defineCase({
  id: 'fetch/busy-producers',
  why: 'Most consumers read at the end of the log, while records are appended and segments are closed.',
  checks: ['FET-047'],

  async run(context) {
    // Three producers keep requests in flight while a consumer polls at the end of the log. It must get the
    // records of each producer once and in order.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await createInSeveralSegments(context, topic, 4_096);
    const leader = await client.leaderOf(topic);
    const producers: Producer[] = [];
    while (producers.length < producerCount)
      producers.push({ connection: await client.connect(leader), sent: [] });
    const consumer = new PlainConsumer(context, topic);
    const timestamp = await wallClock(client);

    const endMs = (await client.now()).monotonicMs + longestMs;
    for (let round = 1; round <= mostRounds; round++) {
      for (let turn = 0; turn < inFlight; turn++)
        for (const [at, producer] of producers.entries())
          await send(context, topic, producer, `p${at}`, timestamp);
      await keepUp(consumer, producers);
      for (let turn = 0; turn < inFlight; turn++)
        for (const producer of producers) await requireAcknowledgement(producer);
      if (round >= leastRounds && (await client.now()).monotonicMs > endMs) break;
    }
    await consumer.readUpTo(await client.endOffset(topic, 0));

    for (const [at, { sent }] of producers.entries()) {
      const own = new Set<string | null>(sent);
      const values = consumer.received.map(({ value }) => value).filter((value) => own.has(value));
      const meaning = { compares: 'records', consequence: 'records' } as const;
      expect('FET-047', values, `records of producer ${at} that the consumer has got`, meaning).equals(sent);
    }
  },
});
