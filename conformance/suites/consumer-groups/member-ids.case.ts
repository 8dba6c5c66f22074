import { defineCase } from '../../case.ts';
import {
  type Consumer,
  consumerApis,
  consumerProtocolRelease,
  openConsumersOnTopic,
} from '../../testkit/groups/consumer-member.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'consumer-groups/member-ids',
  why: 'A client that leaves the member id to the broker must get one of its own.',
  checks: ['CGP-033', 'CGP-034'],
  apis: consumerApis,
  since: consumerProtocolRelease,
  axes: { version: { api: 'ConsumerGroupHeartbeat', to: 0 } },

  async run(context) {
    // In version 0 a member joins with an empty id, and the broker gives it one. Version 1 refuses that.
    // Other empty or blank fields are invalid in version 0 too.
    const { client, expect } = context;
    const [topic, { groupId, connection }] = (await openConsumersOnTopic(context, 1, 1)) as [
      string,
      Consumer,
    ];
    const beat = async (changes: Tree, version = 0): Promise<Tree> =>
      // Another group id may have another coordinator.
      await ('groupId' in changes ? client : connection).call('ConsumerGroupHeartbeat', version, {
        groupId,
        memberId: '',
        memberEpoch: 0,
        instanceId: null,
        rackId: null,
        serverAssignor: null,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: [topic],
        topicPartitions: [],
        ...changes,
      });
    const joined = [await beat({}), await beat({})];
    expect(
      'CGP-033',
      joined.map(({ errorCode }) => errorCode),
      'error codes of two joins',
      'error',
    )
      .equals([0, 0])
      .orStop();
    const ids = new Set(joined.map(({ memberId }) => memberId).filter(Boolean));
    const { passed: haveIds } = expect('CGP-033', ids.size, 'number of different member ids').equals(2);
    await context.eachExample(haveIds ? joined : [], async ({ memberId, memberEpoch }) => {
      const { errorCode } = await beat({ memberId: memberId!, memberEpoch: memberEpoch! });
      expect('CGP-033', errorCode, 'error code of a heartbeat with that member id').isError('NONE');
    });

    await context.eachExample(
      [
        ['an empty member id', {}, 1],
        ['an empty member id that leaves', { memberEpoch: -1 }, 0],
        ['spaces as group id', { groupId: '  ' }, 0],
        ['spaces as instance id', { instanceId: '  ' }, 0],
        ['spaces as rack id', { rackId: '  ' }, 0],
        ['null as partitions', { topicPartitions: null }, 0],
      ] as const,
      async ([what, changes, version]) => {
        if (version <= client.version('ConsumerGroupHeartbeat'))
          expect(
            'CGP-034',
            (await beat(changes, version)).errorCode,
            `version ${version} with ${what}`,
          ).isError('INVALID_REQUEST');
      },
    );
    await client.expectAlive();
  },
});
