/**
 * Runs the nodes that the flags of `ktck reference` ask for, until they are stopped.
 *
 * Shape   each way to run is loaded when it is needed, so that one broker does not wait for the code of clusters.
 * Errors  `StartRefused`.
 */
import type { BrokerConfig } from '../../reference/core/config/broker-config.ts';
import type { End } from '../../reference/hosts/node/until-asked.ts';
import type { ReleaseName } from '../../spec/protocol/api-keys.ts';
import { joins, type ReferenceFlags } from './flags.ts';

const NEWEST: ReleaseName = '4.3.1';
/** When a whole cluster stops, nobody can take over from the last broker. By Kafka's default it would ask three times in 10 seconds. */
const QUICK_STOP = { 'controlled.shutdown.retry.backoff.ms': '200' };
const INTERNAL_REPLICAS = 'offsets.topic.replication.factor';
const ONE_REPLICA =
  'Note: with one broker internal topics such as __consumer_offsets have one replica, not the three of a cluster.\n';

export async function runNodes(flags: ReferenceFlags): Promise<End> {
  if (flags.mode === 'zk') return await runInZooKeeperMode(flags);
  const { brokers, controllers, controller, combined } = flags;
  const isOne =
    brokers === 1 && controllers === 1 && controller === undefined && combined !== true && !joins(flags);
  return await (isOne ? runOne(flags) : runInCluster(flags));
}

async function runOne({
  port,
  nodeId,
  data,
  config,
  release = NEWEST,
  ...flags
}: ReferenceFlags): Promise<End> {
  const { runReference } = await import('../../reference/hosts/node/run-reference.ts');
  const identity = flags.clusterId === undefined ? {} : { clusterId: flags.clusterId };
  const options = { dataDirectory: data, port, nodeId, config, release, ...identity };
  return await runReference(options, (line) => {
    process.stdout.write(line);
    if (config[INTERNAL_REPLICAS] !== '1') process.stderr.write(ONE_REPLICA);
  });
}

/** All nodes, each in a process; or this process as one of them. */
async function runInCluster(flags: ReferenceFlags): Promise<End> {
  const { port, nodeId, config, release = NEWEST, brokers, controllers, clusterId: id, peerPort } = flags;
  const { zookeeper } = flags;
  const isCombined = flags.combined === true;
  const shared = { dataDirectory: flags.data[0]!, port, ...(id === undefined ? {} : { clusterId: id }) };
  if (flags.controller !== undefined || joins(flags)) {
    const { runMember } = await import('../../reference/hosts/node/run-member.ts');
    const peer = peerPort === undefined ? {} : { peerPort };
    const place = { controllers: flags.controller ?? [], isCombined, isNewQuorum: flags.standalone === true };
    const migrationEntered = (state: string): void => void process.stderr.write(`Migration: ${state}\n`);
    const migration = { zookeeper, migrationEntered };
    const member = { ...shared, ...place, dataDirectory: flags.data, nodeId, config, release, ...peer };
    return await runMember({ ...member, ...migration }, write);
  }
  const { runMembers } = await import('../../reference/hosts/node/run-members.ts');
  const command = thisCommand();
  return await runMembers(
    {
      ...shared,
      brokers,
      controllers,
      isCombined,
      config: await parsed(config, release),
      command,
      shared: ['--release', release, ...settingArgs(config)],
    },
    write,
  );
}

/** One broker of a ZooKeeper that runs already, ZooKeeper alone, or a cluster whose nodes are processes. */
async function runInZooKeeperMode(flags: ReferenceFlags): Promise<End> {
  const { port, nodeId, config, brokers, zookeeper, clusterId: id, peerPort, data } = flags;
  const { controller: kraftControllers } = flags;
  const { runZkBroker, runZkCluster, runZooKeeper } = await import(
    '../../reference/hosts/node/run-zk-cluster.ts'
  );
  const dataDirectory = data[0]!;
  const identity = id === undefined ? {} : { clusterId: id };
  if (brokers === 0)
    return await runZooKeeper({ dataDirectory, port, config: await parsed(config, '3.9.2') }, write);
  if (brokers === 1 && zookeeper !== undefined)
    return await runZkBroker(
      { nodeId, directories: data, port, zookeeper, kraftControllers, config, peerPort, ...identity },
      write,
    );
  const command = [...thisCommand(), '--mode', 'zk'];
  const shared = settingArgs({ ...QUICK_STOP, ...config });
  const { 'broker.id': _, ...ofAll } = config; // Each broker checks its id.
  const cluster = {
    brokers,
    dataDirectory,
    port,
    zookeeper,
    command,
    shared,
    config: await parsed(ofAll, '3.9.2'),
  };
  return await runZkCluster({ ...cluster, ...identity }, write);
}

/** Refuses wrong settings before any node of a cluster has started. */
async function parsed(config: Readonly<Record<string, string>>, release: ReleaseName): Promise<BrokerConfig> {
  const { parseConfig } = await import('../../reference/hosts/node/prepare-node.ts');
  return parseConfig(config, release);
}

const write = (line: string): void => void process.stdout.write(line);
const thisCommand = (): string[] => [process.execPath, ...process.execArgv, process.argv[1]!, 'reference'];
const settingArgs = (config: Readonly<Record<string, string>>): string[] =>
  Object.entries(config).flatMap(([name, value]) => ['--config', `${name}=${value}`]);
