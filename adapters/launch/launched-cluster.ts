/**
 * One cluster that the runner has started, from its empty directories to their removal.
 *
 * Shape   each member is one broker. Only a cluster with one member may have more brokers, all of which that member runs.
 * Units   times are real milliseconds.
 * Errors  `START_REFUSED` for a node that ends before it answers, `SubjectUnavailable` for one that is not ready in time.
 */
import { rmSync } from 'node:fs';
import type { Login } from '../../conformance/driver/access.ts';
import { type NodeAddress, SubjectUnavailable } from '../../conformance/driver/operations.ts';
import { Links } from '../common/links.ts';
import { Refused } from '../common/subject.ts';
import { isListening, reachAll } from '../tcp/discover.ts';
import { hostAndPort, isLoopback, type TcpAddress } from '../tcp/tcp-address.ts';
import { ClusterMember } from './cluster-member.ts';
import { contractOf, type NodePlan, planCluster } from './cluster-plan.ts';
import { CommandedNode } from './commanded-node.ts';
import { type Config, type LaunchOptions, settingsOf } from './launch-options.ts';
import { NodeProcess } from './node-process.ts';
import { becomesHealthy, untilReady } from './readiness.ts';

const defaultReadyTimeoutMs = 30_000;
/** The time limit for a clean stop, after which the node is killed. */
const defaultStopTimeoutMs = 10_000;
/** When all nodes stop at once, each may wait in vain for another one to take over. */
const discardMs = 1_000;

export interface ClusterRequest {
  readonly options: LaunchOptions;
  readonly size: number;
  readonly config: Config;
  /** The addresses of the first nodes; the others get free ports. */
  readonly addresses: readonly TcpAddress[];
  readonly directory: string;
  readonly runId: string;
  readonly allowRemote: readonly string[];
  readonly login: Login;
  readonly timeoutScale: number;
}

export class LaunchedCluster {
  readonly request: ClusterRequest;
  readonly members: readonly ClusterMember[];
  readonly links: Links | undefined;
  #brokers: readonly NodeAddress[] = [];
  /** How long the nodes took until they were ready. */
  #startMs = 0;
  /** Whether a case has given a node another configuration. */
  #isReconfigured = false;

