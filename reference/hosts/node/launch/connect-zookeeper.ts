/**
 * The client of ZooKeeper that a node on real sockets uses.
 *
 * Errors  `StartRefused` for a malformed address, and for one on another machine: this node connects to none.
 */
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import type { PeerNetwork } from '../../../core/ports/network.ts';
import type { Random } from '../../../core/ports/random.ts';
import { parseConnectString, type ZkServers } from '../../../zookeeper/client/connect-string.ts';
import { ZooKeeperClient } from '../../../zookeeper/client/zookeeper-client.ts';
import { StartRefused } from './start-refused.ts';

interface Core {
  readonly ports: { readonly network: PeerNetwork; readonly random: Random };
  readonly config: BrokerConfig;
}

export const connectZooKeeper = (address: string, { ports, config }: Core): ZooKeeperClient =>
  new ZooKeeperClient({
    ...localServers(address),
    name: 'zookeeper',
    network: ports.network,
    random: ports.random,
    sessionTimeoutMs: config.number('zookeeper.session.timeout.ms'),
  });

const isLocal = (host: string): boolean => /^(127(\.\d{1,3}){3}|::1|localhost)$/.test(host);

/** `host:port/chroot`, on this machine. */
function localServers(text: string): ZkServers {
  const servers = parseConnectString(text);
  if (servers === undefined)
    throw new StartRefused('config', `${text} is not a ZooKeeper address: write it as host:port/chroot.`);
  const remote = servers.servers.find(({ host }) => !isLocal(host));
  if (remote !== undefined)
    throw new StartRefused('config', `ZooKeeper must run on this machine, not on ${remote.host}.`);
  return servers;
}
