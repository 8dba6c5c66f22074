import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { eventualController, storedController } from '../../testkit/cluster/zk-controller.ts';
import { errorOfCreation } from '../../testkit/cluster/zk-topics.ts';

/** Longer than an election takes. */
const settledAfterMs = 3_000;
/** The znode /controller as the leader of a metadata quorum writes it. No controller answers at this id. */
const kraftController = JSON.stringify({
  version: 2,
  brokerid: 3000,
  timestamp: '0',
  kraftControllerEpoch: 5,
});

export default defineCase({
  id: 'migration/persistent-controller',
  why: 'A broker that became controller while the quorum elects a leader would be a second writer to ZooKeeper.',
  checks: ['MIG-020'],
  since: '3.4',
  until: '4.0',
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    // Replace /controller by the persistent znode that a KRaft controller writes. The broker must resign as
    // controller and leave the znode alone. When the znode is deleted, it is elected again.
    const { client, cluster, expect } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const { epoch } = (await storedController(zookeeper))!;
    await zookeeper.change(
      { set: '/controller_epoch', data: `${epoch + 1}` },
      { delete: '/controller' },
      { create: '/controller', data: kraftController },
    );
    const refused = await client.eventually(
      async () => await errorOfCreation(client, 'ktck-never-created', [[node]], true),
      (errorCode) => errorCode !== NONE,
    );
    expect('MIG-020', refused, 'error code of CreateTopics at the former controller').isError(
      'NOT_CONTROLLER',
    );
    await client.sleep(settledAfterMs);
    const claimed = (await storedController(zookeeper))!;
    expect('MIG-020', claimed.znode.data, '/controller').equals(kraftController);
    expect('MIG-020', claimed.epoch, 'controller epoch').equals(epoch + 1);

    await zookeeper.change({ delete: '/controller' });
    const after = await eventualController({ client, zookeeper }, claimed);
    expect('MIG-020', after?.brokerId, 'controller after /controller was deleted').equals(node).orStop();
    expect('MIG-020', after!.epoch, 'its controller epoch').equals(epoch + 2);
  },
});
