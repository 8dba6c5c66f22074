/**
 * A ZooKeeper server for Kafka's brokers, on a socket and files of this process.
 *
 *     const zookeeper = await startZooKeeper({ dataDirectory: '/var/lib/zookeeper', port: 2181 });
 *     zookeeper.address; // '127.0.0.1:2181', for `zookeeper.connect`
 *     // Brokers keep their sessions if a server starts on the directory before these end.
 *     await zookeeper.close();
 *
 * Errors  `StartRefused` with a sentence. A server that fails later stops serving, and `failed` resolves with
 *         the reason.
 */
import { resolve } from 'node:path';
import { ZooKeeperServer } from '../../../zookeeper/server/zookeeper-server.ts';
import { nodeDigest } from '../ports/digest.ts';

import { HostClock } from '../ports/host-clock.ts';
import { nodeDisk } from '../ports/node-disk.ts';
import { nodeRandom } from '../ports/node-random.ts';
import { NodeNetwork } from '../ports/sockets.ts';
import { bind } from './listeners.ts';
import { makeUsable } from './node-directory.ts';
import { serveNode } from './serve-node.ts';
import { refusalOf, StartRefused, sentence } from './start-refused.ts';

export interface ZooKeeperOptions {
  /** A directory that only this server uses. It is created if it is missing. */
  readonly dataDirectory: string;
  /** 0 takes a free one. */
  readonly port?: number;
  readonly host?: string;
  /** ZooKeeper's `tickTime`: sessions last from 2 to 20 of them. */
  readonly tickMs?: number;
  /** ZooKeeper's `maxSessionTimeout`, in place of 20 ticks. */
  readonly maxSessionTimeoutMs?: number;
  /**
   * `false` leaves writes to the operating system: faster, but a power failure can lose what was answered.
   */
  readonly isSynced?: boolean;
  /** How often the server deletes the container znodes whose last child has gone; by default each minute. */
  readonly containerCheckMs?: number;
  /** Is called before the server refuses a request that needs a feature which it lacks, such as `setACL`. */
  readonly onLackedFeature?: (feature: string) => void;
}

export interface StartedZooKeeper {
  readonly port: number;
  readonly address: string;
  readonly failed: Promise<Error>;
  /** Closes all connections and the files. Can be called again. */
  close(): Promise<void>;
}

export async function startZooKeeper(options: ZooKeeperOptions): Promise<StartedZooKeeper> {
  const {
    host = '127.0.0.1',
    tickMs,
    maxSessionTimeoutMs,
    isSynced = true,
    containerCheckMs,
    onLackedFeature,
  } = options;
  const directory = resolve(options.dataDirectory);
  makeUsable([directory]);
  const network = new NodeNetwork();
  const port = await bind(network, { host, port: options.port ?? 0 });
  try {
    const clock = new HostClock();
    const ports = {
      disk: nodeDisk('/', { synced: isSynced }),
      network,
      random: nodeRandom(),
      digest: nodeDigest(),
    };
    const core = {
      ports,
      directory,
      maxSessionTimeoutMs,
      containerCheckMs,
      onLackedFeature,
      ...(tickMs === undefined ? {} : { tickMs }),
    };
    const server = ZooKeeperServer.start(core, clock.now());
    if ('refused' in server) throw new StartRefused('data', sentence(server.refused));
    const node = { actors: [server], listener: server, close: () => server.close() };
    const { failed, stop } = await serveNode(node, network, clock);
    return { port, address: `${host}:${port}`, failed, close: stop };
  } catch (error) {
    await network.shutdown();
    throw refusalOf(error);
  }
}
