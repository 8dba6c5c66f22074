import { defineCase } from '../../case.ts';
import { ZooKeeper } from '../../driver/client/zookeeper.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';

export default defineCase({
  id: 'zookeeper-membership/second-process',
  why: 'Two processes with one broker id would both act as the leader of the same partitions.',
  checks: ['MEM-004', 'MEM-005'],
  needs: ['zookeeper', 'restart'],
  destructive: true,

  async run(context) {
    // Stop a broker, and register its id from another ZooKeeper session. The broker must refuse to start and
    // leave that znode alone. It starts when the znode is gone.
    const { client, cluster, expect } = context;
    const [node] = cluster.nodes as [number];
    const path = `/brokers/ids/${node}`;
    const zookeeper = await ZooKeeper.open(context);
    await cluster.stop(node, 'clean');
    expect('MEM-005', await zookeeper.get(path), `${path} after the broker has stopped`).isAbsent();

    const data = JSON.stringify({ version: 1, host: '127.0.0.1', port: 1, jmx_port: -1, timestamp: '0' });
    await zookeeper.change({ create: path, data, isEphemeral: true });
    const before = await zookeeper.get(path);
    const hasEnded = await refusesToStart(cluster, node);
    expect('MEM-004', await zookeeper.get(path), path).equals(before);
    expect('MEM-004', hasEnded, 'the second process exits').equals(true).orStop();
    await zookeeper.change({ delete: path });
    expect('MEM-004', await refusesToStart(cluster, node), 'the process exits without the znode').equals(
      false,
    );
    // A stop counts as tested only if the broker answers after it.
    await client.expectAlive();
  },
});
