/**
 * Runs the nodes that the flags of `ktck reference` ask for, until they are stopped.
 *
 * Shape   each way to run is loaded when it is needed, so that one broker does not wait for the code of
 *         clusters.
 * Errors  `StartRefused`.
 */

import { clusterLayout } from '../../reference/hosts/cluster-layout.ts';
import { parseClusterConfig, parseConfig } from '../../reference/hosts/node/launch/settings.ts';
import { isSecret, settingsFileArgs } from '../../reference/hosts/node/launch/settings-file.ts';
import type { HostedNodeOptions } from '../../reference/hosts/node/launch/start-node.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import type { End } from '../../reference/hosts/node/launch/until-asked.ts';
import { remoteLocation } from '../../reference/hosts/node/remote/remote-location.ts';
import { storeSettings, withRemote } from '../../reference/hosts/node/remote/remote-settings.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { joins, type ReferenceFlags } from './flags.ts';

/**
 * Shortens the stop of the last broker, from which no other one can take over. By Kafka's default it would
 * ask three times in 10 seconds.
 */
const QUICK_STOP = { 'controlled.shutdown.retry.backoff.ms': '200' };
const INTERNAL_REPLICAS = 'offsets.topic.replication.factor';
const ONE_REPLICA =
  'Note: with one broker internal topics such as __consumer_offsets have one replica, not the three of a cluster.\n';

/** Runs what the flags ask for until it ends: ZooKeeper, one node, or a cluster of child processes. */
export async function runNodes(asked: ReferenceFlags): Promise<End> {
  const { mode, brokers, controllers, controller, combined, zookeeper, data, port, config } = asked;
  if (mode === 'zk' && brokers === 0) {
    const { runZooKeeper } = await import('../../reference/hosts/node/launch/run-zookeeper.ts');
    return await runZooKeeper({ dataDirectory: data[0]!, port }, parseConfig(config, '3.9.2'), write);
  }
  const isMember =
    mode === 'zk' ? brokers === 1 && zookeeper !== undefined : controller !== undefined || joins(asked);
  const flags = { ...asked, config: withRemote(config, asked.remote, isMember ? undefined : brokers) };
  if (isMember) return await runThisNode(flags, write);
  if (mode === 'zk' || brokers > 1 || controllers > 1 || combined) return await runChildren(flags);
  return await runThisNode(flags, (line) => {
    write(line);
    if (config[INTERNAL_REPLICAS] === undefined) process.stderr.write(ONE_REPLICA);
  });
}

/** Runs one node in this process. */
async function runThisNode(flags: ReferenceFlags, ready: (line: string) => void): Promise<End> {
  const { runNode } =
    flags.mutant === undefined
      ? await import('../../reference/hosts/node/launch/run-node.ts')
      : await (await import('./mutant-node.ts')).importMutantNode(flags.mutant);
  const { nodeId, clusterId, port, peerPort, zookeeper, config, release = newestRelease } = flags;
  const isZk = flags.mode === 'zk';
  const options: HostedNodeOptions = {
    nodeId,
    clusterId,
    port,
    peerPort,
    zookeeper,
    config,
    release,
    isZk,
    directories: flags.data,
    controllers: flags.controller ?? (joins(flags) && !isZk ? [] : undefined),
    isCombined: flags.combined,
    isNewQuorum: flags.standalone,
    migrationEntered: (state) => void process.stderr.write(`Migration: ${state}\n`),
  };
  return await runNode(options, ready);
}

/**
 * Runs a cluster with a child process for each node. Wrong settings are refused before any node has started.
 */
async function runChildren(flags: ReferenceFlags): Promise<End> {
  const { runCluster } = await import('../../reference/hosts/node/launch/run-cluster.ts');
  const {
    brokers,
    controllers,
    combined,
    port,
    clusterId,
    zookeeper,
    config,
    release = newestRelease,
  } = flags;
  // An address with a password in it is refused before it is in the arguments of a node.
  if (storeSettings(config).has('url')) remoteLocation(storeSettings(config), process.env);
  const place = { directory: flags.data[0]!, host: '127.0.0.1', port, clusterId, zookeeper };
  if (flags.mode === 'kraft') {
    const options = { ...place, command: thisCommand(), config: parseClusterConfig(config, release) };
    const layout = clusterLayout({ brokers, controllers, isCombined: combined });
    return await withSettingArgs(flags, (args) =>
      runCluster(layout, { ...options, shared: ['--release', release, ...args] }, write),
    );
  }
  const { 'broker.id': _, ...sharedConfig } = config; // Each broker checks its id.
  const options = {
    ...place,
    command: [...thisCommand(), '--mode', 'zk'],
    config: parseClusterConfig(sharedConfig, '3.9.2'),
  };
  const layout = clusterLayout({ brokers, hasZooKeeper: true });
  return await withSettingArgs({ ...flags, config: { ...QUICK_STOP, ...config } }, (shared) =>
    runCluster(layout, { ...options, shared }, write),
  );
}

/**
 * Calls `run` with the arguments that pass the settings to the nodes. Settings among which a secret can be
 * are in a private file while the cluster runs.
 */
async function withSettingArgs(
  { config, hasPrivateSettings }: ReferenceFlags,
  run: (args: string[]) => Promise<End>,
): Promise<End> {
  if (!hasPrivateSettings && !Object.keys(config).some(isSecret))
    return await run(Object.entries(config).flatMap(([name, value]) => ['--config', `${name}=${value}`]));
  const directory = temporaryDirectory('ktck-settings-');
  try {
    return await run(settingsFileArgs(directory.path, config));
  } finally {
    await directory.remove();
  }
}

const write = (line: string): void => void process.stdout.write(line);
/** The command line that starts `ktck reference` as this process was started. */
const thisCommand = (): string[] => [process.execPath, ...process.execArgv, process.argv[1]!, 'reference'];
