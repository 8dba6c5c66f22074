/**
 * Injects faults that are smaller than the loss of a node: into single connections, into services, and into
 * operations on files. This file has the table of these faults, and the operations `fault.*` that use it. A
 * seed does not repeat each of them exactly, because a kill at a file operation races with the node.
 *
 * Errors  `Unsupported` for a fault that the subject file does not offer.
 */
import {
  type BoundaryFault,
  type BoundaryKind,
  boundaryFaults,
  type OfferedFault,
  zookeeperService,
} from '../../../conformance/driver/subject/boundary-faults.ts';
import type { Links, Stream } from '../../common/links.ts';
import { loseWriteResponses, lostWriteResponses } from '../../common/lost-writes.ts';
import { type Handlers, Unsupported } from '../../common/subject.ts';
import type { ClusterMember } from '../cluster-member.ts';
import type { Control, LaunchOptions } from '../launch-options.ts';
import type { RunningCluster } from '../running-cluster.ts';
import { nonEmptyFilesBelow } from '../unsynced-data.ts';
import type { ActiveFault } from './active-fault.ts';
import {
  holdServiceLink,
  holdStreams,
  loseRequests,
  loseResponses,
  refuseConnections,
  resetConnections,
  type ServiceLink,
  serviceEnd,
  silenceConnections,
  streamsFrom,
} from './connection-faults.ts';
import { freezeAtFileEvent } from './file-events.ts';
import { tearAppend } from './torn-append.ts';

interface Target extends BoundaryFault {
  readonly cluster: RunningCluster;
  readonly member: ClusterMember;
}

interface Mechanism {
  /**
   * The value under `control` that offers it. For a fault of a service itself, that is the service's list.
   */
  readonly offeredBy: Control;
  begin(target: Target): ActiveFault | Promise<ActiveFault>;
}

/** A held connection is one of so many that the node has used last. The others may be idle. */
const busyStreams = 3;

/** Returns the proxied streams on which the node sends to other nodes. */
const peerStreams = ({ cluster: { links }, member }: Target): Stream[] =>
  links ? streamsFrom(links, member.plan.nodeId) : [];

/** Returns the proxies before a service. Those before ZooKeeper belong to the links between the nodes. */
const linksOf = ({ links, serviceLinks }: RunningCluster, service: string): Links | undefined =>
  service === zookeeperService ? links : serviceLinks.get(service);

const serviceOf = ({ cluster: { backing }, service }: Target): ClusterMember =>
  service === zookeeperService ? backing.zookeeper! : backing.services.get(service!)!;

const atServiceLink = (begin: (link: ServiceLink, choice: number) => ActiveFault): Mechanism => ({
  offeredBy: 'partition',
  begin(target) {
    const { cluster, member, service, choice } = target;
    const id = service === zookeeperService ? serviceOf(target).plan.nodeId : serviceEnd;
    return begin({ links: linksOf(cluster, service!)!, node: member.plan.nodeId, service: id }, choice);
  },
});

const atPeers = (begin: (links: Links, node: number, choice: number) => ActiveFault): Mechanism => ({
  offeredBy: 'partition',
  begin: ({ cluster, member, choice }) => begin(cluster.links!, member.plan.nodeId, choice),
});

const mechanisms: Readonly<Partial<Record<BoundaryKind, Mechanism>>> = {
  'held-connection': {
    offeredBy: 'partition',
    begin(target) {
      const streams = peerStreams(target).slice(0, busyStreams);
      return holdStreams(streams.filter((_, at) => at === target.choice % streams.length));
    },
  },
  'held-direction': { offeredBy: 'partition', begin: (target) => holdStreams(peerStreams(target)) },
  'reset-connections': atPeers(resetConnections),
  'refused-connections': atPeers(refuseConnections),

  'lost-requests': atServiceLink(loseRequests),
  'lost-responses': atServiceLink(loseResponses),
  'lost-write-responses': atServiceLink(({ links, node, service }) =>
    loseWriteResponses(node, (broker, losesResponse) => links.loseResponses(broker, service, losesResponse)),
  ),
  'silent-connections': atServiceLink(silenceConnections),
  'held-bytes': atServiceLink(holdServiceLink),

  'service-pause': {
    offeredBy: 'pause',
    async begin(target) {
      const paused = serviceOf(target);
      await paused.pause();
      return { end: () => paused.resume().then(() => 'it is resumed') };
    },
  },
  'service-kill': {
    offeredBy: 'kill',
    async begin(target) {
      const killed = serviceOf(target);
      await killed.stop('kill');
      return { end: () => target.cluster.backing.start(killed).then(() => 'it is started') };
    },
  },

  'file-event': {
    offeredBy: 'kill',
    begin: ({ cluster, member }) => freezeAtFileEvent(member, cluster.struckFileKinds),
  },
  'torn-append': {
    offeredBy: 'powerLoss',
    begin({ cluster, member, node, choice }) {
      const tear = tearAppend(member, choice, () => {
        member.hasFailingWrites = true;
      });

      const end = async (): Promise<string | undefined> => {
        const effect = await tear.end();
        // A case that ends early has not killed the node.
        if (member.hasFailingWrites) await member.stop('kill').then(() => cluster.startNode(node));
        return effect;
      };
      return { ...tear, end };
    },
  },
};

