/**
 * A cluster that `launch-cluster.ts` has started, with the operations that tests perform on it: it stops and
 * restarts nodes, and heals the cluster so that the next test can use it.
 *
 * Shape   each member is one broker. Only a cluster with one member may have more brokers, all of which that
 *         member runs. Services, ZooKeeper and controllers are in backing-members.ts.
 * Units   times are real milliseconds.
 * Errors  `START_REFUSED` for a node that ends before it answers, `SubjectUnavailable` for one that is not
 *         ready in time.
 */
import type { Login } from '../../conformance/driver/security/access.ts';
import type { NodeAddress, Operations, PowerLoss } from '../../conformance/driver/subject/operations.ts';
import { type NodeExit, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Links } from '../common/links.ts';
import { Refused } from '../common/subject.ts';
import { type Routing, routed } from '../tcp/address-mapping.ts';
import { reachAll } from '../tcp/discover.ts';
import { BackingMembers } from './backing-members.ts';
import { BrokerIdentities } from './broker-identities.ts';
import { ClusterMember, type Surroundings } from './cluster-member.ts';
import type { ClusterPlan, PlanRequest } from './cluster-plan.ts';
import { CommandedNode } from './commanded-node.ts';
import { ExitDetection } from './exit-detection.ts';
import type { ActiveFault } from './faults/active-fault.ts';
import type { Config } from './launch-options.ts';
import { type AwaitedNode, becomesHealthy, untilReady } from './readiness.ts';

/** Says which cluster to launch, where its files go, and how ktck connects to it. */
export interface ClusterRequest extends PlanRequest, Surroundings, Routing {
  readonly config: Config;
  readonly login: Login;
  /** An earlier cluster of the run has passed `requireEmpty`, so all data is that of the tests. */
  readonly isProvenEmpty?: boolean;
}

export class RunningCluster {
  readonly request: ClusterRequest;
  readonly members: readonly ClusterMember[];
  readonly backing: BackingMembers;
  /** The mappings of the run, followed by those from the advertised addresses of members to their ports. */
  readonly routing: Routing;
  readonly links: Links | undefined;
  readonly serviceLinks: ClusterPlan['serviceLinks'];
  readonly activeFaults = new Map<string, ActiveFault>();
  /** The kinds of file events at which a node was frozen. */
  readonly struckFileKinds = new Set<string>();
  /** The exits of brokers and controllers that the runner has not caused, until the runner takes them. */
  readonly exits: NodeExit[] = [];
  /** With `oneAddress`, the broker that Metadata names. `brokers` then has the nodes behind it. */
  shownBroker: NodeAddress | undefined;
  readonly identities: BrokerIdentities;
  readonly #exitDetection: ExitDetection;
  #brokers: readonly NodeAddress[] = [];
  /** How long the nodes took until they were ready. */
  startMs = 0;
  /** The nodes whose `startNode` has not returned. Only that call reports their failure. */
  readonly #awaited = new Map<ClusterMember, Promise<void>>();
  readonly #stopping = new Map<ClusterMember, Promise<{ bySignal: boolean }>>();
  /**
   * Whether a case has changed what no healing restores: the configuration of a node, its unsynced data, or
   * the metadata through a fake node.
   */
  isSpent = false;
  #mayWipe = false;

  constructor(request: ClusterRequest, plan: ClusterPlan, links: Links | undefined) {
    this.request = request;
    this.links = links;
    this.serviceLinks = plan.serviceLinks;
    this.members = plan.nodes
      .slice(0, request.size)
      .map((own) => new ClusterMember(own, request.options, request));
    this.backing = new BackingMembers(plan, request);
    for (const member of this.nodes) member.onExit = (exit) => this.exits.push(exit);

    const { allowRemote, connectTo = [] } = request;
    const ofMembers = plan.nodes.flatMap(({ advertised, listen }) =>
      advertised ? [{ from: advertised, to: listen }] : [],
    );
    this.routing = { allowRemote, connectTo: [...connectTo, ...ofMembers] };
    this.identities = new BrokerIdentities(this.members, request.options, this.routing);
    this.#exitDetection = new ExitDetection(this.members, request.login, this.routing);
  }

  get brokers(): readonly NodeAddress[] {
    return this.#brokers;
  }

  /** Whether all data in the cluster is known to be that of the tests. */
  get mayWipe(): boolean {
    return this.#mayWipe;
  }

