/**
 * Presents a user's Kafka proxy as a subject, for a subject file with `upstream`. Its `launch` command starts
 * the proxy, and ktck starts the brokers behind it.
 *
 * Errors  `SubjectUnavailable` when the first start fails; later failures are results of the cases.
 */
import { basename } from 'node:path';
import {
  type AdapterOptions,
  type NodeOutput,
  type Subject,
  SubjectUnavailable,
} from '../../conformance/driver/subject/subject.ts';
import { withCheckedFaults } from '../common/checked-faults.ts';
import { ignoresLetterCase } from '../common/letter-case.ts';
import { StatedAccess } from '../common/stated-security.ts';
import { type Handlers, Refused, subjectOf, Unsupported } from '../common/subject.ts';
import { operationsOn } from '../tcp/tcp-adapter.ts';
import { capabilitiesOf, emptyResultAfter, requireConfig } from './cluster-handlers.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type Launch, surroundingsOfNext } from './cluster-provider.ts';
import { discardCluster, requireEmpty } from './launch-cluster.ts';
import { type Control, type ProxyOptions, statedAddresses } from './launch-options.ts';
import { exitReportsOf, requireSignals } from './launched-subject.ts';
import { ProxiedCluster } from './proxied-cluster.ts';
import { openUpstream, upstreamBrokers, upstreamWaits } from './upstream.ts';

type ProxyLaunch = Launch & { readonly options: ProxyOptions };

/** Starts the first cluster, which shows how many nodes the proxy advertises, and returns its subject. */
export async function openProxy(launch: ProxyLaunch, adapterOptions: AdapterOptions): Promise<Subject> {
  requireSignals();
  const clusters = await ProxyProvider.open(launch, adapterOptions);
  const first = await clusters.startFirst().catch(async (error: unknown) => {
    await clusters.upstream.stop();
    throw error instanceof Refused ? new SubjectUnavailable(error.message) : error;
  });
  if (!first.isOneToOne)
    adapterOptions.progress(
      `Cases about failover need a proxy that advertises ${upstreamBrokers} nodes, and this one has ${first.proxy.brokers.length}. ` +
        `If each process is one node, set topology.nodes: [${upstreamBrokers}].`,
    );
  return subjectOn(clusters, first);
}

/**
 * Builds the subject whose operations act on the current one of `clusters`. `first` is the first cluster of
 * the run, which has shown the topology.
 */
function subjectOn(clusters: ProxyProvider, first: ProxiedCluster): Subject {
  const { launch, adapterOptions, upstream } = clusters;
  const { name, address, options, addresses } = launch;
  const access = new StatedAccess(adapterOptions.access);
  const sockets = operationsOn(
    () => clusters.current.proxy,
    access,
    (node) => {
      const { plan, state } = clusters.current.proxy.member(node);
      return { namedPorts: plan.ports, isPaused: state === 'paused', attempts: 1 };
    },
  );
  const stop = async (): Promise<void> => {
    sockets.closeAll();
    await clusters.stop();
  };

  const isIndependent = addresses.length + statedAddresses(options).length === 0;
  const subject = subjectOf({
    name,
    version: 'unknown',
    address,
    knownAs: upstream.address,
    capabilities: [...capabilitiesOf(options, !first.isOneToOne), ...access.capabilities],
    clock: 'real',
    hasCaseInsensitiveFiles: ignoresLetterCase(adapterOptions.workDirectory),
    waits: upstreamWaits,
    keepsTopics: true,
    refusesRestart: !options.control.includes('restart'),
    stopsAllNodes: !first.isOneToOne,
    linksCarryMetadata: false,
    mostBrokers: first.proxy.brokers.length,
    handlers: {
      ...sockets.handlers,
      ...access.handlers,
      ...faultHandlers(options, () => clusters.current),
      'cluster.start': async ({ config }) => {
        requireConfig(options, config);
        sockets.closeAll();
        return { nodes: [...(await clusters.provide()).proxy.brokers] };
      },
      'cluster.stop': async () => await emptyResultAfter(stop()),
    },
    diagnostics: () => clusters.processes.map(({ node }) => node.takeOutput()).join(''),
    outputs: (sinceMs) => clusters.outputs(sinceMs),
    exits: exitReportsOf(() => clusters.running?.proxy),
    describeNodes: () => clusters.processes.map(({ description }) => description),
    stop: async () => await stop().finally(upstream.stop),
    hiddenBrokers: () => clusters.current.hiddenBrokers,
    openUpstream: async () => await openUpstream(options.upstream, adapterOptions),
    ...(isIndependent && {
      openAnother: async () => subjectOn(await ProxyProvider.open(launch, adapterOptions), first),
    }),
  });

  // A proxy that keeps running may answer for a stopped broker.
  return first.proxy.isOneCommand ? subject : withCheckedFaults(subject, adapterOptions.timeoutScale);
}

