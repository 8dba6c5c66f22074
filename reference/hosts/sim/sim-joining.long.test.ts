/**
 * Goal:   voters join and leave a quorum that keeps them in its log, also one whose voters were static
 *         before.
 * Method: controllers and a broker in the simulator. The broker forwards what an administrator asks for.
 */
import { expect, test } from 'vitest';
import { BOOTSTRAP_SERVERS } from '../../cluster/quorum/bootstrap-servers.ts';
import { parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { ControllerServer } from '../../node/kraft/controller-server.ts';
import { KRaftBroker } from '../../node/kraft/kraft-broker.ts';
import { nodeSecurity } from '../../security/authentication/settings/node-security.ts';
import { ask, createTopic } from '../../testing/sim-client.ts';
import { nodeCompression } from '../node/ports/compression.ts';
import { nodeCryptography } from '../node/ports/cryptography.ts';
import { nodeDigest } from '../node/ports/digest.ts';
import { SimCluster } from './sim-cluster.ts';
import { type NodeMaker, SIM_HOST, simPort } from './sim-node.ts';
import { startSimulated } from './start-simulated.ts';

const CLUSTER_ID = 'c2ltdWxhdGVkLWNsdXN0ZQ';
const BROKER = 9;
const UPGRADE = 1;
const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
const listeners = (id: number) => [{ name: 'CONTROLLER', host: SIM_HOST, port: simPort(id) }];

/** Node 1 begins the quorum, and all others ask it for the leader. */
const joining: NodeMaker = (nodeId, ports, settings, now) => {
  const config = parseBrokerConfig({ [BOOTSTRAP_SERVERS]: `${SIM_HOST}:${simPort(1)}`, ...settings });
  if (isConfigError(config)) return { refused: config.message };
  const address = { host: SIM_HOST, port: simPort(nodeId) };
  const roles = {
    listeners: nodeId === BROKER ? ['CONTROLLER'] : [],
    isController: nodeId !== BROKER,
    reachesBrokers: nodeId === BROKER,
    reachesControllers: true,
  };
  const security = nodeSecurity(config, roles, { cryptography: nodeCryptography, random: ports.random });
  if ('refused' in security) return security;
  const options = {
    nodeId,
    ports,
    config,
    security,
    clusterId: CLUSTER_ID,
    listeners: listeners(nodeId),
    directories: ['data'],
  };
  if (nodeId === BROKER) return KRaftBroker.start({ ...options, controllers: [] }, now);
  const controllers = [{ id: nodeId, ...address }];
  return ControllerServer.start({ ...options, controllers, isNewQuorum: nodeId === 1 }, now);
};

function quorumAt(cluster: SimCluster, broker: number) {
  const partition = ask(cluster, broker, 'DescribeQuorum', 2, { topics })?.topics[0]?.partitions[0];
  const { currentVoters = [], observers = [], leaderId = -1 } = partition ?? {};
  const idsOf = (replicas: typeof currentVoters) => replicas.map(({ replicaId }) => replicaId).sort();
  const keyOf = (id: number) => {
    const found = [...currentVoters, ...observers].find(({ replicaId }) => replicaId === id);
    return { clusterId: null, voterId: id, voterDirectoryId: found!.replicaDirectoryId };
  };
  return { leaderId, voters: idsOf(currentVoters), observers: idsOf(observers), keyOf };
}

test('a controller joins, is added, and leads when the first one is removed', () => {
  const ports = { compression: nodeCompression(), digest: nodeDigest() };
  const cluster = new SimCluster({ seed: 3, make: joining, ...ports });
  for (const id of [1, 2, BROKER]) expect(cluster.startNode(id, {})).toBeUndefined();
  cluster.awaitRunning(BROKER);
  cluster.advance(100);
  const { keyOf, ...before } = quorumAt(cluster, BROKER);
  expect(before).toEqual({ leaderId: 1, voters: [1], observers: [2, BROKER] });
  const added = { ...keyOf(2), timeoutMs: 5_000, listeners: listeners(2) };
  expect(ask(cluster, BROKER, 'AddRaftVoter', 1, added)).toMatchObject({ errorCode: 0 });
  expect(ask(cluster, BROKER, 'AddRaftVoter', 1, added)).toMatchObject({ errorCode: 126 });
  expect(ask(cluster, BROKER, 'RemoveRaftVoter', 0, keyOf(1))).toMatchObject({ errorCode: 0 });
  cluster.advance(3_000);
  expect(quorumAt(cluster, BROKER)).toMatchObject({ leaderId: 2, voters: [2], observers: [1, BROKER] });
  expect(createTopic(cluster, BROKER, 't', [BROKER])).toBe(0);

  cluster.stopNode(1, 'kill');
  cluster.stopNode(2, 'kill');
  expect(cluster.startNode(2, {})).toBeUndefined(); // It finds itself in its log, and node 1 is not needed.
  expect(createTopic(cluster, BROKER, 'u', [BROKER])).toBe(0);
});

test('static voters become changeable while the cluster works, and stay so', () => {
  const cluster = startSimulated({ brokers: 1, controllers: 3 }, { seed: 5 });
  const setVersion = (maxVersionLevel: number, upgradeType = UPGRADE) => {
    const featureUpdates = [{ feature: 'kraft.version', maxVersionLevel, upgradeType }];
    return ask(cluster, 1, 'UpdateFeatures', 1, { timeoutMs: 5_000, featureUpdates })?.errorCode;
  };
  cluster.advance(2_000);
  const { keyOf, leaderId, voters } = quorumAt(cluster, 1);
  expect(voters).toEqual([2, 3, 4]);
  const [removed, kept] = voters.filter((id) => id !== leaderId);
  expect(ask(cluster, 1, 'RemoveRaftVoter', 0, keyOf(removed!))).toMatchObject({ errorCode: 35 });
  expect(setVersion(1)).toBe(0);
  expect([setVersion(0), setVersion(0, 2), setVersion(1)]).toEqual([95, 95, 0]);
  expect(ask(cluster, 1, 'RemoveRaftVoter', 0, keyOf(removed!))).toMatchObject({ errorCode: 0 });
  for (const id of voters) cluster.stopNode(id, 'kill');
  // Their settings still name three voters.
  for (const id of voters) expect(cluster.startNode(id, {})).toBeUndefined();
  expect(createTopic(cluster, 1, 't', [1])).toBe(0);
  expect(quorumAt(cluster, 1).voters).toEqual([leaderId, kept].sort());
});