  /** The brokers and controllers. */
  get nodes(): ClusterMember[] {
    return [...this.members, ...this.backing.controllers];
  }

  /** Whether one member runs several brokers, so that none can be stopped alone. */
  get isOneCommand(): boolean {
    return this.#brokers.length > this.members.length;
  }

  /**
   * Finds the broker, controller or ZooKeeper with this id, or throws. If one command runs all brokers, its
   * member stands for each of them.
   */
  member(id: number): ClusterMember {
    const nodes = [...this.members, ...this.backing.nodes];
    const found = nodes.find(({ address }) => address.id === id) ?? (this.isOneCommand && this.members[0]);
    if (!found) throw new Refused('NO_SUCH_NODE', `there is no node ${id}`);
    return found;
  }

  /** Returns how the node has ended, with the line of its output that says why; `undefined` while it runs. */
  async exitOf(id: number): Promise<string | undefined> {
    return await this.#exitDetection.exitOf(this.member(id));
  }

  /** Adds to `exits` each node that has ended. Unless the run is in a hurry, it waits for late reports. */
  async settleExits(): Promise<void> {
    const settle = (member: ClusterMember): Promise<void> =>
      this.request.hurry?.aborted ? member.noteExit() : this.#exitDetection.settle(member);
    await Promise.all(this.nodes.map(settle));
  }

  async stopNode(id: number, how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    const member = this.member(id);
    const settleAndStop = async (): Promise<{ bySignal: boolean }> => {
      // The kill of a process must meet its moment.
      if (how === 'clean' || member.node instanceof CommandedNode) await this.#exitDetection.settle(member);
      return await member.stop(how);
    };

    // Brokers that one command runs share its stop. A second stop would find that the command has ended.
    const stop = this.#stopping.get(member) ?? settleAndStop().finally(() => this.#stopping.delete(member));
    if (this.isOneCommand) this.#stopping.set(member, stop);
    return await stop;
  }

  /** Kills the node and removes its unsynced data. The cluster is not reused afterwards. */
  async cutPower(id: number, how: PowerLoss): Promise<Operations['node.stop']['ok']> {
    this.isSpent = true;
    return await this.member(id).cutPower(how);
  }

  /**
   * Starts a node again and waits until it is ready. Without a majority of the nodes it may not get ready:
   * then it is given the time of two starts, and is awaited together with the next node. Any `config` keeps
   * the cluster from being reused.
   */
  async startNode(id: number, config: Config = {}): Promise<NodeAddress> {
    const member = this.member(id);
    // Brokers that one command runs share its start. A second start would kill the first.
    const start =
      this.#awaited.get(member) ??
      this.#startMember(member, config).finally(() => this.#awaited.delete(member));
    this.#awaited.set(member, start);
    await start.catch(async (error: unknown) => {
      await member.noteExit();
      throw error;
    });
    if (member.state === 'running') await member.syncFormat();
    return this.#brokers.find((broker) => broker.id === id) ?? member.address;
  }

  /**
   * Starts one member, and waits for it. A broker that exits after ZooKeeper has refused its registration
   * is started once more, as a supervisor would do.
   */
  async #startMember(member: ClusterMember, config: Config): Promise<void> {
    this.isSpent ||= Object.keys(config).length > 0;
    if (this.members.includes(member)) await this.backing.restartBroker(member, config, this.links);
    else await this.backing.start(member, config);

