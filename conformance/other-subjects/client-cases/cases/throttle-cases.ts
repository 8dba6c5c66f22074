/**
 * A case for a producer library: after a response with a throttle time, which a proxy inserts, it should
 * pause on that connection for at least half of that time.
 */
import { type ClientCase, producerCase } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import { Producer } from '../producer.ts';
import { Topic } from '../topic.ts';

const throttleTimeMs = 1_500;

export const throttleCases: readonly ClientCase[] = [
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
