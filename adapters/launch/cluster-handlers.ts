/**
 * Offers the stops, kills, pauses, wipes and cuts of a launched cluster to the runner, as far as the subject
 * file allows them, and derives the subject's capabilities from that file.
 */
import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { fileHandlers } from '../common/files.ts';
import { remoteHandlers } from '../common/remote-tier.ts';
import { type Handlers, Unsupported } from '../common/subject.ts';
import { takesConfig, whyNoSetting } from './config-names.ts';
import {
  type Config,
  type Control,
  controllerCounts,
  hasKafkaPeers,
  type LaunchOptions,
} from './launch-options.ts';
import type { RunningCluster } from './running-cluster.ts';

const hasIsolateCommand = (options: LaunchOptions): boolean =>
  'commands' in options && options.commands.isolate !== undefined;

/** Whether a cluster can have more than one node, counting controllers and ZooKeeper. */
export const hasSeveralNodes = (options: LaunchOptions): boolean =>
  (options.sizes ?? []).some((size) => size > 1) ||
  controllerCounts(options).length > 0 ||
  options.zookeeper !== undefined;

/**
 * Derives what the subject supports from its subject file. With `isOneCommand`, one command runs several
 * brokers, which can only be stopped and started together.
 */
export function capabilitiesOf(options: LaunchOptions, isOneCommand: boolean): Capability[] {
  const has = (control: Control): boolean => !isOneCommand && options.control.includes(control);
  const isZk = options.zookeeper !== undefined;
  const hasControllers = controllerCounts(options).length > 0;
  const offered: Partial<Record<Capability, boolean>> = {
    config: takesConfig(options),
    dataDir: options.control.includes('dataDir'),
    kill: options.control.includes('kill'),
    pause: has('pause'),
    wipe: has('wipe'),
    powerLoss: has('powerLoss'),
    partition: has('partition') && hasSeveralNodes(options),
    controllers: hasControllers && !isZk,
    zookeeper: isZk,
    migration: hasControllers && isZk,
    listen: hasKafkaPeers(options),
    remote: options.control.includes('remoteDir'),
    objects: options.control.includes('remoteDir'),
    isolate: !isOneCommand && hasIsolateCommand(options),
  };

  const optional = (Object.keys(offered) as Capability[]).filter((name) => offered[name]);
  return ['wire', 'time', 'restart', 'nodes', ...optional];
}

type Topology = Pick<
  Subject,
  | 'startsByCommands'
  | 'stopsAllNodes'
  | 'linksCarryMetadata'
  | 'controllerCounts'
  | 'hasOwnControllers'
  | 'mostBrokers'
>;

/** Describes the nodes and their roles for the runner. */
export function topologyOf(options: LaunchOptions, isOneCommand: boolean): Topology {
  const counts = controllerCounts(options);
  return {
    ...('commands' in options && { startsByCommands: true }),
    stopsAllNodes: isOneCommand,
    linksCarryMetadata: !options.externalMetadata && !options.zookeeper && counts.length === 0,
    controllerCounts: counts,
    hasOwnControllers: counts.length > 0 && !options.kraft,
    ...(!isOneCommand && { mostBrokers: Math.max(...(options.sizes ?? [1])) }),
  };
}

/** Throws `Unsupported` for a configuration that the subject does not have. */
export function requireConfig(options: LaunchOptions, config: Config = {}): void {
  for (const name of Object.keys(config)) {
    const error = whyNoSetting(options, name);
    if (error !== undefined) throw new Unsupported('config', error);
  }
}

/**
 * Creates the handlers that disturb the nodes and links of the current cluster, and that access its files. A
 * fault that the subject file does not allow throws `Unsupported`.
 */
export function nodeHandlers(
  options: LaunchOptions,
  current: () => RunningCluster,
  note: (line: string) => void,
): Handlers {
  /**
   * Returns the cluster, or throws `Unsupported` if the subject file does not allow this fault for the node.
   */
  const clusterAllowing = (control: Control, node?: number): RunningCluster => {
    const cluster = current();
    if (options.zookeeper && node === cluster.backing.zookeeper?.address.id) {
      if ('launch' in options.zookeeper || control === 'restart') return cluster;
      throw new Unsupported(control, 'ktck kills and pauses only a ZooKeeper that it starts by "argv"');
    }
    if (cluster.isOneCommand && control !== 'kill' && control !== 'restart')
      throw new Unsupported(control, 'one command runs all brokers; see "topology" in the subject file');
    if (options.control.includes(control)) return cluster;

    const lacking =
      'commands' in options
        ? `names no command for "${control}"`
        : `does not list "${control}" under "control"`;
    throw new Unsupported(control, `the subject file ${lacking}`);
  };

  return {
    'node.alive': async ({ node }) => {
      const exit = await current().exitOf(node);
      return exit === undefined ? { alive: true } : { alive: false, exit };
    },
    'node.stop': async ({ node, how, powerLoss }) =>
      powerLoss
        ? await clusterAllowing('powerLoss').cutPower(node, powerLoss)
        : await clusterAllowing(how === 'kill' ? 'kill' : 'restart', node).stopNode(node, how),
    'node.start': async ({ node, config }) => {
      requireConfig(options, config);
      const control = options.control.includes('kill') ? 'kill' : 'restart';
      const isServer = node === current().backing.zookeeper?.address.id;
      return { node: await (isServer ? current() : clusterAllowing(control)).startNode(node, config) };
    },
    'node.pause': async ({ node }) =>
      await emptyResultAfter(clusterAllowing('pause', node).member(node).pause()),
    'node.resume': async ({ node }) =>
      await emptyResultAfter(clusterAllowing('pause', node).member(node).resume()),
    'node.wipe': async ({ node }) => {
      const wipe = clusterAllowing('wipe').member(node).checkedWipe();
      // The result of a case with acknowledged data has only the code of this error.
      wipe.catch((error: Error) => note(`The wipe has failed: ${error.message}`));
      const { unchecked, ...result } = await wipe;
      const doubt = unchecked ?? result.noEffect;
      if (doubt !== undefined) note(`ktck could not check that the wipe emptied a disk: ${doubt}.`);
      return result;
    },
    'link.set': async ({ from, to, ...state }) => {
      const cluster = clusterAllowing('partition');
      const { links } = cluster;
      if (!links) throw new Unsupported('partition', 'the cluster has one node');
      // Kafka's clients for single requests, such as AddPartitionsToTxn, do not name their node; no case cuts
      // them.
      const failure = hasKafkaPeers(options) ? undefined : links.whyIneffective();
      if (failure !== undefined) throw new Unsupported('partition', failure);
      links.set(cluster.member(from).plan.nodeId, cluster.member(to).plan.nodeId, state);
      return {};
    },
    ...(hasIsolateCommand(options) && {
      'node.isolate': async ({ node, isCut }) =>
        await emptyResultAfter(current().member(node).isolate(isCut)),
    }),
    ...(options.control.includes('remoteDir') && remoteHandlers(() => current().members[0]!.plan.remoteDir!)),
    ...(options.control.includes('dataDir') &&
      fileHandlers(
        (node, index) => current().member(node).directory(index),
        (node) => current().member(node).node.isRunning,
      )),
  };
}

/** Awaits the work, and returns the empty result of an operation. */
export async function emptyResultAfter(work: Promise<void>): Promise<Record<never, never>> {
  await work;
  return {};
}
