/**
 * A fake controller sends LeaderAndIsr with old leader epochs, another topic id, and other replicas. The
 * broker refuses each partition by itself, and takes only the one with a higher leader epoch.
 */
import { NONE, STALE_CONTROLLER_EPOCH } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { FakeZkController } from '../../testkit/peers/fake-zk-controller.ts';

const anotherTopicId = 'AbcdefghijklmnopqrstuA';

export default defineCase({
  id: 'leader-and-isr/leader-epochs',
  why: 'After each failover the controller resends states that the broker already has. Only newer ones may take effect.',
  checks: ['CTL-012', 'CTL-013', 'CTL-014', 'CTL-015', 'CTL-016'],
  needs: ['zookeeper'],

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const topic = topicName();
    await client.createTopic(topic, { replicas: [node], partitions: 2 });
    const controller = await FakeZkController.open(context, node);

    const errorOfFetch = async (currentLeaderEpoch: number): Promise<number> =>
      (await client.fetch(topic, 0, 0n, { maxWaitMs: 0, currentLeaderEpoch })).errorCode;

    const stale = { id: 'CTL-012', error: 'STALE_CONTROLLER_EPOCH', header: {} } as const;
    const otherTopic = {
      id: 'CTL-013',
      error: 'INCONSISTENT_TOPIC_ID',
      header: { topicId: anotherTopicId },
    } as const;
    const noReplica = { id: 'CTL-014', error: 'UNKNOWN_TOPIC_OR_PARTITION', header: {} } as const;
    const elsewhere = { leader: 999, isr: [999], replicas: [999] };
    const refused = [
      { what: 'the same leader epoch', state: { leaderEpoch: 0 }, ...stale },
      { what: 'a negative leader epoch', state: { leaderEpoch: -2 }, ...stale },
      { what: 'another topic id', state: { leaderEpoch: 9 }, ...otherTopic },
      { what: 'another topic id and the same leader epoch', state: { leaderEpoch: 0 }, ...otherTopic },
      { what: 'replicas on other brokers', state: { leaderEpoch: 9, ...elsewhere }, ...noReplica },
    ];
    await context.eachExample(refused, async ({ id, what, error, state, header }) => {
      const { errorCode, partitions } = await controller.leaderAndIsr(topic, state, header);
      expect(id, errorCode, `error code of the response for ${what}`).isError('NONE');
      expect('CTL-016', partitions.length, `results for ${what}`).equals(1);
      expect(id, partitions[0], `error code of the partition for ${what}`).isError(error);
      expect(id, await errorOfFetch(0), `error code of Fetch with leader epoch 0 after ${what}`).isError(
        'NONE',
      );
    });

    const mixed = await controller.leaderAndIsr(topic, [
      { partitionIndex: 1, leaderEpoch: 0 },
      { partitionIndex: 0, leaderEpoch: 4 },
    ]);
    expect(
      'CTL-016',
      [...mixed.partitions].sort(),
      'results for an old and a new leader epoch',
      'error',
    ).equals([NONE, STALE_CONTROLLER_EPOCH]);
    expect('CTL-015', await errorOfFetch(4), 'error code of Fetch with the new leader epoch').isError('NONE');
    expect('CTL-015', await errorOfFetch(0), 'error code of Fetch with the old leader epoch').isError(
      'FENCED_LEADER_EPOCH',
    );

    const twice = await controller.leaderAndIsr(topic, [{ leaderEpoch: 5 }, { leaderEpoch: 5 }]);
    expect('CTL-016', twice.partitions, 'results for a partition that occurs twice', 'error').equals([NONE]);
    await client.expectAlive();
  },
});
