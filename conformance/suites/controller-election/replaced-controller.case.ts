import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import {
  absentController,
  eventualController,
  storedController,
  withoutController,
} from '../../testkit/cluster/zk-controller.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';

/** Longer than an election takes. */
const settledAfterMs = 3_000;

export default defineCase({
  id: 'controller-election/replaced-controller',
  why: 'Two controllers that both send requests would contradict each other.',
  checks: ['CEL-003', 'CEL-004'],
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    // Write the id of an absent broker to /controller. The controller resigns, and leaves the znode alone.
    // When the znode is deleted, it is elected again.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const before = (await storedController(zookeeper))!;
    const refused = await withoutController({ client, zookeeper }, cluster.nodes);
    expect('CEL-004', refused, 'error code of CreateTopics at the former controller').isError(
      'NOT_CONTROLLER',
    );
    await client.sleep(settledAfterMs);
    const still = await storedController(zookeeper);
    expect('CEL-004', still?.znode.data, '/controller').equals(absentController);
    expect('CEL-004', still?.epoch, 'controller epoch').equals(before.epoch);

    await zookeeper.change({ delete: '/controller' });
    const after = await eventualController({ client, zookeeper }, before);
    expect('CEL-003', after?.brokerId, 'controller after /controller was deleted', 'cluster-state').equals(
      node,
    );
    const accepted = await client.eventually(
      async () => await errorOfCreation(client, topicName(), [[node]], true),
      (errorCode) => errorCode === NONE,
    );
    expect('CEL-003', accepted, 'error code of CreateTopics at the new controller').isError('NONE');
  },
});
