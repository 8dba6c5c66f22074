/** Cases for a consumer library on fetch sessions, which the proxy declines unless a case allows them. */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import { CaseEnded } from '../../../driver/endings.ts';
import { type ClientCase, type ClientContext, consumerCase } from '../client-case.ts';
import { Consumer } from '../consumer.ts';
import { expectNone } from '../expect-none.ts';
import type { ErrorName } from '../proxy/answers.ts';
import type { Call } from '../proxy/fault.ts';
import { answerTo } from '../situations.ts';
import { Topic } from '../topic.ts';

/**
 * Opens a consumer, and waits until it has read and has sent four more Fetch requests. The case does not
 * apply if it asks for no session.
 */
async function withSessions(context: ClientContext, topic: Topic): Promise<Consumer> {
  const { proxy, subject } = context;
  proxy.grantsSessions = true;
  proxy.situation(answerTo('Fetch'));
  const consumer = await Consumer.reading(context, topic);
  const before = proxy.sent('Fetch').length;
  await subject.prepares('fetch again', () => proxy.sent('Fetch').length >= before + 4);
  if (proxy.sent('Fetch').some(({ request }) => request.sessionEpoch === 0)) return consumer;
  throw new CaseEnded({ kind: 'inapplicable', reason: 'the client asks for no fetch session' });
}

/** Whether a Fetch continues a session. */
const isIncremental = ({ request }: Pick<Call, 'request'>): boolean => (request.sessionEpoch as number) > 0;
const unless = 'the client continues no fetch session';

export const sessionCases: readonly ClientCase[] = [
  consumerCase({
    id: 'clients/session-used',
    why: 'The consumer waits at the end of its partition.',
    checks: ['CLT-057'],
    async run(context) {
      const { expect, proxy } = context;
      await withSessions(context, await Topic.create(context));
      const isNewEachTime = proxy
        .sent('Fetch')
        .slice(-3)
        .every(({ request }) => request.sessionEpoch === 0);
      expectNone(expect, 'CLT-057', [isNewEachTime && 'each Fetch opens a new session']);
    },
  }),

  consumerCase({
    id: 'clients/session-lost',
    why: 'The broker refuses the session from now on.',
    checks: ['CLT-058', 'CLT-001'],
    axes: { error: ['FETCH_SESSION_ID_NOT_FOUND', 'INVALID_FETCH_SESSION_EPOCH'] },
    async run(context) {
      const { axis, proxy, subject } = context;
      const topic = await Topic.create(context);
      const consumer = await withSessions(context, topic);
      const lost = proxy.sent('Fetch').findLast(isIncremental)?.request.sessionId;
      const written = proxy.gate('Fetch');
      await written.reached(subject);
      const errorCode = errorCodes[axis.error as ErrorName];
      proxy.on(
        'Fetch',
        (call) => (isIncremental(call) && call.request.sessionId === lost ? { errorCode } : undefined),
        { unless },
      );
      await topic.write(3);
      written.open();
      await consumer.continues('CLT-058');
    },
  }),

  consumerCase({
    id: 'clients/session-leaves-out-partition',
    why: 'One of two partitions gets records, and then the other.',
    checks: ['CLT-059', 'CLT-001'],
    async run(context) {
      const { proxy, subject } = context;
      const topic = await Topic.create(context, 2);
      const consumer = await withSessions(context, topic);
      // Nothing is changed: the fault only records that the consumer has got an incremental response.
      proxy.on('Fetch', (call) => (isIncremental(call) ? call.forward() : undefined), { unless });
      for (const partition of [0, 1, 0]) {
        await topic.write(2, partition);
        if (await subject.until(() => consumer.missing.length === 0)) break;
      }
      await consumer.continues('CLT-059');
    },
  }),
];