/** Creates the handlers that check, stop, start, pause and wipe the nodes that the proxy advertises. */
function faultHandlers(options: ProxyOptions, current: () => ProxiedCluster): Handlers {
  const clusterAllowing = (control: Control): ProxiedCluster => {
    if (options.control.includes(control)) return current();
    throw new Unsupported(control, `the subject file does not list "${control}" under "control"`);
  };
  return {
    'node.alive': async ({ node }) => await current().alive(node),
    'node.stop': async ({ node, how }) =>
      await clusterAllowing(how === 'kill' ? 'kill' : 'restart').stop(node, how),
    'node.start': async ({ node, config }) => {
      requireConfig(options, config);
      return { node: await current().start(node) };
    },
    'node.pause': async ({ node }) => await emptyResultAfter(clusterAllowing('pause').pause(node)),
    'node.resume': async ({ node }) => await emptyResultAfter(clusterAllowing('pause').resume(node)),
    'node.wipe': async ({ node }) => (await clusterAllowing('wipe').atBrokers('node.wipe', { node }))[0]!,
  };
}

/** Has one proxy with its brokers at a time, and starts new ones for each test that asks for a cluster. */
class ProxyProvider {
  readonly launch: ProxyLaunch;
  readonly adapterOptions: AdapterOptions;
  readonly upstream: Subject;
  #cluster: ProxiedCluster | undefined;
  /** The cluster of `startFirst` serves the first cases. */
  #isUnused = false;

  private constructor(launch: ProxyLaunch, adapterOptions: AdapterOptions, upstream: Subject) {
    this.launch = launch;
    this.adapterOptions = adapterOptions;
    this.upstream = upstream;
  }

  static async open(launch: ProxyLaunch, adapterOptions: AdapterOptions): Promise<ProxyProvider> {
    return new ProxyProvider(
      launch,
      adapterOptions,
      await openUpstream(launch.options.upstream, adapterOptions),
    );
  }

  get running(): ProxiedCluster | undefined {
    return this.#cluster;
  }

  get current(): ProxiedCluster {
    if (!this.#cluster) throw new Refused('NO_CLUSTER', 'no cluster is running');
    return this.#cluster;
  }

  /** The processes of the proxy and of its services. */
  get processes(): ClusterMember[] {
    const proxy = this.#cluster?.proxy;
    return proxy ? [...proxy.members, ...proxy.backing.all] : [];
  }

  async startFirst(): Promise<ProxiedCluster> {
    const cluster = await this.provide();
    // A proxy may ignore the brokers that it is given, and lead to those of the user.
    await requireEmpty(cluster.proxy, this.adapterOptions);
    this.#isUnused = true;
    return cluster;
  }

  /**
   * Returns the first cluster if it is still unused, and otherwise replaces the current one with a new one.
   */
  async provide(): Promise<ProxiedCluster> {
    if (!this.#isUnused) await this.stop();
    this.#isUnused = false;
    this.#cluster ??= await ProxiedCluster.start(this.upstream, {
      ...surroundingsOfNext(this.adapterOptions),
      options: this.launch.options,
      addresses: this.launch.addresses,
      size: this.launch.options.sizes?.[0] ?? 1,
      controllers: 0,
      config: {},
    });
    return this.#cluster;
  }

  async stop(): Promise<void> {
    const cluster = this.#cluster;
    this.#cluster = undefined;
    await Promise.all([
      cluster && discardCluster(cluster.proxy, 'kill'),
      this.upstream.call('cluster.stop', {}),
    ]);
  }

  /** Returns the lines that the proxy, its services and the brokers have printed since the given time. */
  outputs(sinceMs: number): NodeOutput[] {
    const cluster = this.#cluster;
    if (!cluster) return [];
    const own = this.processes.map((member) => {
      const { roles, dataDir, nodeId } = member.plan;
      return {
        node: roles.includes('service') ? basename(dataDir) : `proxy-${nodeId}`,
        lines: member.node.log.linesSince(sinceMs),
        stoppedWith: cluster.stoppedWith(member),
      };
    });
    const behind = (this.upstream.outputs?.(sinceMs) ?? []).map(({ node, lines }) => ({
      node: `upstream-${node}`,
      lines,
      stoppedWith: cluster.stoppedWith(node),
    }));
    return [...own, ...behind];
  }
}
