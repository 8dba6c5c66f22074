import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumers,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';

export default defineCase({
  id: 'consumer-groups/invalid-heartbeats',
  why: 'The author of a client sees a mistake at once.',
  checks: ['CGP-009', 'CGP-055'],
  apis: consumerApis,
  since: consumerProtocolRelease,

  async run(context) {
    const { client, expect } = context;
    const [topic, first] = await openConsumersOnTopic(context, 1, 1);
    let member = first!;
    let groups = 0;
    const expectError = async (
      what: string,
      changes: Parameters<Consumer['beat']>[0],
      error: string,
    ): Promise<void> => {
      const id = error === 'INVALID_REQUEST' ? 'CGP-055' : 'CGP-009';
      const { errorCode } = await invalidRequest(id, 'ConsumerGroupHeartbeat', member.beat(changes));
      expect(id, errorCode, `heartbeat with ${what}`).isError(error);
      // Each input needs a member that has not joined, and an empty group.
      if (errorCode === NONE)
        member = (await openConsumers(context, 1, { topics: [topic], group: `group-${++groups}` }))[0]!;
    };

    const topicId = await client.topicId(topic);
    const noExpression = client.version('ConsumerGroupHeartbeat') >= 1 ? { subscribedTopicRegex: null } : {};
    await context.eachExample(
      [
        ['an empty group id', { groupId: '' }],
        ['an empty member id', { memberId: '', memberEpoch: 1 }],
        ['an empty instance id', { instanceId: '' }],
        ['an empty rack id', { rackId: '' }],
        ['member epoch -3', { memberEpoch: -3 }],
        ['member epoch -2 without instance id', { memberEpoch: -2 }],
        ['a join without rebalance timeout', { rebalanceTimeoutMs: -1 }],
        ['a join without subscription', { subscribedTopicNames: null, ...noExpression }],
        ['a join with partitions', { topicPartitions: [{ topicId, partitions: [0] }] }],
      ] as const,
      async ([what, changes]) => await expectError(what, changes, 'INVALID_REQUEST'),
    );
    await expectError('an unknown assignor', { serverAssignor: 'ktck' }, 'UNSUPPORTED_ASSIGNOR');
    expect('CGP-009.1', (await member.beat()).errorCode, 'valid heartbeat').isError('NONE');
    await client.expectAlive();
  },
});
