import { defineCase } from '../../case.ts';
import { type Znode, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { promised } from '../../driver/waits.ts';
import {
  absentController,
  eventualController,
  storedController,
  withoutController,
} from '../../testkit/cluster/zk-controller.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** In this time a broker usually notices a change of `/controller`. */
const noticedMs = 300;

export default defineCase({
  id: 'controller-election/malformed-controller',
  why: 'Any tool with access to ZooKeeper can write there. Clients must not notice.',
  checks: ['CEL-007', 'CEL-009'],
  needs: ['zookeeper'],
  destructive: true,

  async run(context) {
    // Write garbage to /controller, and later to /controller_epoch. The broker keeps serving its partition.
    // No controller is elected while the epoch is malformed, and the election continues from a corrected one.
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const zookeeper = await ZooKeeper.open(context);
    const topic = topicName();
    await client.createTopic(topic, { replicas: [node] });
    const before = (await storedController(zookeeper))!;
    await withoutController({ client, zookeeper }, cluster.nodes, 'malformed');
    const { errorCode } = await client.produce(topic, 0, batch(records(1, await wallClock(client))));
    expect('CEL-007', errorCode, 'error code of Produce while /controller is malformed').isError('NONE');
    await zookeeper.get('/controller'); // After a long wait this opens another session.
    await zookeeper.change({ delete: '/controller' });
    const after = await eventualController({ client, zookeeper }, before);
    expect('CEL-007', after?.brokerId, 'controller after /controller was deleted', 'cluster-state')
      .oneOf(cluster.nodes)
      .orStop();

    await withoutController({ client, zookeeper }, cluster.nodes);
    /** Deletes `/controller`, and returns what is there a moment later. */
    const deleteController = async (): Promise<Znode | undefined> => {
      await zookeeper.tryChange({ create: '/controller', data: absentController });
      await client.sleep(noticedMs);
      const znode = await zookeeper.get('/controller');
      if (znode?.data !== absentController) return znode;
      await zookeeper.change({ delete: '/controller' });
      await client.sleep(noticedMs);
      return await zookeeper.get('/controller');
    };
    for (const data of ['x', '', '1e3', '2147483648']) {
      await zookeeper.change({ set: '/controller_epoch', data });
      expect('CEL-009', await deleteController(), `/controller with the epoch "${data}"`)
        .isAbsent()
        .orStop();
    }
    const written = await client.produce(topic, 0, batch(records(1, await wallClock(client))));
    expect('CEL-009', written.errorCode, 'error code of Produce while the epoch is malformed').isError(
      'NONE',
    );
    await zookeeper.change({ set: '/controller_epoch', data: '100' });
    await client.waitFor(promised('CEL-009', 'an election after the correction'), deleteController);
    const last = await storedController(zookeeper);
    expect('CEL-009', last?.brokerId, 'controller after the correction').oneOf(cluster.nodes);
    expect('CEL-009', last?.epoch, 'controller epoch after the correction').equals(101);
    await client.expectAlive();
  },
});
