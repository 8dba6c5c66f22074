/**
 * Matches the brokers in Metadata with the members of a launched cluster, and checks that a member keeps its
 * broker id and its cluster id across restarts.
 */
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { Refused, Unsupported } from '../common/subject.ts';
import { type Routing, targetOf } from '../tcp/address-mapping.ts';
import { hostAndPort, isLoopback } from '../tcp/tcp-address.ts';
import type { BackingMembers } from './backing-members.ts';
import type { ClusterMember } from './cluster-member.ts';
import { type PlanRequest, takeFreeId } from './cluster-plan.ts';

export class BrokerIdentities {
  readonly #members: readonly ClusterMember[];
  readonly #options: PlanRequest['options'];
  readonly #routing: Routing;
  /** The cluster id that each broker had when the cluster became ready. */
  readonly #clusterIds = new Map<ClusterMember, string | undefined>();

  constructor(members: readonly ClusterMember[], options: PlanRequest['options'], routing: Routing) {
    this.#members = members;
    this.#options = options;
    this.#routing = routing;
  }

  noteClusterId(member: ClusterMember, clusterId: string | undefined): void {
    this.#clusterIds.set(member, clusterId);
  }

  /** Finds the broker that is reached at the address of the member. Names of this machine count as one. */
  brokerOf({ plan, node }: ClusterMember, brokers: readonly NodeAddress[]): NodeAddress | undefined {
    const listen = node.announced() ?? plan.listen;
    const ports = [listen.port, plan.advertisedPorts.client];
    const isSameHost = (host: string): boolean =>
      host === listen.host || (isLoopback(host) && isLoopback(listen.host));
    const found = brokers
      .map((broker) => ({ broker, ...targetOf(broker, this.#routing) }))
      .filter(({ host, port }) => isSameHost(host) && ports.includes(port));
    return (found.find(({ host }) => host === listen.host) ?? found[0])?.broker;
  }

  /**
   * Says how many brokers the Metadata of a new cluster names, if they are too few. Throws if they are
   * enough, but the address of a member is not among them. With `oneAddress` it only requires exactly one
   * broker.
   */
  whyIncomplete(brokers: readonly NodeAddress[]): string | undefined {
    const { length: size } = this.#members;
    if (this.#options.oneAddress)
      return brokers.length === 1 ? undefined : `names ${brokers.length} brokers despite topology.oneAddress`;

    const hint =
      brokers.length === 1 ? '. If clients see all nodes as one broker, set topology.oneAddress' : '';
    if (brokers.length < size) return `names ${brokers.length} of ${size} brokers${hint}`;

    const missing = this.#members.find(
      (member) => (size > 1 || member.plan.advertised) && this.brokerOf(member, brokers) === undefined,
    );
    if (missing === undefined) return undefined;
    const { nodeId, listen, advertised = listen } = missing.plan;
    throw new Refused(
      'START_REFUSED',
      `Node ${nodeId} should serve clients at ${hostAndPort(advertised)}, but Metadata names ` +
        `${brokers.map(hostAndPort).join(', ')}. Each node must advertise its KTCK_LISTEN to clients, ` +
        'or the address that is stated as "advertised" under topology.members.',
    );
  }

  /** Returns the error for a restarted node whose Metadata shows another cluster, or another broker id. */
  errorAfterRestart(
    member: ClusterMember,
    brokers: readonly NodeAddress[],
    clusterId: string | undefined,
  ): Error | undefined {
    const { address, isWiped } = member;
    const [formerId, ...differing] = new Set(this.#clusterIds.values());
    const hasOtherId = formerId && clusterId && differing.length === 0 && clusterId !== formerId;
    // A node that has its data and its peers only reports a wrong id. That must not end every case that
    // restarts a node.
    if (hasOtherId && this.#members.length > 1 && (isWiped || brokers.length === 1))
      return new Refused(
        'OTHER_CLUSTER_ID',
        `a node has another cluster id in Metadata after ${isWiped ? 'the loss of its disk' : 'its restart'}`,
      );

    const others = brokers.filter(({ id }) => id !== address.id);
    if (!this.brokerOf(member, others)) return undefined;
    if (isWiped)
      return new Unsupported(
        'wipe',
        'a node that has lost its disk returns with a new broker id; remove wipe from the subject file',
      );
    if (others.length < brokers.length) return undefined;
    return new Refused('OTHER_BROKER_ID', 'a node has another broker id in Metadata after its restart');
  }

  /**
   * Gives another id to a controller or to ZooKeeper if a broker has the same. Throws if requests or proxies
   * need the original id.
   */
  avoidIdsOf(brokers: readonly NodeAddress[], { nodes, zookeeper }: BackingMembers, hasLinks: boolean): void {
    const taken = new Set([...brokers, ...nodes.map(({ address }) => address)].map(({ id }) => id));
    for (const member of nodes.filter(({ address }) => brokers.some(({ id }) => id === address.id))) {
      const needsItsId = hasLinks || (this.#options.kraft && member !== zookeeper);
      if (needsItsId) {
        const why = `Metadata names a broker ${member.address.id}, but ktck has given this id to a controller or to ZooKeeper`;
        throw new Refused(
          'START_REFUSED',
          `${why}. Use KTCK_NODE_ID, or state the ids under topology.members.`,
        );
      }
      member.address = { ...member.address, id: takeFreeId(taken) };
    }
  }
}