/** Lists the faults that a subject file offers. */
export function offeredFaults(options: LaunchOptions): OfferedFault[] {
  const { control, services = {}, zookeeper } = options;
  const controls = new Map<string, readonly string[]>(
    Object.entries(services).map(([name, service]) => [name, service.control ?? []]),
  );
  // ktck kills and pauses only a ZooKeeper that is a process of its own.
  if (zookeeper) controls.set(zookeeperService, 'launch' in zookeeper ? ['pause', 'kill'] : []);
  const names = [...controls.keys()];

  return (Object.keys(mechanisms) as BoundaryKind[]).flatMap((kind): OfferedFault[] => {
    const { offeredBy } = mechanisms[kind]!;
    const { boundary } = boundaryFaults[kind];
    const atServices = names.map((service) => ({ kind, service }));

    if (boundary === 'service')
      return atServices.filter(({ service }) => controls.get(service)!.includes(offeredBy));
    if (!control.includes(offeredBy)) return [];
    if (kind === lostWriteResponses.kind) return zookeeper ? [lostWriteResponses] : [];
    if (boundary === 'service link') return atServices;
    return boundary === 'disk' && 'commands' in options ? [] : [{ kind }];
  });
}

/** Says why the nodes of this cluster do not have the boundary of a fault, if they do not. */
async function whyUnused(
  cluster: RunningCluster,
  { kind, service }: OfferedFault,
): Promise<string | undefined> {
  const { links, members } = cluster;
  const { boundary } = boundaryFaults[kind];
  if (boundary === 'peer' && !links?.isUsed) return 'no node has connected to another one through a proxy';
  if (boundary === 'service link' && !linksOf(cluster, service!)?.isUsed)
    return `no node has connected to the service ${service} through a proxy`;
  if (boundary !== 'disk') return undefined;

  const files = await Promise.all(members.map(({ plan }) => nonEmptyFilesBelow(plan.dataDir)));
  return files.flat().length === 0 ? 'the nodes have no files in KTCK_DATA_DIR' : undefined;
}

const keyOf = ({ kind, node, service }: BoundaryFault): string => `${kind} ${node} ${service}`;

export const faultHandlers = (offered: readonly OfferedFault[], current: () => RunningCluster): Handlers => ({
  'fault.probe': async (fault) => {
    const why = await whyUnused(current(), fault);
    return why === undefined ? {} : { whyUnused: why };
  },

  'fault.begin': async (fault) => {
    if (!offered.some(({ kind, service }) => kind === fault.kind && service === fault.service))
      throw new Unsupported('fault', `the subject file does not offer ${fault.kind}`);

    const cluster = current();
    const active = await mechanisms[fault.kind]!.begin({
      ...fault,
      cluster,
      member: cluster.member(fault.node),
    });
    cluster.activeFaults.set(keyOf(fault), active);
    return {};
  },

  'fault.poll': async (fault) => ({
    hasStruck: (await current().activeFaults.get(keyOf(fault))?.hasStruck?.()) ?? true,
  }),

  'fault.end': async (fault) => {
    const { activeFaults } = current();
    const active = activeFaults.get(keyOf(fault));
    activeFaults.delete(keyOf(fault));

    const effect = await active?.end();
    return effect === undefined ? {} : { effect };
  },
});
