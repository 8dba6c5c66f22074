import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { storedController } from '../../testkit/cluster/zk-controller.ts';
import { errorOfCreation, eventualStateZnode, readStateZnode } from '../../testkit/cluster/zk-topics.ts';

export default defineCase({
  id: 'controller-election/raised-epoch',
  why: 'A controller that was replaced without noticing must not overwrite the changes of its successor.',
  checks: ['CEL-005'],
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    // Raise /controller_epoch, as a successor would, and create a topic. The controller must not write its
    // state with the old epoch. After the next election the partition gets its leader.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const before = (await storedController(zookeeper))!;
    await zookeeper.change({ set: '/controller_epoch', data: String(before.epoch + 1) });
    const topic = topicName();
    await errorOfCreation(client, topic, [[node]]);
    // There is no state unless a controller with a higher epoch has taken over meanwhile.
    const epoch = (await readStateZnode(zookeeper, topic))?.controllerEpoch ?? -1;
    expect('CEL-005', epoch, 'controller epoch in the state of a new partition').notEquals(before.epoch);

    await zookeeper.tryChange({ delete: '/controller' });
    const after = await eventualStateZnode({ client, zookeeper }, topic, 0, ({ leader }) => leader === node);
    expect('CEL-005', after?.controllerEpoch, 'controller epoch in it after an election').atLeast(
      before.epoch + 2,
    );
  },
});