    try {
      await this.#untilStarted(member);
    } catch (error) {
      const hasExited = error instanceof Refused && error.code === 'START_REFUSED' && !member.node.isRunning;
      if (!hasExited || !member.registration?.isRefused) throw error;
      await member.start();
      await this.#untilStarted(member);
    } finally {
      member.registration = undefined;
    }
  }

  /**
   * If the cluster can serve, waits for this broker and for those that earlier calls left starting, and
   * throws if one is not ready in time.
   */
  async #untilStarted(member: ClusterMember): Promise<void> {
    const isBroker = this.members.includes(member);
    const isBack =
      isBroker && (await this.#untilBack(member, Math.min(2 * this.startMs, member.readyMs))) === undefined;
    if (isBack || this.backing.keepsMetadata(this.members)) {
      const isLeftStarting = (other: ClusterMember): boolean =>
        other.node.isRunning && !this.#awaited.has(other);
      const starting = this.members.filter(
        (each) => each.state === 'starting' && (each === member || isLeftStarting(each)),
      );
      const reasons = await Promise.all(
        starting.map(async (each) => await this.#untilBack(each, each.readyMs)),
      );
      const reason = reasons.find((each) => each !== undefined);
      if (reason !== undefined) throw new SubjectUnavailable(reason);
    }
  }

  /**
   * Ends what a case has left behind: cuts, pauses and stopped nodes. Returns whether all partitions are then
   * in sync, before a new cluster would have started twice. It returns false without healing if the cluster
   * is spent, a fault of `faults/` is active, or a node has ended by itself.
   */
  async heal(): Promise<boolean> {
    const { members } = this;
    if (this.isSpent || this.activeFaults.size > 0) return false;
    for (const { state, node } of [...members, ...this.backing.all])
      if (state !== 'stopped' && (await node.end().catch(String)) !== undefined) return false;

    this.links?.open();
    if (!(await this.backing.heal())) return false;
    const healed = members.map(async (member) => {
      await member.resume();
      await member.isolate(false);
      if (member.state === 'stopped') await this.backing.restartBroker(member, {});
      return member.state === 'running' || (await this.#untilBack(member, 2 * this.startMs)) === undefined;
    });

    const outcomes = await Promise.allSettled(healed);
    const areBack = outcomes.every((outcome) => outcome.status === 'fulfilled' && outcome.value);
    const endpoints = this.#brokers.map((broker) => routed(broker, this.routing));
    return areBack && (await becomesHealthy(endpoints, this.request.login, 2 * this.startMs));
  }

  /** Permits the wipe commands of the nodes, which must not run while the data may be the user's. */
  async permitWipes(): Promise<void> {
    this.#mayWipe = true;
    for (const { node } of this.nodes) if (node instanceof CommandedNode) await node.permitWipe();
  }

  /** Checks that the brokers in Metadata can be reached, and gives the members their ids and addresses. */
  async recordBrokers(brokers: readonly NodeAddress[]): Promise<void> {
    const { members } = this;
    await reachAll(brokers, { ...members[0]!.plan.listen, ...this.request.login }, this.routing);
    if (this.request.options.oneAddress) {
      this.shownBroker = brokers[0];
      this.#brokers = members.map(({ address }) => address);
      return;
    }

    for (const member of members) member.address = this.identities.brokerOf(member, brokers) ?? brokers[0]!;
    this.identities.avoidIdsOf(brokers, this.backing, this.links !== undefined);
    this.#brokers =
      members.length === 1 ? brokers : members.map(({ address }) => address).sort((a, b) => a.id - b.id);
  }

  /**
   * Polls the Metadata of a member until it lacks nothing. Returns its brokers, or after a timeout the
   * reason.
   */
  async pollMetadata(
    { node, plan: { listen, advertised } }: ClusterMember,
    wait: Pick<AwaitedNode, 'timeoutMs' | 'lack' | 'signal'>,
  ): Promise<NodeAddress[] | string> {
    return await untilReady({ ...wait, node, listen, advertised, login: this.request.login });
  }

  /**
   * Waits until the Metadata of a restarted node lists it, and marks it as running. After a timeout it
   * returns the reason. Throws if the node ends, or comes back as another broker or in another cluster.
   */
  async #untilBack(member: ClusterMember, timeoutMs: number): Promise<string | undefined> {
    const { address } = member;
    const isAlone = this.isOneCommand || this.members.length + this.backing.nodes.length === 1;
    const lack: AwaitedNode['lack'] = (brokers, clusterId) => {
      if (this.shownBroker) return this.identities.whyIncomplete(brokers);
      if (isAlone) return brokers.length < this.#brokers.length ? 'lacks some of its brokers' : undefined;

      const error = this.identities.errorAfterRestart(member, brokers, clusterId);
      this.isSpent ||= error !== undefined;
      if (error) throw error;
      return brokers.some(({ id }) => id === address.id) ? undefined : `lacks broker ${address.id}`;
    };

    const brokers = await this.pollMetadata(member, { timeoutMs, lack });
    if (typeof brokers === 'string') return brokers;

    // A broker that chooses its port may have chosen another one.
    if (isAlone) await this.recordBrokers(brokers);
    member.state = 'running';
    member.isWiped = false;
    return undefined;
  }
}
