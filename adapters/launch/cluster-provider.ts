/**
 * Gives each test a cluster with the size and the settings that it asks for. A start takes seconds, so the
 * current cluster serves the next test too if it fits, the subject file allows reuse, and it recovers from
 * its faults. Otherwise it is discarded, and a new one is launched.
 */
import { mkdtempSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  type AdapterOptions,
  type NodeOutput,
  SubjectUnavailable,
  wholeSubject,
} from '../../conformance/driver/subject/subject.ts';
import { Refused, Unsupported } from '../common/subject.ts';
import type { TcpAddress } from '../tcp/tcp-address.ts';
import { hasSeveralNodes } from './cluster-handlers.ts';
import { discardCluster, launchCluster, requireEmpty } from './launch-cluster.ts';
import {
  type Config,
  controllerCounts,
  type LaunchOptions,
  sizeFor,
  usualControllers,
} from './launch-options.ts';
import type { ClusterRequest, RunningCluster } from './running-cluster.ts';

/** A subject whose nodes ktck starts. */
export interface Launch {
  readonly name: string;
  readonly address: string;
  readonly options: LaunchOptions;
  /** The addresses of the first nodes; the others get free ports. */
  readonly addresses: readonly TcpAddress[];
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

/** Has one cluster at a time. Tests that run in parallel each have a provider of their own. */
export class ClusterProvider {
  readonly #launch: Launch;
  readonly #adapterOptions: AdapterOptions;
  #sizes: readonly number[];
  #cluster: RunningCluster | undefined;
  #starting: RunningCluster | undefined;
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

  /** Creates the `ClusterProvider` of a parallel subject, which starts no cluster before it is asked to. */
  another(): ClusterProvider {
    const another = new ClusterProvider(this.#launch, this.#adapterOptions, this.#sizes);
    another.#isProvenEmpty = this.#isProvenEmpty;
    return another;
  }

  get running(): RunningCluster | undefined {
    return this.#cluster;
  }

  get current(): RunningCluster {
    if (!this.#cluster) throw new Refused('NO_CLUSTER', 'no cluster is running');
    return this.#cluster;
  }

  /**
   * Starts the smallest cluster, and learns from it whether one command runs all brokers. It refuses a
   * cluster that is not proven empty.
   */
  async startFirst(): Promise<RunningCluster> {
    const size = sizeFor(1, this.#sizes);
    const cluster = await this.#start({}, size).catch(async (error: unknown) => {
      const mayRunAll = size > 1 && error instanceof Refused && 'launch' in this.#launch.options;
      const whole = mayRunAll ? await this.#startAsOneCommand() : undefined;
      if (whole === undefined) throw error;
      return whole;
    });

    await requireEmpty(cluster, this.#adapterOptions);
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
  async provide(config: Config, nodes: number, wanted?: number): Promise<RunningCluster> {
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

  async #discard(cluster: RunningCluster): Promise<void> {
    await discardCluster(cluster, 'clean').catch((error: unknown) => {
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
  async #startAsOneCommand(): Promise<RunningCluster | undefined> {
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
  ): Promise<RunningCluster> {
    await this.stop();
    const { options, addresses } = this.#launch;
    const surroundings = surroundingsOfNext(this.#adapterOptions);
    const isProvenEmpty = this.#isProvenEmpty;
    const request = { ...surroundings, options, size, controllers, config, addresses, isProvenEmpty };
    try {
      this.#cluster = await launchCluster(request, (planned) => {
        if (this.#isClosed) throw new SubjectUnavailable('The run has ended.');
        this.#starting = planned;
      });
    } finally {
      this.#starting = undefined;
    }
    return this.#cluster;
  }
}
