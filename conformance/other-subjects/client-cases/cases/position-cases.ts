/**
 * Cases for a consumer library (`subject`) whose position is not in the log any more, or means other records.
 * `topic.records` are the records that it must deliver.
 */
import { CaseEnded } from '../../../driver/endings.ts';
import { type ClientCase, type ClientContext, consumerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import { faultTable } from '../fuzz/fault-table.ts';
import { fetchOffsetOf } from '../proxy/answers.ts';
import { readUnreplicated } from '../recovery/unreplicated-records.ts';
import { answerTo, positionOutsideTheLog } from '../situations.ts';
import { Topic } from '../topic.ts';

/** Prepares a consumer whose group has read up to offset 2, in a log that begins at offset 4. */
async function behindTheLog(context: ClientContext, topic: Topic): Promise<Consumer> {
  await topic.write(4);
  await topic.write(4);
  const consumer = new Consumer(context, topic);
  await consumer.startsAt(2);
  await topic.deleteBefore(4);
  context.proxy.situation(positionOutsideTheLog);
  return consumer;
}

/**
 * Opens a consumer that has to begin at the end of the log. Returns when it has asked for the records from
 * there, or has reported an error.
 */
async function atTheEnd({ proxy, subject }: ClientContext, topic: Topic, consumer: Consumer): Promise<void> {
  const end = BigInt(topic.records.at(-1)!.offset + 1);
  topic.records = [];
  await consumer.open({ reset: 'latest' });
  await subject.prepares(
    'fetch from the end of the log',
    () => proxy.sent('Fetch').some((sent) => fetchOffsetOf(sent) === end) || subject.events.length > 0,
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
    why: 'The records at the committed offset are deleted, and the consumer is set not to reset.',
    checks: ['CLT-055'],
    async run(context) {
      const topic = await Topic.create(context);
      const consumer = await behindTheLog(context, topic);
      await consumer.open({ reset: 'none' });
      await consumer.reportsError('CLT-055');
    },
  }),

  consumerCase({
    id: 'clients/reset-to-latest',
    why: 'The consumer is set to reset to the latest offset, and its group has no offset, or one whose records are deleted.',
    checks: ['CLT-083', 'CLT-001'],
    features: ['start-latest'],
    axes: { committed: ['none', 'deleted'] },
    async run(context) {
      if (context.axis.committed === 'deleted' && !context.subject.features.has('reset-latest'))
        throw new CaseEnded({
          kind: 'inapplicable',
          reason: 'the adapter does not offer the feature reset-latest',
        });
      const topic = await Topic.create(context);
      if (context.axis.committed === 'none') await topic.write(3);
      const consumer =
        topic.records.length > 0 ? new Consumer(context, topic) : await behindTheLog(context, topic);
      context.proxy.situation(answerTo('ListOffsets'));
      await atTheEnd(context, topic, consumer);
      await topic.write(3);
      await consumer.continues('CLT-083');
    },
  }),

  consumerCase({
    id: 'clients/fault-after-reset-to-latest',
    why: 'The consumer waits at the latest offset and has delivered nothing. Records arrive, and its Fetch fails.',
    checks: ['CLT-084', 'CLT-001'],
    features: ['start-latest'],
    axes: { fault: ['closed', 'NOT_LEADER_OR_FOLLOWER'] },
    async run(context) {
      const { axis, proxy, subject } = context;
      const topic = await Topic.create(context);
      await topic.write(3);
      const consumer = new Consumer(context, topic);
      await atTheEnd(context, topic, consumer);
      const written = proxy.gate('Fetch');
      await written.reached(subject);
      proxy.on('Fetch', faultTable.Fetch![String(axis.fault)]!, { times: 1 });
      await topic.write(3);
      written.open();
      await consumer.continues('CLT-084');
    },
  }),

  consumerCase({
    id: 'clients/truncated-log',
    why: 'The consumer has read offsets 4 and 5 from a leader, and after an unclean election other records are at offsets 4 to 9.',
    checks: ['CLT-056'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      const consumer = await Consumer.reading(context, topic);
      // The proxy adds offsets 4 and 5 to a response. While the next Fetch is held, a new leader stores other
      // records there. The consumer should deliver those too, or report an error.
      const unreplicated = await readUnreplicated({ context, topic }, 0);
      const elected = proxy.gate('Fetch');
      await elected.reached(subject);
      unreplicated.end();
      await topic.moveTo(topic.brokers[1]);
      await topic.write(3);
      await topic.write(3);
      proxy.situation(answerTo('Fetch'));
      elected.open();
      const hasReadOn = (): boolean => consumer.delivered.some(({ offset }) => offset === 9);
      const instead = await subject.until(() => hasReadOn() || subject.errors.length > 0);
      const [skipped] = subject.errors.length > 0 ? [] : consumer.missing;
      expectNone(
        expect,
        'CLT-056',
        [
          skipped &&
            `it did not deliver the new record at offset ${skipped.offset}${instead ? `: ${instead}` : ''}`,
        ],
        { consequence: hasReadOn() ? 'lost' : 'stall' },
      );
    },
  }),
];