  private constructor(request: ClusterRequest, plans: readonly NodePlan[], links: Links | undefined) {
    const { options } = request;
    this.request = request;
    this.links = links;
    this.members = plans.map((plan) => {
      const node =
        'launch' in options
          ? new NodeProcess(options.launch)
          : new CommandedNode(options.commands, contractOf(plan, {}), this.#readyMs + this.#stopMs);
      return new ClusterMember(plan, node, options);
    });
  }

  /** Starts all nodes at once, and waits until each names all brokers. */
  static async start(request: ClusterRequest): Promise<LaunchedCluster> {
    const { options, size, addresses } = request;
    for (const address of addresses) await requireUnused(address);
    const links = size > 1 && options.control.includes('partition') ? new Links('any protocol') : undefined;
    const plans = await planCluster({ ...request, portNames: settingsOf(options).ports ?? [], links });
    const cluster = new LaunchedCluster(request, plans, links);
    try {
      await cluster.#startAll();
      return cluster;
    } catch (error) {
      await cluster.discard('kill').catch(() => undefined); // The failure of the start says more.
      throw error;
    }
  }

  get brokers(): readonly NodeAddress[] {
    return this.#brokers;
  }

  /** Whether one member runs several brokers, so that none can be stopped alone. */
  get isOneCommand(): boolean {
    return this.#brokers.length > this.members.length;
  }

  member(id: number): ClusterMember {
    const found = this.isOneCommand ? this.members[0] : this.members.find(({ address }) => address.id === id);
    if (!found) throw new Refused('NO_SUCH_NODE', `there is no node ${id}`);
    return found;
  }

  async stopNode(id: number, how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    return await this.member(id).stop(how, this.#stopMs);
  }

  /**
   * Starts a node again and waits until it is ready. Without a majority of the nodes it may not get ready: then it is given the time of two
   * starts, and is awaited together with the next node.
   */
  async startNode(id: number, config: Config = {}): Promise<NodeAddress> {
    const member = this.member(id);
    this.#isReconfigured ||= Object.keys(config).length > 0;
    await member.start(config);
    const late = await this.#untilBack(member, Math.min(2 * this.#startMs, this.#readyMs));
    if (late === undefined || this.#hasMajority()) {
      const starting = this.members.filter(({ state }) => state === 'starting');
      const faults = await Promise.all(
        starting.map(async (each) => await this.#untilBack(each, this.#readyMs)),
      );
      const fault = faults.find((each) => each !== undefined);
      if (fault !== undefined) throw new SubjectUnavailable(fault);
    }
    return this.#brokers.find((broker) => broker.id === id) ?? member.address;
  }

  /**
   * Ends what a case has left behind: cuts, pauses and stopped nodes. Returns whether all partitions are then in sync, before a new cluster
   * would have started twice.
   */
  async heal(): Promise<boolean> {
    const { members } = this;
    if (this.#isReconfigured) return false;
    for (const { state, node } of members)
      if (state !== 'stopped' && (await node.end()) !== undefined) return false;
    this.links?.open();
    const healed = members.map(async (member) => {
      await member.resume();
      await member.isolate(false);
      if (member.state === 'stopped') await member.start();
      return member.state === 'running' || (await this.#untilBack(member, 2 * this.#startMs)) === undefined;
    });
    const outcomes = await Promise.allSettled(healed);
    const areBack = outcomes.every((outcome) => outcome.status === 'fulfilled' && outcome.value);
    return areBack && (await becomesHealthy(this.#brokers, this.request.login, 2 * this.#startMs));
  }

  /** Ends all nodes and removes their data. */
  async discard(how: 'clean' | 'kill'): Promise<void> {
    try {
      await this.#endAll(how);
    } finally {
      this.links?.close();
      rmSync(this.request.directory, { recursive: true, force: true, maxRetries: 5 });
    }
  }

  get #readyMs(): number {
    const { options, timeoutScale } = this.request;
    return (settingsOf(options).readyTimeoutMs ?? defaultReadyTimeoutMs) * Math.max(1, timeoutScale);
  }

  get #stopMs(): number {
    const { options, timeoutScale } = this.request;
    return (settingsOf(options).stopTimeoutMs ?? defaultStopTimeoutMs) * Math.max(1, timeoutScale);
  }

  /** The nodes, if one command removes them all. */
  get #resettable(): CommandedNode[] {
    const { options } = this.request;
    const hasReset = 'commands' in options && options.commands.reset !== undefined;
    return hasReset ? this.members.map(({ node }) => node as CommandedNode) : [];
  }

  async #startAll(): Promise<void> {
    const beganMs = performance.now();
    await this.#resettable[0]?.reset();
    await allEnded(this.members.map(async (member) => await member.start(this.request.config)));
    const failed = new AbortController();
    const ready = this.members.map(async (member) => {
      const { node, plan } = member;
      const lack = (brokers: readonly NodeAddress[]): string | undefined => this.#lackIn(brokers);
      const awaited = {
        node,
        listen: plan.listen,
        login: this.request.login,
        timeoutMs: this.#readyMs,
        lack,
        signal: failed.signal,
      };
      const brokers = await untilReady(awaited);
      if (typeof brokers === 'string') throw new SubjectUnavailable(brokers);
      member.state = 'running';
      return brokers;
    });
    const [brokers] = await Promise.all(ready).finally(() => failed.abort());
    await this.#take(brokers!);
    this.#startMs = performance.now() - beganMs;
  }

  /** What the Metadata of a new cluster still lacks. */
  #lackIn(brokers: readonly NodeAddress[]): string | undefined {
    const { length: size } = this.members;
    if (brokers.length < size) return `names ${brokers.length} of ${size} brokers`;
    const missing = this.members.find((member) => size > 1 && brokerOf(member, brokers) === undefined);
    if (missing === undefined) return undefined;
    throw new Refused(
      'START_REFUSED',
      `Node ${missing.plan.nodeId} should serve clients at ${hostAndPort(missing.plan.listen)}, but Metadata names ` +
        `${brokers.map(hostAndPort).join(', ')}. Each node must advertise its KTCK_LISTEN to clients.`,
    );
  }

  /** Notes the brokers, as Metadata names them. */
  async #take(brokers: readonly NodeAddress[]): Promise<void> {
    const { members } = this;
    await reachAll(brokers, hostAndPort(members[0]!.plan.listen), this.request.allowRemote);
    for (const member of members) member.address = brokerOf(member, brokers) ?? brokers[0]!;
    this.#brokers =
      members.length === 1 ? brokers : members.map(({ address }) => address).sort((a, b) => a.id - b.id);
  }

  /** Waits until the node names itself; returns why it has not in this time. */
  async #untilBack(member: ClusterMember, timeoutMs: number): Promise<string | undefined> {
    const { node, plan, address } = member;
    const isAlone = this.members.length === 1;
    const lack = (brokers: readonly NodeAddress[]): string | undefined => {
      if (isAlone) return brokers.length < this.#brokers.length ? 'lacks some of its brokers' : undefined;
      return brokers.some(({ id }) => id === address.id) ? undefined : `lacks broker ${address.id}`;
    };
    const brokers = await untilReady({
      node,
      listen: plan.listen,
      login: this.request.login,
      timeoutMs,
      lack,
    });
    if (typeof brokers === 'string') return brokers;
    // A broker that chooses its port may have chosen another one.
    if (isAlone) await this.#take(brokers);
    member.state = 'running';
    return undefined;
  }

