/**
 * Cases for a client library on the sequences and retries of an idempotent producer. A proxy injects the
 * errors. `reportsTruly` checks that the result of each record agrees with the log, and `continues` also that
 * none fails.
 */
import { type ClientCase, producerCase } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import { faultTable } from '../fuzz/fault-table.ts';
import { Producer } from '../producer.ts';
import { batchesIn, refusal } from '../proxy/answers.ts';
import { Topic } from '../topic.ts';

const idempotent = { idempotent: true };
/**
 * A client that pipelines its requests has sent the next batch after this time. One that waits for each
 * response never sends it.
 */
const pipelineMs = 300;

export const idempotenceCases: readonly ClientCase[] = [
  producerCase({
    id: 'clients/refused-batch-before-others',
    why: 'The first of three batches is refused while the others are in flight.',
    checks: ['CLT-033', 'CLT-002', 'CLT-105'],
    async run(context) {
      const { client, proxy, subject } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, idempotent);
      const first = proxy.gate('Produce');
      proxy.on('Produce', (call) => refusal(call, 'NOT_ENOUGH_REPLICAS'), { times: 1 });
      await producer.send();
      await first.reached(subject);
      for (let batches = 1; batches < 3; batches++) {
        await producer.send();
        await client.sleep(pipelineMs);
      }
      first.open();
      await producer.continues('CLT-033');
    },
  }),

  producerCase({
    id: 'clients/sequence-after-a-failure',
    why: 'A batch is stored and times out. The next attempt is denied, and the record after it is allowed again.',
    checks: ['CLT-034'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, idempotent);
      // The producer gives up a batch that was in fact stored. If it reuses that sequence for the next
      // record, the broker takes the record for a duplicate and acknowledges it without storing it.
      proxy.on('Produce', faultTable.Produce!['REQUEST_TIMED_OUT afterwards']!, { times: 1 });
      const denied = proxy.on('Produce', (call) => refusal(call, 'TOPIC_AUTHORIZATION_FAILED'), {
        isOptional: true,
      });
      await producer.send();
      await producer.results();
      denied.end();
      await producer.send();
      await producer.reportsTruly('CLT-034');
    },
  }),

  producerCase({
    id: 'clients/topic-unknown-for-a-while',
    why: 'A broker that has just started reports the topic as unknown in two responses.',
    checks: ['CLT-035', 'CLT-002'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic, { ...idempotent, metadataMaxAgeMs: 1_000 });
      proxy.on('Produce', faultTable.Produce!['unknown topic']!, { times: 2, isOptional: true });
      proxy.on('Metadata', faultTable.Metadata!['unknown topic']!, {
        times: 2,
        unless: 'the client did not ask for Metadata after the error',
      });
      await producer.send();
      await producer.results();
      await producer.send();
      await producer.continues('CLT-035');
    },
  }),

  producerCase({
    id: 'clients/producer-id-later',
    why: 'The first two InitProducerId responses report that the coordinator is loading.',
    checks: ['CLT-036', 'CLT-002'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('InitProducerId', (call) => refusal(call, 'COORDINATOR_LOAD_IN_PROGRESS'), { times: 2 });
      const producer = await Producer.open(context, topic, idempotent);
      await producer.send();
      await producer.continues('CLT-036');
      const anonymous = proxy
        .sent('Produce')
        .flatMap(batchesIn)
        .some(({ producerId }) => producerId < 0n);
      expectNone(expect, 'CLT-036', [anonymous && 'it sent a batch without a producer id']);
    },
  }),
];
