/**
 * Cases for a client library on what its producer does after an error, and what it reports. A proxy injects
 * the errors. `reportsTruly` checks that the result of each record agrees with the log, and `continues` also
 * that none fails.
 */

import { asList } from '../../../driver/client/destinations.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import { type ClientCase, producerCase } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import { misplacedRecords } from '../histories.ts';
import { Producer } from '../producer.ts';
import { batchesIn, refusal, refusedBatch, withRows } from '../proxy/answers.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';
import { withoutLeader } from './without-leader.ts';

const retryBackoffMs = 400;

export const retryCases: readonly ClientCase[] = [
  producerCase({
    id: 'clients/retriable-produce-error',
    why: 'Three Produce responses report that there are too few replicas.',
    checks: ['CLT-024', 'CLT-025', 'CLT-002'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, { retryBackoffMs });
      proxy.on('Produce', (call) => refusal(call, 'NOT_ENOUGH_REPLICAS'), { times: 3 });
      await producer.send();
      await producer.continues('CLT-024');
      const attempts = proxy.sent('Produce').slice(1);
      const pauseMs = (attempts.at(-1)!.arrivedMs - attempts[0]!.arrivedMs) / (attempts.length - 1);
      expectNone(
        expect,
        'CLT-025',
        [
          pauseMs < retryBackoffMs / 2 &&
            `it paused for ${pauseMs.toFixed(0)} ms, with a backoff of ${retryBackoffMs} ms`,
        ],
        { consequence: 'timing' },
      );
    },
  }),

  producerCase({
    id: 'clients/metadata-pause',
    why: 'The partition of a record has no leader for a long time.',
    checks: ['CLT-026'],
    async run(context) {
      const { expect, proxy, subject } = context;
      const topic = await Topic.create(context);
      const lost = withoutLeader(context, 0);
      const producer = await Producer.open(context, topic, { retryBackoffMs });
      await producer.send();
      await subject.prepares('ask for Metadata', () => lost.count > 0);
      // For the time of five backoffs, count the Metadata requests. Five in each backoff are allowed.
      const backoffs = 5;
      const before = lost.count;
      const endMs = performance.now() + backoffs * retryBackoffMs;
      await subject.until(() => performance.now() > endMs);
      const asked =
        proxy.sent('Metadata').filter(({ isChanged, arrivedMs }) => isChanged && arrivedMs <= endMs).length -
        before;
      expectNone(
        expect,
        'CLT-026',
        [asked > 5 * backoffs && `it asked ${asked} times within ${backoffs} backoffs`],
        { consequence: 'timing' },
      );
    },
  }),

  producerCase({
    id: 'clients/refused-record',
    why: 'The producer may not write to the topic any more.',
    checks: ['CLT-027'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, { deliveryTimeoutMs: 120_000 });
      proxy.on('Produce', (call) => refusal(call, 'TOPIC_AUTHORIZATION_FAILED'));
      await producer.send();
      await producer.reportsTruly('CLT-027');
    },
  }),

  producerCase({
    id: 'clients/error-of-one-partition',
    why: 'One request has records for two partitions, and the second is refused.',
    checks: ['CLT-028'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context, 2);
      const producer = await Producer.writing(context, topic);
      // The proxy passes partition 0 on to the broker, and adds INVALID_RECORD for partition 1 to the
      // response.
      proxy.on('Produce', async (call) => {
        const [only] = asList(call.request.topicData);
        const others = asList(only!.partitionData).filter(({ index }) => index !== 1);
        if (others.length === asList(only!.partitionData).length) return undefined;
        if (others.length === 0) return refusal(call, 'INVALID_RECORD');
        const answer = await call.forward(call.node, {
          ...call.request,
          topicData: [{ ...only, partitionData: others }],
        });
        return withRows(answer, 'responses', (row) => ({
          ...row,
          partitionResponses: [...asList(row.partitionResponses), refusedBatch(1, 'INVALID_RECORD')],
        }));
      });
      proxy.situation({
        what: 'an answer for both partitions',
        isIn: (answered) => answered.api === 'Produce' && batchesIn(answered).length > 1,
        unless: 'the client sent the partitions in requests of their own',
      });
      await producer.send(0, 1);
      await producer.reportsTruly('CLT-028');
    },
  }),

  producerCase({
    id: 'clients/delivery-timeout',
    why: 'The partition never gets enough replicas.',
    checks: ['CLT-029'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('Produce', (call) => refusal(call, 'NOT_ENOUGH_REPLICAS'));
      const producer = await Producer.open(context, topic, {
        requestTimeoutMs: 3_000,
        deliveryTimeoutMs: 5_000,
      });
      await producer.send();
      await producer.reportsTruly('CLT-029');
    },
  }),

  producerCase({
    id: 'clients/reported-offsets',
    why: 'Several records go to two partitions that are not empty.',
    checks: ['CLT-031'],
    async run(context) {
      const { expect, subject } = context;
      const topic = await Topic.create(context, 2);
      await topic.write(2, 0);
      await topic.write(5, 1);
      context.proxy.situation(answerTo('Produce'));
      const producer = await Producer.open(context, topic);
      await producer.store(0, 1, 0, 1, 0);
      const stored = await topic.stored('read_uncommitted');
      if (subject.named('sent').every(({ offset }) => offset < 0))
        throw new CaseEnded({ kind: 'inapplicable', reason: 'the client reports no offsets' });
      expectNone(expect, 'CLT-031', misplacedRecords(subject, stored));
    },
  }),
];
