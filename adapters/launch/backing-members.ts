/**
 * Starts and stops the processes that a cluster has beside its brokers: services such as an object store,
 * ZooKeeper, and the nodes that are only controllers.
 *
 * Shape   cases address ZooKeeper and the controllers by their ids. With ZooKeeper the controllers are those
 *         of a migration, and the case starts them.
 * Errors  `START_REFUSED` for one that ends before it answers, `SubjectUnavailable` for one that is not ready
 *         in time.
 */
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Links } from '../common/links.ts';
import { isListening } from '../tcp/discover.ts';
import type { TcpAddress } from '../tcp/tcp-address.ts';
import { ClusterMember, type Surroundings } from './cluster-member.ts';
import type { ClusterPlan, PlanRequest } from './cluster-plan.ts';
import { CommandedNode } from './commanded-node.ts';
import type { Config } from './launch-options.ts';
import { untilServing } from './readiness.ts';
import { RegistrationWatch } from './registration-watch.ts';
import { opensSessions, sessionOfBroker, storeClusterId, untilReleased } from './zookeeper-server.ts';

type Request = PlanRequest & Surroundings;

/** Whether the member runs, and is neither paused nor isolated. */
const isActive = ({ node, state, isIsolated }: ClusterMember): boolean =>
  node.isRunning && !isIsolated && state !== 'paused';

const hasActiveMajority = (members: readonly ClusterMember[]): boolean =>
  2 * members.filter(isActive).length > members.length;

export class BackingMembers {
  readonly controllers: readonly ClusterMember[];
  readonly zookeeper: ClusterMember | undefined;
  /** The services of the subject file, by name. */
  readonly services = new Map<string, ClusterMember>();
  /** The services in the order of their starts. ZooKeeper is the last. */
  readonly #services: readonly ClusterMember[];
  readonly #request: Request;

  constructor({ nodes, zookeeper, services }: ClusterPlan, request: Request) {
    const { options, size } = request;
    this.#request = request;
    this.controllers = nodes.slice(size).map((plan) => new ClusterMember(plan, options, request));
    this.zookeeper = zookeeper && new ClusterMember(zookeeper, options.zookeeper!, request);

    for (const [name, plan] of Object.entries(services))
      this.services.set(name, new ClusterMember(plan, options.services![name]!, request));
    const stated = [...this.services.values()];
    this.#services = this.zookeeper ? [...stated, this.zookeeper] : stated;
  }

  /** The services, ZooKeeper and the controllers. */
  get all(): ClusterMember[] {
    return [...this.#services, ...this.controllers];
  }

  /** ZooKeeper and the controllers, which have node ids. Other services have none. */
  get nodes(): ClusterMember[] {
    return this.all.filter(({ plan }) => !plan.roles.includes('service'));
  }

  /** The controllers that start together with the brokers. */
  get initialControllers(): readonly ClusterMember[] {
    return this.zookeeper ? [] : this.controllers;
  }

  /**
   * Starts the services and ZooKeeper in order. For a migration it then stores the cluster id in ZooKeeper.
   */
  async startServices(): Promise<void> {
    for (const service of this.#services) await this.start(service);
    const { zookeeper, controllers } = this;
    if (zookeeper && controllers.length > 0)
      await storeClusterId(zookeeper.address, zookeeper.plan.clusterId);
  }

  /** Stops all services in reverse order, even if one fails to stop, and then throws the first failure. */
  async stopServices(): Promise<void> {
    const errors: unknown[] = [];
    for (const service of this.#services.toReversed())
      await service.stop('clean').catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
  }

  /** Starts the member and waits until it is ready. */
  async start(member: ClusterMember, config: Config = {}): Promise<void> {
    await member.start(config);
    await this.untilReady(member);
  }

  /** Waits until the member serves, and marks it as running. Throws if it ends or is not ready in time. */
  async untilReady(member: ClusterMember, signal?: AbortSignal): Promise<void> {
    const { node, plan, readyMs: timeoutMs } = member;
    const serves = this.#readinessCheckOf(member);
    const error = serves && (await untilServing({ node, listen: plan.listen, timeoutMs, signal }, serves));
    if (error !== undefined) throw new SubjectUnavailable(error);
    member.state = 'running';
  }

  /**
   * Starts a broker again. In ZooKeeper mode the session of its last process may still own its id. With
   * `links`, which show whether ZooKeeper refuses the id, the broker starts during that session. Otherwise it
   * starts afterwards, and so does a node of `commands`, whose exit may go unnoticed. The call returns when
   * the session has lost the id.
   */
  async restartBroker(broker: ClusterMember, config: Config, links?: Links): Promise<void> {
    const { zookeeper } = this;
    const { mayHaveSession, address, readyMs, node } = broker;
    const server = mayHaveSession && zookeeper?.state === 'running' ? zookeeper.address : undefined;
    const session = server && (await sessionOfBroker(server, address.id));
    const isEarly = session !== undefined && links !== undefined && !(node instanceof CommandedNode);

    if (isEarly) {
      const registration = new RegistrationWatch(address.id);
      links.tap(broker.plan.nodeId, zookeeper!.plan.nodeId, registration.newTap);
      await broker.start(config, registration);
    }
    if (server && session) await untilReleased(server, address.id, session, readyMs);
    if (!isEarly) await broker.start(config);
  }

  /** Whether the node is ZooKeeper and opens sessions. */
  async isServingZooKeeper(id: number): Promise<boolean> {
    return id === this.zookeeper?.address.id && (await opensSessions(this.zookeeper.address));
  }

  /** Whether enough nodes run for a broker to join the cluster. */
  keepsMetadata(brokers: readonly ClusterMember[]): boolean {
    const { zookeeper, controllers } = this;
    if (zookeeper) return isActive(zookeeper) || hasActiveMajority(controllers);
    if (controllers.length > 0) return hasActiveMajority(controllers);
    return this.#request.options.externalMetadata === true || hasActiveMajority(brokers);
  }

  /** Ends pauses and isolations, and starts what was stopped. Returns whether all run again. */
  async heal(): Promise<boolean> {
    const healed = [...this.#services, ...this.initialControllers].map(async (member) => {
      await member.resume();
      await member.isolate(false);
      if (member.state === 'stopped') await this.start(member);
    });
    return (await Promise.allSettled(healed)).every(({ status }) => status === 'fulfilled');
  }

  /**
   * Returns the check that shows the member to be ready, or `undefined` if it is ready as soon as its start
   * command has returned.
   */
  #readinessCheckOf(member: ClusterMember): ((address: TcpAddress) => Promise<boolean>) | undefined {
    if (member === this.zookeeper) return opensSessions;
    const mustListen = this.controllers.includes(member)
      ? this.#request.options.kraft
      : member.hasFixedAddress;
    return member.node instanceof CommandedNode && !mustListen ? undefined : isListening;
  }
}

/** Like `Promise.all`, but a failure is thrown only after all have ended. */
export async function allEnded(work: readonly Promise<void>[]): Promise<void> {
  await Promise.allSettled(work);
  await Promise.all(work);
}
