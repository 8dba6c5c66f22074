/** Cases in which the position of a consumer is not in the log any more, or means other records. */
import { buildBatch } from '../../wire/batch.ts';
import { type ClientCase, type ClientContext, consumerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import { fetchOffsetOf, withRows } from '../proxy/answers.ts';
import type { Fault } from '../proxy/fault.ts';
import { Gate } from '../proxy/gate.ts';
import { Topic } from '../topic.ts';

/** A consumer whose group has read up to offset 2, in a log that begins at offset 4. */
async function behindTheLog(context: ClientContext, topic: Topic): Promise<Consumer> {
  await topic.write(4);
  await topic.write(4);
  const consumer = new Consumer(context, topic);
  await consumer.startsAt(2);
  const topics = [{ name: topic.name, partitions: [{ partitionIndex: 0, offset: 4n }] }];
  await context.client.call('DeleteRecords', 1, { topics, timeoutMs: 30_000 });
  topic.records = topic.records.filter(({ offset }) => offset >= 4);
  return consumer;
}

/** The first leader has three more records than the real log, which the next leader will not have. */
function withLostRecords({ proxy }: ClientContext, baseOffset: bigint): Fault {
  const records = ['lost-1', 'lost-2', 'lost-3'].map((value) => ({ value, timestamp: BigInt(Date.now()) }));
  const end = baseOffset + BigInt(records.length);
  const lost = {
    highWatermark: end,
    lastStableOffset: end,
    records: buildBatch({ baseOffset, partitionLeaderEpoch: 0, records }),
  };
  return proxy.on(
    'Fetch',
    async (call) => {
      if (fetchOffsetOf(call) !== baseOffset) return undefined;
      return withRows(await call.forward(), 'responses', (row) =>
        withRows(row, 'partitions', (partition) => ({ ...partition, ...lost })),
      );
    },
    { times: 1 },
  );
}

export const positionCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/position-below-the-log',
    why: 'The records at the committed offset are deleted.',
    checks: ['CLT-054', 'CLT-001'],
    async run(context) {
      const topic = await Topic.create(context);
      const consumer = await behindTheLog(context, topic);
      await consumer.open();
      await consumer.continues('CLT-054');
    },
  }),

  consumerCase({
    id: 'clients/position-below-the-log-without-reset',
    why: 'The records at the committed offset are deleted, and the consumer shall not reset.',
    checks: ['CLT-055'],
    async run(context) {
      const topic = await Topic.create(context);
      const consumer = await behindTheLog(context, topic);
      await consumer.open({ reset: 'none' });
      await consumer.reportsError('CLT-055');
    },
  }),

  consumerCase({
    id: 'clients/truncated-log',
    why: 'The consumer has read offsets 3 to 5 from a leader, and after an unclean election other records are at offsets 3 to 8.',
    checks: ['CLT-056'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      await topic.write(3);
      const elected = new Gate('Fetch');
      proxy.on('Fetch', (call) => (fetchOffsetOf(call) === 6n ? elected.pass() : undefined), {
        isOptional: true,
      });
      withLostRecords(context, 3n);
      const consumer = await Consumer.open(context, topic);
      await elected.reached(subject);
      await topic.moveTo(topic.brokers[1]);
      await topic.write(3);
      await topic.write(3);
      elected.open();
      const hasReadOn = (): boolean => consumer.delivered.some(({ offset }) => offset === 8);
      const instead = await subject.until(() => hasReadOn() || subject.errors.length > 0);
      const [skipped] = subject.errors.length > 0 ? [] : consumer.missing;
      expectNone(expect, 'CLT-056', [
        skipped &&
          `it did not deliver the new record at offset ${skipped.offset}${instead ? `: ${instead}` : ''}`,
      ]);
    },
  }),
];
