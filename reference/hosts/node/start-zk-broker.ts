/**
 * One broker in ZooKeeper mode on real sockets and files.
 *
 *     const broker = await startZkBroker({ nodeId: 1, zookeeper: '127.0.0.1:2181/kafka', directories: ['/data'] });   // when it serves
 *
 * Errors  `StartRefused` with a sentence; a later failure is in `failed`.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaServer.scala
 */
import type { ControllerAddress } from '../../node/server/node.ts';
import { PEER_LISTENER } from '../../node/server/registration-body.ts';
import { ZkBroker } from '../../node/zk-server/zk-broker.ts';
import { connectZooKeeper, localServers } from './connect-zookeeper.ts';
import { HostClock } from './host-clock.ts';
import { type MemberPlace, prepareMember } from './prepare-member.ts';
import { refusalOf } from './prepare-node.ts';
import { type Serving, serveNode } from './serve-node.ts';

export interface ZkBrokerPlace extends Omit<MemberPlace, 'host' | 'release'> {
  /** `host:port/chroot`, on this machine. */
  readonly zookeeper: string;
  /** Of a broker that migrates to KRaft. */
  readonly kraftControllers?: readonly ControllerAddress[] | undefined;
}

export interface StartedZkBroker extends Serving {
  readonly nodeId: number;
  readonly port: number;
  readonly dataDirectory: string;
}

const HOST = '127.0.0.1';

export async function startZkBroker(place: ZkBrokerPlace, signal?: AbortSignal): Promise<StartedZkBroker> {
  const servers = localServers(place.zookeeper);
  // A negative id in the settings: the log directory or ZooKeeper gives one.
  const { 'broker.id': ownId = '', ...settings } = place.config ?? {};
  const nodeId = /^-\d+$/.test(ownId) ? -1 : place.nodeId;
  const listener = place.peerPort === undefined ? {} : { 'inter.broker.listener.name': PEER_LISTENER };
  const config = { ...(nodeId < 0 || ownId === '' ? {} : { 'broker.id': ownId }), ...listener, ...settings };
  const { core, network } = await prepareMember({ ...place, nodeId, config, host: HOST, release: '3.9.2' });
  try {
    const kraft = place.kraftControllers === undefined ? {} : { kraftControllers: place.kraftControllers };
    const node = ZkBroker.start({ ...core, zookeeper: connectZooKeeper(servers, core), ...kraft });
    const serving = await serveNode(node, network, new HostClock(), { signal });
    return { nodeId: node.brokerId!, port: core.port, dataDirectory: core.directories[0]!, ...serving };
  } catch (error) {
    await network.shutdown();
    throw refusalOf(error);
  }
}
