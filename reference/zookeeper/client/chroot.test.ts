/**
 * Goal:   a broker starts on a chroot that does not exist yet, whenever its first connection is lost.
 * Method: a client and a server in the simulator; the connection is closed at the moment of the welcome.
 */
import { expect, test } from 'vitest';
import { nodeCompression } from '../../hosts/node/ports/compression.ts';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimCluster } from '../../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import { zooKeeperMaker } from '../../hosts/sim/sim-zookeeper.ts';
import { ZooKeeperClient } from './zookeeper-client.ts';

test('the chroot is created again if the connection is lost before its creation', () => {
  let client!: ZooKeeperClient;
  let sends = 0;
  const cluster = new SimCluster({
    seed: 1,
    compression: nodeCompression(),
    digest: nodeDigest(),
    make(id, ports, config, now) {
      if (id === 2) return zooKeeperMaker(id, ports, config, now);
      const network = {
        connect: ports.network.connect.bind(ports.network),
        close: ports.network.close.bind(ports.network),
        // The first bytes ask for a session, the second ones create the chroot.
        send: (connection: never, frames: never) =>
          ++sends === 2 ? client.closed(connection) : ports.network.send(connection, frames),
      };
      const servers = [{ host: SIM_HOST, port: simPort(2) }];
      const { random } = ports;
      client = new ZooKeeperClient({
        name: 'zookeeper',
        network: network as never,
        random,
        servers,
        chroot: '/a/b',
        sessionTimeoutMs: 6_000,
      });
      return { actors: [client], close: () => undefined };
    },
  });
  for (const id of [2, 1]) cluster.startNode(id, {});
  cluster.advance(1_000);
  let answer: unknown;
  client.ask({ op: 'create', path: '/c', data: null, mode: 'persistent' }, (given) => {
    answer = given;
  });
  cluster.advance(100);
  expect(sends).toBeGreaterThan(2);
  expect(answer).toMatchObject({ path: '/c' });
});
