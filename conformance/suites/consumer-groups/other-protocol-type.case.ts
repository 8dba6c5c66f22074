import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/other-protocol-type',
  why: 'The bytes of another protocol type may happen to look like a subscription.',
  checks: ['CGP-022'],
  apis: { ...groupApis, ...consumerApis },
  since: consumerProtocolRelease,

  async run(context) {
    // A Connect worker, whose metadata looks like a subscription, forms a classic group. A member with the
    // consumer protocol must not be able to join it, and the worker is not disturbed.
    const { expect } = context;
    const [topic, consumer] = await openConsumersOnTopic(context, 1, 1);
    const group = await findGroup(context);
    const protocols = [{ name: 'default', metadata: encodeSubscription(topic) }];
    const worker = await group.member({ protocolType: 'connect', protocols });
    await group.gather([worker]);
    await worker.mustSync({ [worker.id]: new Uint8Array(0) });
    const { errorCode } = await invalidRequest('CGP-022', 'ConsumerGroupHeartbeat', consumer!.beat());
    expect('CGP-022', errorCode, 'error code for the consumer', 'error').holds(
      (code) => code !== 0,
      'an error',
    );
    expect('CGP-022', await worker.heartbeat(), 'Heartbeat of the member').isError('NONE');
  },
});
