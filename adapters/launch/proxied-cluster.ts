/**
 * Runs a user's proxy together with the brokers behind it. Cases see only the nodes that the proxy
 * advertises, so this file passes each fault of such a node on to the right processes.
 *
 * Shape   a fault of such a node hits the broker at the same position behind the proxy. It also hits a
 *         process of the proxy as soon as it has hit all nodes of this process. A proxy that advertises
 *         another number of nodes is disturbed with all brokers at once.
 * Errors  those of the cluster behind the proxy; `START_REFUSED` and `SubjectUnavailable` for a proxy that
 *         does not start.
 */

import { pollInRealTime } from '../../conformance/driver/real-time-waits.ts';
import type { Login } from '../../conformance/driver/security/access.ts';
import type { NodeAddress, OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { thresholds } from '../../conformance/driver/thresholds.ts';
import { Refused, Unsupported } from '../common/subject.ts';
import { brokersIn, isListening, metadataAt } from '../tcp/discover.ts';
import { hostAndPort } from '../tcp/tcp-address.ts';
import type { ClusterMember } from './cluster-member.ts';
import { launchCluster } from './launch-cluster.ts';
import type { ProxyOptions } from './launch-options.ts';
import { exitOf } from './own-node.ts';
import { untilServing } from './readiness.ts';
import type { ClusterRequest, RunningCluster } from './running-cluster.ts';

export class ProxiedCluster {
  readonly proxy: RunningCluster;
  readonly #upstream: Subject;
  readonly #brokers: readonly NodeAddress[];
  /** The ids of brokers behind the proxy. */
  readonly #stopped = new Set<number>();
  /** The last start of each process of the proxy. Several nodes may wait for it. */
  readonly #starts = new Map<ClusterMember, Promise<void>>();
  /** For each process of the proxy and each id of a broker, the nodes whose stop has ended it. */
  readonly #stoppedWith = new Map<ClusterMember | number | string, number[]>();

  private constructor(proxy: RunningCluster, upstream: Subject, brokers: readonly NodeAddress[]) {
    this.proxy = proxy;
    this.#upstream = upstream;
    this.#brokers = brokers;
  }

  /** Starts the brokers, and then the proxy with their addresses in its environment. */
  static async start(
    upstream: Subject,
    request: ClusterRequest & { readonly options: ProxyOptions },
  ): Promise<ProxiedCluster> {
    const { nodes } = await callUpstream(upstream, 'cluster.start', { config: {} });
    const { launch } = request.options;
    const env = {
      ...launch.env,
      KTCK_UPSTREAM: nodes.map(hostAndPort).join(),
      KTCK_UPSTREAM_NODES: nodes.map((node) => `${node.id}@${hostAndPort(node)}`).join(),
    };
    const options = { ...request.options, launch: { ...launch, env } };
    return new ProxiedCluster(await launchCluster({ ...request, options }), upstream, nodes);
  }

  /** The brokers behind the proxy. */
  get hiddenBrokers(): readonly NodeAddress[] {
    return this.#brokers;
  }

  /** Whether the proxy advertises one node for each broker. */
  get isOneToOne(): boolean {
    return this.proxy.brokers.length === this.#brokers.length;
  }

  /**
   * Stops the brokers behind an advertised node, and the proxy's process unless it still serves other nodes.
   */
  async stop(node: number, how: 'clean' | 'kill'): Promise<{ bySignal: boolean }> {
    for (const id of this.#brokerIdsBehind(node)) this.#stopped.add(id);
    const isLast = !this.proxy.isOneCommand || this.#stopped.size === this.#brokers.length;
    for (const ended of [...this.#brokerIdsBehind(node), ...(isLast ? [this.proxy.member(node)] : [])])
      this.#stoppedWith.set(ended, [...new Set([...this.stoppedWith(ended), node])]);
    const [[stopped]] = await Promise.all([
      this.atBrokers('node.stop', { node, how }),
      isLast && this.proxy.stopNode(node, how),
    ]);
    return stopped!;
  }

  /** Returns the advertised nodes whose stop has ended this process of the proxy, or this broker. */
  stoppedWith(process: ClusterMember | number | string): number[] {
    return this.#stoppedWith.get(process) ?? [];
  }

  /**
   * Starts the brokers behind an advertised node and, if it is stopped, the proxy's process. It then waits
   * until Metadata lists the node.
   */
  async start(node: number): Promise<NodeAddress> {
    await this.atBrokers('node.start', { node });
    for (const id of this.#brokerIdsBehind(node)) this.#stopped.delete(id);
    const member = this.proxy.member(node);
    if (member.state === 'stopped') this.#starts.set(member, startAgain(member));
    await this.#starts.get(member);
    const address = this.proxy.brokers.find(({ id }) => id === node)!;
    await rediscover(address, this.proxy.request.login);
    return address;
  }

  /** Pauses the brokers behind an advertised node, and the proxy's process if it serves only this node. */
  async pause(node: number): Promise<void> {
    await this.atBrokers('node.pause', { node });
    if (!this.proxy.isOneCommand) await this.proxy.member(node).pause();
  }

  async resume(node: number): Promise<void> {
    await this.atBrokers('node.resume', { node });
    await this.proxy.member(node).resume();
  }

  /**
   * Reports whether the proxy's process and all brokers behind the node run, or else how one of them ended.
   */
  async alive(node: number): Promise<Operations['node.alive']['ok']> {
    const exit = await exitOf(this.proxy.member(node).node);
    if (exit !== undefined) return { alive: false, exit };
    const ended = (await this.atBrokers('node.alive', { node })).find(({ alive }) => !alive);
    return ended ? { alive: false, exit: `${ended.exit ?? 'ended'} behind the proxy` } : { alive: true };
  }

  /** Performs the operation on the brokers behind an advertised node. */
  async atBrokers<Name extends OperationName & `node.${string}`>(
    operation: Name,
    args: Operations[Name]['args'],
  ): Promise<Operations[Name]['ok'][]> {
    return await Promise.all(
      this.#brokerIdsBehind(args.node).map(
        async (node) => await callUpstream(this.#upstream, operation, { ...args, node }),
      ),
    );
  }

  /**
   * Returns the id of the broker at the position of an advertised node, or all ids if the proxy advertises
   * another number of nodes. Throws for an unknown node.
   */
  #brokerIdsBehind(node: number): number[] {
    const position = this.proxy.brokers.findIndex(({ id }) => id === node);
    if (position < 0) throw new Refused('NO_SUCH_NODE', `there is no node ${node}`);
    return this.#brokers.filter((_, at) => !this.isOneToOne || at === position).map(({ id }) => id);
  }
}

/**
 * Starts a process of the proxy, and waits until it accepts connections. It need not answer while brokers are
 * down.
 */
async function startAgain(member: ClusterMember): Promise<void> {
  await member.start();
  const { node, plan, readyMs } = member;
  const error = await untilServing({ node, listen: plan.listen, timeoutMs: readyMs }, isListening);
  if (error !== undefined) throw new SubjectUnavailable(error);
  member.state = 'running';
}

/**
 * Polls the node's Metadata until it lists the node, a request fails, or the time is over. A client uses a
 * broker only after Metadata has listed it, and a proxy may learn its route from that response. Until then it
 * may close connections to this node. The case decides whether a proxy that does not answer has failed.
 */
async function rediscover(address: NodeAddress, login: Login): Promise<void> {
  await pollInRealTime(
    async () =>
      await metadataAt({ ...address, ...login }, thresholds.stallMs).then(brokersIn, () => undefined),
    (listed) => listed === undefined || listed.some(({ id }) => id === address.id),
    { timeoutMs: thresholds.metadataMs },
  );
}

/** Performs an operation on the cluster behind the proxy, and returns its result or throws its error. */
async function callUpstream<Name extends OperationName>(
  upstream: Subject,
  operation: Name,
  args: Operations[Name]['args'],
): Promise<Operations[Name]['ok']> {
  const answer = await upstream.call(operation, args);
  if ('ok' in answer) return answer.ok;
  if ('unsupported' in answer) throw new Unsupported(answer.unsupported.feature, answer.unsupported.reason);
  const { code, message, definite } = answer.error;
  throw new Refused(code, `behind the proxy: ${message}`, definite);
}
