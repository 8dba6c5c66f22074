/**
 * In ZooKeeper mode the controller is paused until its session ends, and another broker takes over with the
 * next epoch. When the former controller continues, it must register again and act only as a broker.
 */
import { defineCase } from '../../case.ts';
import { jsonOf, ZooKeeper } from '../../driver/client/zookeeper.ts';
import { eventualController, storedController } from '../../testkit/cluster/zk-controller.ts';

export default defineCase({
  id: 'controller-election/paused-controller',
  why: 'After a long pause a controller still acts as the active one, although another one was elected.',
  checks: ['MEM-006', 'CEL-002', 'CEL-003', 'CEL-006'],
  nodes: 3,
  needs: ['zookeeper', 'pause'],
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const zookeeper = await ZooKeeper.open(context);
    const before = (await storedController(zookeeper))!;
    const old = before.brokerId;
    const path = `/brokers/ids/${old}`;
    const registered = (await zookeeper.get(path))!;

    await cluster.pause(old);
    const elected = await eventualController({ client, zookeeper }, before);
    expect('CEL-003', elected?.brokerId, 'new controller', 'cluster-state')
      .oneOf(cluster.nodes.filter((node) => node !== old))
      .orStop();
    expect('CEL-002', elected!.epoch, 'controller epoch').equals(before.epoch + 1);

    await cluster.resume(old);
    const again = await client.eventually(
      async () => await zookeeper.get(path),
      (znode) => znode !== undefined && znode.czxid > registered.czxid,
    );
    expect(
      'MEM-006',
      again !== undefined && again.czxid > registered.czxid,
      'the broker epoch is higher',
    ).equals(true);
    const connection = await client.connect(old);
    const { controllerId } = await client.eventually(
      async () => await connection.call('Metadata', client.version('Metadata', 12), { topics: [] }),
      (body) => body.controllerId === elected!.brokerId,
    );
    expect(
      'CEL-006',
      controllerId,
      'controller in Metadata of the former controller',
      'cluster-state',
    ).equals(elected!.brokerId);

    // It refuses a request that only the controller serves, and leaves the znodes of the election alone.
    const topics = [
      { name: topicName(), numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ];
    const body = { topics, timeoutMs: 3_000, validateOnly: true };
    const answer = await connection.call('CreateTopics', client.version('CreateTopics', 7), body);
    const [refused] = answer.topics;
    expect('CEL-006', refused?.errorCode, 'error code of CreateTopics at the former controller').isError(
      'NOT_CONTROLLER',
    );
    const last = await storedController(zookeeper);
    expect('CEL-006', last?.epoch, 'controller epoch after its return').equals(elected!.epoch);
    expect('CEL-006', jsonOf(last?.znode).brokerid, 'controller in ZooKeeper').equals(elected!.brokerId);
  },
});
