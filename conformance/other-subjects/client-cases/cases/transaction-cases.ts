/**
 * Cases for a client library's transactional producer. What it reports for each step must agree with what is
 * committed in the log. A proxy injects the errors, and `expectNone` fails for each violation in its list.
 */

import { openProducer } from '../../../testkit/producers/transactions.ts';
import { type ClientCase, type ClientContext, transactionCase } from '../client-case.ts';
import { expectNone, type Violation, violation } from '../expect-none.ts';
import { Producer } from '../producer.ts';
import { refusal } from '../proxy/answers.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';

const name = 'transaction';

/** Opens a producer with the case's transactional id. */
async function opened(context: ClientContext, topic: Topic): Promise<Producer> {
  return await Producer.open(context, topic, { transactionalId: context.topicName(name) });
}

/** Opens a transactional producer, and begins a transaction. */
async function inTransaction(context: ClientContext, topic: Topic): Promise<Producer> {
  const producer = await opened(context, topic);
  await producer.performs('begin');
  return producer;
}

/**
 * Reads the committed values. A new producer with the same id first ends what is open,
 * and gets its epoch only after the markers are written.
 */
async function committed(context: ClientContext, topic: Topic): Promise<(string | null)[]> {
  await openProducer(context, { name });
  return (await topic.stored('read_committed')).map(({ value }) => value);
}

/** Converts the result of a step into a stall, if the client has reported neither success nor an error. */
const silence = (result: string): Violation | undefined =>
  violation('stall', result !== 'done' && result !== 'error' && result);

export const transactionCases: readonly ClientCase[] = [
  transactionCase({
    id: 'clients/commit-while-loading',
    why: 'The first two EndTxn responses report that the coordinator is loading.',
    checks: ['CLT-037', 'CLT-002'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      const producer = await inTransaction(context, topic);
      const [value] = await producer.store();
      proxy.on('EndTxn', (call) => refusal(call, 'COORDINATOR_LOAD_IN_PROGRESS'), { times: 2 });
      const result = await producer.transaction('commit');
      const isLost = result === 'done' && !(await committed(context, topic)).includes(value!);
      expectNone(expect, 'CLT-037', [
        silence(result),
        violation('lost', isLost && 'it reported a commit, and the record is not committed'),
      ]);
      expectNone(
        expect,
        'CLT-002',
        [result === 'error' && `it gave up the commit with "${subject.errors.at(-1)}"`],
        { consequence: 'error' },
      );
    },
  }),

  transactionCase({
    id: 'clients/abort-then-commit',
    why: 'One producer aborts a transaction and commits the next.',
    checks: ['CLT-038', 'CLT-106'],
    async run(context) {
      const { expect } = context;
      const topic = await Topic.create(context);
      const producer = await inTransaction(context, topic);
      await producer.store();
      context.proxy.situation(answerTo('EndTxn'));
      await producer.performs('abort');
      await producer.performs('begin');
      const values = await producer.store();
      await producer.performs('commit');
      const found = await committed(context, topic);
      expectNone(
        expect,
        'CLT-038',
        [found.join() !== values.join() && `the committed values are [${found}], not [${values}]`],
        { consequence: 'records' },
      );
    },
  }),

  transactionCase({
    id: 'clients/empty-transaction',
    why: 'Nothing is sent between begin and commit.',
    checks: ['CLT-039'],
    async run(context) {
      const { expect, subject } = context;
      const topic = await Topic.create(context);
      context.proxy.situation(answerTo('ApiVersions', 'InitProducerId'));
      const producer = await inTransaction(context, topic);
      const result = await producer.transaction('commit');
      expectNone(expect, 'CLT-039', [
        silence(result),
        violation('error', result === 'error' && `it reported "${subject.errors.at(-1)}"`),
      ]);
    },
  }),

  transactionCase({
    id: 'clients/commit-after-failed-record',
    why: 'The second record of a transaction is refused, and the application commits.',
    checks: ['CLT-040'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      const producer = await inTransaction(context, topic);
      await producer.store();
      proxy.on('Produce', (call) => refusal(call, 'INVALID_RECORD'));
      await producer.send();
      await producer.results();
      await producer.transaction('commit');
      expectNone(
        expect,
        'CLT-040',
        [(await committed(context, topic)).length > 0 && 'it committed the other record'],
        { consequence: 'records' },
      );
    },
  }),

  transactionCase({
    id: 'clients/fenced-producer',
    why: 'A second producer takes the transactional id. The first one commits, aborts, and tries another transaction.',
    checks: ['CLT-041', 'CLT-042'],
    async run(context) {
      const { expect } = context;
      const topic = await Topic.create(context);
      const producer = await inTransaction(context, topic);
      await producer.store();
      await openProducer(context, { name });
      context.proxy.situation(answerTo('EndTxn'));
      const result = await producer.transaction('commit');
      expectNone(expect, 'CLT-041', [
        silence(result),
        violation('lost', result === 'done' && 'it reported a commit'),
      ]);
      await producer.transaction('abort');
      if ((await producer.transaction('begin')) === 'done') {
        await producer.send();
        await producer.results();
        await producer.transaction('commit');
      }
      expectNone(
        expect,
        'CLT-042',
        [(await committed(context, topic)).length > 0 && 'it committed another transaction'],
        { consequence: 'records' },
      );
    },
  }),

  transactionCase({
    id: 'clients/transactional-id-denied',
    why: 'The producer may not use its transactional id.',
    checks: ['CLT-043'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('InitProducerId', (call) => refusal(call, 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'));
      const producer = await opened(context, topic);
      const result = await producer.transaction('begin');
      // A library may ask for its producer id only when it has a record.
      if (result === 'done') await producer.send();
      expectNone(expect, 'CLT-043', [silence(result)]);
      await producer.reportsTruly('CLT-043');
    },
  }),
];
