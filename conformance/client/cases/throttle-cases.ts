/** Cases on the answers of a broker that enforces a quota. */
import { type ClientCase, consumerCase, producerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import { Producer } from '../producer.ts';
import { Topic } from '../topic.ts';

const throttleTimeMs = 1_500;

export const throttleCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/throttled-fetch',
    why: 'The first two Fetch responses have a short throttle time and no topics.',
    checks: ['CLT-068', 'CLT-001'],
    async run(context) {
      const { proxy } = context;
      const topic = await Topic.create(context);
      proxy.on('Fetch', () => ({ throttleTimeMs: 200 }), { times: 2 });
      await topic.write(3);
      const consumer = await Consumer.open(context, topic);
      await consumer.continues('CLT-068');
    },
  }),

  producerCase({
    id: 'clients/throttled-produce',
    why: 'A Produce response has a throttle time, and the application sends the next record at once.',
    checks: ['CLT-069'],
    async run(context) {
      const { expect, proxy } = context;
      const topic = await Topic.create(context);
      const producer = await Producer.writing(context, topic);
      proxy.on(
        'Produce',
        async ({ version, forward }) => (version >= 6 ? { ...(await forward()), throttleTimeMs } : undefined),
        { times: 1, unless: 'the client sends Produce up to version 5, whose answer the broker delays' },
      );
      await producer.store();
      await producer.store();
      const [throttled, next] = proxy.sent('Produce').slice(-2);
      const waitedMs = next!.arrivedMs - throttled!.answeredMs!;
      const isEarly = next!.connection === throttled!.connection && waitedMs < throttleTimeMs / 2;
      expectNone(
        expect,
        'CLT-069',
        [isEarly && `it sent again long before the throttle time of ${throttleTimeMs} ms was over`],
        { consequence: 'timing' },
      );
    },
  }),
];
