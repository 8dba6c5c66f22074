import { defineCase } from '../../case.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import { untilToldToRevoke } from './revoking.ts';

const rebalanceTimeoutMs = 4_000;
const beatMs = 1_000;

export default defineCase({
  id: 'consumer-groups/revoked-in-time',
  why: 'A member that has revoked its partitions must not be removed one rebalance timeout later.',
  checks: ['CGP-024'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect } = context;
    const [, a, b] = (await openConsumersOnTopic(context, 2, 2, { rebalanceTimeoutMs })) as [
      string,
      Consumer,
      Consumer,
    ];
    await untilToldToRevoke(context, [a, b], 2);
    if ((await a.beat()).errorCode !== 0) context.untestable('the confirmation came too late');

    for (let passedMs = 0; passedMs <= rebalanceTimeoutMs; passedMs += beatMs) {
      await client.sleep(beatMs);
      const codes = [(await a.beat()).errorCode, (await b.beat()).errorCode];
      expect('CGP-024', codes, 'error codes of the heartbeats of both members', 'error')
        .equals([0, 0])
        .orStop();
    }
  },
});