  #hasMajority(): boolean {
    const active = this.members.filter(
      ({ state, isIsolated }) => !isIsolated && (state === 'running' || state === 'starting'),
    );
    return 2 * active.length > this.members.length;
  }

  async #endAll(how: 'clean' | 'kill'): Promise<void> {
    const { members } = this;
    const graceMs = members.length === 1 ? this.#stopMs : discardMs;
    const resettable = this.#resettable;
    await allEnded(
      members.map(async (member) => {
        // A node that cannot be resumed or cannot rejoin must still end.
        await Promise.allSettled([member.resume(), member.isolate(false)]);
        if (resettable.length > 0) return;
        await member.stop(members.length > 1 && 'commands' in this.request.options ? 'kill' : how, graceMs);
        await member.wipe();
      }),
    );
    await resettable[0]?.reset();
    for (const node of resettable) node.forget();
  }
}

/** The broker at the address of the member. Names of this machine count as one. */
function brokerOf({ plan, node }: ClusterMember, brokers: readonly NodeAddress[]): NodeAddress | undefined {
  const listen = node.announced() ?? plan.listen;
  const ports = [listen.port, plan.advertisedPorts.client];
  const isSameHost = (host: string): boolean =>
    host === listen.host || (isLoopback(host) && isLoopback(listen.host));
  const found = brokers.filter(({ host, port }) => isSameHost(host) && ports.includes(port));
  return found.find(({ host }) => host === listen.host) ?? found[0];
}

/** The runner would take whatever listens there for the node that it starts. */
async function requireUnused(address: TcpAddress): Promise<void> {
  if (!(await isListening(address))) return;
  const where = hostAndPort(address);
  throw new Refused(
    'START_REFUSED',
    `Something already listens on ${where}, where ktck should start a node: stop it, or test it as it is with tcp:${where}.`,
  );
}

/** Like `Promise.all`, but a failure is thrown only after all have ended. */
async function allEnded(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
