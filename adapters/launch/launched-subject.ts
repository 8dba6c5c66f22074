/**
 * A subject whose clusters the runner starts: by `exec:`, or by `launch` or `commands` of a subject file.
 *
 * Shape   each cluster gets empty directories. A broker that ignores them keeps its data, so the topics of
 *         the run are deleted there.
 * Errors  `SubjectUnavailable` when the first start fails, or is not proven empty; later failures are
 *         results of the cases.
 */

import { mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import { boundaryFaults, type OfferedFault } from '../../conformance/driver/subject/boundary-faults.ts';
import type { NodeAddress, Operations } from '../../conformance/driver/subject/operations.ts';
import {
  type AdapterOptions,
  type ExitReports,
  type NodeOutput,
  type Subject,
  SubjectUnavailable,
  wholeSubject,
} from '../../conformance/driver/subject/subject.ts';
import { withCheckedFaults } from '../common/checked-faults.ts';
import { ignoresLetterCase } from '../common/letter-case.ts';
import { StatedAccess } from '../common/stated-security.ts';
import { Refused, subjectOf, Unsupported } from '../common/subject.ts';
import { unusedMappings } from '../tcp/discover.ts';
import { operationsOn } from '../tcp/tcp-adapter.ts';
import type { TcpAddress } from '../tcp/tcp-address.ts';
import {
  capabilitiesOf,
  hasSeveralNodes,
  nodeHandlers,
  requireConfig,
  topologyOf,
} from './cluster-handlers.ts';
import { configFault } from './config-names.ts';
import { limitsOfCommands } from './faults/command-limits.ts';
import { faultHandlers, offeredFaults } from './faults/fault-table.ts';
import { limitsOfFileEvents } from './faults/file-events.ts';
import { whyNoTornAppend } from './faults/torn-append.ts';
import {
  type Config,
  controllerCounts,
  type LaunchOptions,
  sizeFor,
  statedAddresses,
  usualControllers,
} from './launch-options.ts';
import { type ClusterRequest, LaunchedCluster } from './launched-cluster.ts';
import { behindOneAddress } from './one-address.ts';
import { whyNoPowerLoss } from './unsynced-data.ts';

export interface Launch {
  readonly name: string;
  readonly address: string;
  readonly options: LaunchOptions;
  /** The addresses of the first nodes; the others get free ports. */
  readonly addresses: readonly TcpAddress[];
}

/** A launch without the faults that this machine cannot inject. */
interface PossibleLaunch extends Launch {
  readonly faults: readonly OfferedFault[];
  /** One sentence for each fault that was removed. */
  readonly lacks: readonly string[];
}

/**
 * Starts the first cluster, and returns its subject. On free ports several clusters can run at the same time,
 * unless they may share something.
 */
export async function openLaunched(stated: Launch, adapterOptions: AdapterOptions): Promise<Subject> {
  requireSignals();
  const launch = await withPossibleFaults(stated, adapterOptions);
  const clusters = new Clusters(launch, adapterOptions);
  const first = await clusters.startFirst().catch((error: unknown) => {
    throw error instanceof Refused ? new SubjectUnavailable(error.message) : error;
  });
  const advertised = first.shownBroker ? [first.shownBroker] : first.brokers;
  for (const note of unusedMappings(advertised, adapterOptions)) adapterOptions.progress(note);
  return subjectOn(clusters, first, launch, adapterOptions);
}

/** Throws on Windows, which lacks the signals that stop and pause nodes. */
export function requireSignals(): void {
  if (process.platform === 'win32')
    throw new SubjectUnavailable(
      'ktck cannot start and stop nodes on Windows. Run it in WSL, or start the broker yourself and test it with tcp:HOST:PORT.',
    );
}

/** Removes the power loss and the torn append, each with a message, if this machine cannot simulate them. */
async function withPossibleFaults(
  launch: Launch,
  { workDirectory, progress }: AdapterOptions,
): Promise<PossibleLaunch> {
  const { options } = launch;
  const [noPowerLoss, noTornAppend] = options.control.includes('powerLoss')
    ? await Promise.all([whyNoPowerLoss(workDirectory), whyNoTornAppend()])
    : [];

  const lacks: string[] = [];
  if (noPowerLoss) lacks.push(`"powerLoss" is left out: ${noPowerLoss}.`);
  if (noTornAppend) lacks.push(`The torn append is left out: ${noTornAppend}.`);
  for (const lack of lacks) progress(lack);

  const control = options.control.filter((each) => each !== 'powerLoss' || !noPowerLoss);
  const faults = offeredFaults(options).filter(({ kind }) => kind !== 'torn-append' || !noTornAppend);
  return { ...launch, options: { ...options, control }, faults, lacks };
}

/** Says what a second cluster might share with the first, or returns `undefined` if both can run at once. */
function whyOneClusterAtATime(
  { options, addresses }: Launch,
  { members }: LaunchedCluster,
): string | undefined {
  if ('commands' in options) return 'commands start the nodes';
  if (addresses.length + statedAddresses(options).length > 0) return 'a node or service has a fixed address';
  if (members.length === 1) return undefined;
  if (options.externalMetadata && !options.services) return 'the metadata store is not among the services';

  const startsService = Object.values(options.services ?? {}).some((service) => 'launch' in service);
  const hasOwnPorts = (options.launch.ports ?? []).length > 0;
  return startsService || hasOwnPorts ? undefined : 'without launch.ports the nodes may use fixed ports';
}

/**
 * Builds the subject whose operations act on the current one of `clusters`. `first` is the first cluster of
 * the run, which has shown what the command does.
 */
function subjectOn(
  clusters: Clusters,
  first: LaunchedCluster,
  launch: PossibleLaunch,
  adapterOptions: AdapterOptions,
): Subject {
  const { name, address, options } = launch;
  const access = new StatedAccess(adapterOptions.access);
  const sockets = operationsOn(
    () => clusters.current,
    access,
    (node) => {
      const member = clusters.current.members.find((each) => each.address.id === node);
      return { namedPorts: member?.plan.ports ?? {}, isPaused: member?.state === 'paused', attempts: 1 };
    },
    (node) => backingAddress(clusters.current, node),
  );

  const hasPeers = hasSeveralNodes(options);
  const faults = launch.faults.filter(({ kind }) => hasPeers || boundaryFaults[kind].boundary !== 'peer');
  const offered = first.isOneCommand ? [] : faults;
  const dependence = whyOneClusterAtATime(launch, first);
  const sharedTime =
    dependence && `The faults get less time, because clusters run one at a time: ${dependence}.`;

  const subject = subjectOf({
    name,
    version: 'unknown',
    address,
    capabilities: [...capabilitiesOf(options, first.isOneCommand), ...access.capabilities],
    clock: 'real',
    hasCaseInsensitiveFiles: 'launch' in options && ignoresLetterCase(adapterOptions.workDirectory),
    keepsTopics: options.reuse === true || !options.control.includes('dataDir'),
    discardsStorage: options.services !== undefined && !('commands' in options),
    refusesRestart: !options.control.includes('restart'),
    reusesClusters: options.reuse === true,
    ...topologyOf(options, first.isOneCommand),
    configFault: (configuration) => configFault(options, configuration),
    offeredFaults: offered,
    faultLimits: [
      ...launch.lacks,
      ...limitsOfCommands(options),
      ...(offered.some(({ kind }) => kind === 'file-event') ? limitsOfFileEvents() : []),
      ...(sharedTime && hasPeers ? [sharedTime] : []),
    ],
    handlers: {
      ...faultHandlers(faults, () => clusters.current),
      ...sockets.handlers,
      ...access.handlers,
      ...nodeHandlers(options, () => clusters.current, adapterOptions.progress),
      'cluster.start': async ({ config, nodes = 1, controllers }) => {
        requireConfig(options, config);
        sockets.closeAll();
        return nodesOf(await clusters.provide(config, nodes, controllers));
      },
      'cluster.stop': async () => {
        sockets.closeAll();
        await clusters.stop();
        return {};
      },
    },
    diagnostics: () => clusters.takeOutput(),
    outputs: (sinceMs) => clusters.outputs(sinceMs),
    exits: exitReportsOf(() => clusters.running),
    describeNodes: () =>
      [...clusters.current.members, ...clusters.current.backing.all].map((each) => each.description),
    stop: async () => {
      sockets.closeAll();
      await clusters.close();
    },
    ...(dependence === undefined && {
      openAnother: async () => subjectOn(clusters.another(), first, launch, adapterOptions),
    }),
  });

  const checked = withCheckedFaults(
    subject,
    adapterOptions.timeoutScale,
    async (node) => await clusters.current.backing.isServingZooKeeper(node),
  );
  return options.oneAddress ? behindOneAddress(checked, () => clusters.current) : checked;
}

/** Reports the exits of the cluster that runs at the moment, if there is one. */
export const exitReportsOf = (running: () => LaunchedCluster | undefined): ExitReports => ({
  take: () => running()?.exits.splice(0) ?? [],
  settle: async () => await running()?.settleExits(),
});

/** Lists the brokers, the controllers and ZooKeeper as the result of `cluster.start`. */
function nodesOf({ brokers, backing }: LaunchedCluster): Operations['cluster.start']['ok'] {
  const controllers = backing.controllers.map(({ address }) => address.id);
  return {
    nodes: [...brokers],
    ...(controllers[0] !== undefined && { controller: controllers[0], controllers }),
    ...(backing.zookeeper && { zookeeper: backing.zookeeper.address }),
  };
}

/**
 * Returns the address of a controller or of ZooKeeper, and keeps the cluster from being reused. Returns
 * `undefined` for a broker, and throws for a controller without the APIs of KRaft.
 */
function backingAddress(cluster: LaunchedCluster, node: number): NodeAddress | undefined {
  const member = cluster.backing.nodes.find(({ address }) => address.id === node);
  if (member === undefined) return undefined;
  if (member !== cluster.backing.zookeeper && !cluster.request.options.kraft) {
    const next = 'if the controllers serve the APIs of KRaft, add topology.kraft: true to the subject file';
    throw new Unsupported('controllers', `the case sends requests to a controller; ${next}`);
  }
  cluster.isSpent = true;
  return member.address;
}

let startedClusters = 0;

/** Creates the directory of the next cluster, and returns it with the cluster's names and limits. */
export function surroundingsOfNext(
  adapterOptions: AdapterOptions,
): Omit<ClusterRequest, 'options' | 'size' | 'controllers' | 'config' | 'addresses'> {
  const { workDirectory, allowRemote, connectTo = [], access, timeoutScale = 1, outputFile } = adapterOptions;
  const number = ++startedClusters;
  return {
    directory: mkdtempSync(join(workDirectory, 'cluster-')),
    runId: `${process.pid}-${number}`,
    allowRemote,
    connectTo,
    login: access?.login ?? {},
    timeoutScale,
    hurry: adapterOptions.hurry,
    ...(outputFile && { outputFile: (name) => outputFile(`cluster-${number}-${name}`) }),
  };
}

/** The clusters of one subject, one after the other. */
class Clusters {
  readonly #launch: Launch;
  readonly #adapterOptions: AdapterOptions;
  #sizes: readonly number[];
  #cluster: LaunchedCluster | undefined;
  #starting: LaunchedCluster | undefined;
  #discarding: Promise<void> | undefined;
  #isClosed = false;
  /** The cluster of `startFirst` serves the first cases. */
  #isUnused = false;
  #isProvenEmpty = false;

  constructor(launch: Launch, adapterOptions: AdapterOptions, sizes = launch.options.sizes ?? [1]) {
    this.#launch = launch;
    this.#adapterOptions = adapterOptions;
    this.#sizes = sizes;
  }

  /** Creates the `Clusters` of a parallel subject, which starts no cluster before it is asked to. */
  another(): Clusters {
    const another = new Clusters(this.#launch, this.#adapterOptions, this.#sizes);
    another.#isProvenEmpty = this.#isProvenEmpty;
    return another;
  }

  get running(): LaunchedCluster | undefined {
    return this.#cluster;
  }

  get current(): LaunchedCluster {
    if (!this.#cluster) throw new Refused('NO_CLUSTER', 'no cluster is running');
    return this.#cluster;
  }

  /**
   * Starts the smallest cluster, and learns from it whether one command runs all brokers. It refuses a
   * cluster that is not proven empty.
   */
  async startFirst(): Promise<LaunchedCluster> {
    const size = sizeFor(1, this.#sizes);
    const cluster = await this.#start({}, size).catch(async (error: unknown) => {
      const mayRunAll = size > 1 && error instanceof Refused && 'launch' in this.#launch.options;
      const whole = mayRunAll ? await this.#startAsOneCommand() : undefined;
      if (whole === undefined) throw error;
      return whole;
    });

    await cluster.requireEmpty(this.#adapterOptions);
    this.#isProvenEmpty = true;

    if (cluster.isOneCommand && this.#sizes.some((each) => each > 1)) {
      this.#adapterOptions.progress(
        `The command starts all ${cluster.brokers.length} brokers itself: it runs once, and its brokers are only stopped together.`,
      );
    }
    if (cluster.isOneCommand) this.#sizes = [1];

    const { options } = this.#launch;
    const hasLinks = options.services !== undefined || hasSeveralNodes({ ...options, sizes: this.#sizes });
    if (options.control.includes('partition') && !hasLinks)
      this.#adapterOptions.progress(
        '"partition" has no effect: it needs a process for each of several nodes (topology.nodes).',
      );

    this.#isUnused = true;
    return cluster;
  }

  /**
   * Returns a cluster with this configuration and, if there is such a size, at least so many nodes. It keeps
   * the current cluster if that fits and is unused or can be reused; otherwise it starts a new one. `wanted`
   * is the number of controllers; one that the subject file does not list throws `Unsupported`.
   */
  async provide(config: Config, nodes: number, wanted?: number): Promise<LaunchedCluster> {
    const { options } = this.#launch;
    if (wanted !== undefined && !controllerCounts(options).includes(wanted))
      throw new Unsupported(
        'controllers',
        `the subject file does not list ${wanted} under topology.controllers`,
      );

    const size = sizeFor(nodes, this.#sizes);
    const controllers = wanted ?? usualControllers(options, size);
    const cluster = this.#cluster;
    const isUnused = this.#isUnused;
    this.#isUnused = false;

    const fits =
      cluster?.request.size === size &&
      cluster.request.controllers === controllers &&
      JSON.stringify(cluster.request.config) === JSON.stringify(config);
    if (fits && (isUnused || (options.reuse && (await cluster.heal())))) return cluster;

    for (const { node, how } of cluster?.exits ?? [])
      this.#adapterOptions.progress(`A cluster is not reused, because node ${node} ${how}.`);
    return await this.#start(config, size, controllers);
  }

  /** Stops the current cluster and removes its data. A command that fails only causes a warning. */
  async stop(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    if (cluster)
      this.#discarding = this.#discard(cluster).finally(() => {
        this.#discarding = undefined;
      });
    await this.#discarding;
  }

  /**
   * Stops the current cluster. In a hurry it also stops one that is starting, and lets no other start: their
   * nodes would slow down the report and the removal of the files.
   */
  async close(): Promise<void> {
    this.#isClosed = this.#adapterOptions.hurry?.aborted === true;
    await Promise.all([this.stop(), this.#isClosed && this.#starting && this.#discard(this.#starting)]);
  }

  async #discard(cluster: LaunchedCluster): Promise<void> {
    await cluster.discard('clean').catch((error: unknown) => {
      if (!(error instanceof Refused)) throw error;
      this.#adapterOptions.progress(`Nodes may be left running. ${error.message}`);
    });
  }

  /** Returns the lines that each node and service has printed since the given time. */
  outputs(sinceMs: number): NodeOutput[] {
    const cluster = this.#cluster;
    if (!cluster) return [];
    return [...cluster.members, ...cluster.backing.all].map(({ node, address, plan }, at) => {
      const lines = node.log.linesSince(sinceMs);
      if (plan.roles.includes('service')) return { node: basename(plan.dataDir), lines };
      if (cluster.isOneCommand && at === 0) return { node: wholeSubject, lines };
      return { node: address.id, lines, ...(cluster.members.length > 1 && { startedAs: plan.nodeId }) };
    });
  }

  /** Returns and clears the recent output of all nodes and services, each under its name. */
  takeOutput(): string {
    const members = this.#cluster ? [...this.#cluster.members, ...this.#cluster.backing.all] : [];
    const outputs = members.map(({ node, address, plan }) => {
      const output = node.takeOutput();
      if (members.length === 1 || output === '') return output;
      const name = plan.roles.includes('service') ? basename(plan.dataDir) : `node ${address.id}`;
      return `${name}:\n${output.slice(-Math.floor(60_000 / members.length))}`;
    });
    return outputs.join('');
  }

  /**
   * Runs the command only once, and returns the cluster if the command has started several brokers itself.
   * Otherwise, also after a failed start, it stops the cluster and returns `undefined`.
   */
  async #startAsOneCommand(): Promise<LaunchedCluster | undefined> {
    const cluster = await this.#start({}, 1).catch(() => undefined);
    if (cluster?.isOneCommand) return cluster;
    await this.stop();
    return undefined;
  }

  /** Replaces the current cluster with a new one. */
  async #start(
    config: Config,
    size: number,
    controllers = usualControllers(this.#launch.options, size),
  ): Promise<LaunchedCluster> {
    await this.stop();
    const { options, addresses } = this.#launch;
    const surroundings = surroundingsOfNext(this.#adapterOptions);
    const isProvenEmpty = this.#isProvenEmpty;
    const request = { ...surroundings, options, size, controllers, config, addresses, isProvenEmpty };
    try {
      this.#cluster = await LaunchedCluster.start(request, (planned) => {
        if (this.#isClosed) throw new SubjectUnavailable('The run has ended.');
        this.#starting = planned;
      });
    } finally {
      this.#starting = undefined;
    }
    return this.#cluster;
  }
}
