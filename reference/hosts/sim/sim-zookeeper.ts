/**
 * The ZooKeeper server as a node of the simulator: the same `ZooKeeperServer` that runs on real sockets and
 * files.
 *
 * Shape   a `NodeMaker`. Clients find the server at `SIM_HOST` and the port of its node.
 */
import { ZooKeeperServer } from '../../zookeeper/server/zookeeper-server.ts';
import type { NodeMaker } from './sim-node.ts';

const DIRECTORY = 'zookeeper';

export const zooKeeperMakerWith =
  (settings: { readonly tickMs?: number }): NodeMaker =>
  (_node, ports, _config, now) => {
    if (!ports.disk.exists(DIRECTORY)) ports.disk.makeDirectory(DIRECTORY);
    const server = ZooKeeperServer.start({ ports, directory: DIRECTORY, ...settings }, now);
    if ('refused' in server) return server;
    return { actors: [server], listener: server, close: () => server.close() };
  };

export const zooKeeperMaker = zooKeeperMakerWith({});
