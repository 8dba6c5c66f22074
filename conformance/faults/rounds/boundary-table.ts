/**
 * The table of the faults at the *boundary* of a node: at its connections, at the services that it uses, such
 * as an object store, and at its disk. A kill or a pause does not reach the code that handles these.
 *
 * Each begins on a cluster whose nodes all run. Most end with a restart of the disturbed node while another
 * one is down, because a node that has recovered wrongly does no harm until the cluster depends on it.
 */
import type { BoundaryFault, BoundaryKind } from '../../driver/subject/boundary-faults.ts';
import type { WorkloadContext } from '../workload/context.ts';
import type { BoundaryActions } from './boundary-actions.ts';
import { killInCatchUp } from './catch-up.ts';

export interface BoundaryRoles {
  /** The node that is disturbed. */
  readonly node: number;
  /**
   * The other nodes in two halves, each of which makes a majority with `node`. With one broker both are
   * empty.
   */
  readonly partners: readonly number[];
  readonly spares: readonly number[];
  /** Selects among connections, services and the variants of a fault. */
  readonly choice: number;
  /** Waits until the node, which has lost power, may return without harm. */
  afterPowerLoss(hasProgress: boolean): Promise<void>;
}

export interface BoundaryRow {
  /** The fault that the subject must offer. */
  readonly kind?: BoundaryKind;
  /** Whether the subject has all else that the fault needs. */
  readonly suits?: (subject: Pick<WorkloadContext, 'cluster' | 'offers'>) => boolean;
  /** The node loses data, so Metadata must show three replicas in sync. */
  readonly losesData?: true;
  /** The fault comes before the others in a sequence, so that even a short run has it. */
  readonly isEarly?: true;
  /** The fault waits for progress only once, unless time is left. So it takes no longer than a plain kill. */
  readonly isShort?: true;
  /** The fault ends with a restart of all nodes, so it also suits a cluster without failover. */
  readonly restartsAll?: true;
  inject(actions: BoundaryActions, roles: BoundaryRoles): Promise<unknown>;
}

/** A short fault, which still hits many requests. */
const briefMs = 1_500;
/** A long fault, which outlasts short timeouts and leases. */
const longMs = 6_000;
const killsInRound = 3;
/** The number of new consumers. They reach each node, if a proxy passes connections to the nodes in turn. */
const newConsumers = 6;

const hasPeers: NonNullable<BoundaryRow['suits']> = ({ cluster }) => cluster.nodes.length > 1;

/**
 * Disturbs the connections of the node with the others for a short time. Every other time the node restarts
 * before the fault ends, and so before held bytes are released.
 */
const atPeers = (kind: BoundaryKind): BoundaryRow => ({
  kind,
  suits: hasPeers,
  async inject(actions, { node, spares, choice }) {
    await actions.underLoad(() =>
      actions.withFaults([{ kind, node, choice }], async () => {
        await actions.session.sleep(briefMs);
        if (choice % 2 === 1) await actions.serveWithout([], [node]);
      }),
    );

    await actions.settle();
    await actions.compare();
    await actions.dependOn(node, spares);
  },
});

/** Chooses the pairs of a node and a service that a fault hits. The first node is the disturbed one. */
type Placement = (nodes: number[], services: string[]) => Pick<BoundaryFault, 'node' | 'service'>[];

const everyLink: Placement = (nodes, services) =>
  nodes.flatMap((node) => services.map((service) => ({ node, service })));
/**
 * Gives each service to another node, because a node that waits for one service would not get to ask the
 * next.
 */
const oneServiceForEachNode: Placement = (nodes, services) =>
  services.slice(0, nodes.length).map((service, at) => ({ node: nodes[at]!, service }));
const oneService: Placement = ([node], [service]) => [{ node: node!, service: service! }];

const atServices = (kind: BoundaryKind, place: Placement, durationMs: number): BoundaryRow => ({
  kind,
  async inject(actions, { node, partners, spares, choice }) {
    const usable = await actions.usableFaults(kind);
    const services = usable.map((_, at) => usable[(at + choice) % usable.length]!.service!);
    const faults = place([node, ...partners, ...spares], services).map((each) => ({ ...each, kind, choice }));
    const last = async (): Promise<void> => {
      await actions.session.sleep(durationMs);
      if (kind === 'silent-connections') await actions.untilGivenUp(faults);
    };

    await actions.withFailingStorage('service', async () => {
      await actions.underLoad(() => actions.withFaults(faults, last));
      await actions.settle();
    });

    await actions.compare();
    await actions.dependOn(node, spares);
  },
});

/**
 * For a subject that hides several nodes behind the address of one broker: takes away the node that has the
 * clients' connections, so that the next one must serve. A node may pass requests on to the owner of a
 * partition, so `turns` nodes are taken away one after another.
 */
const behindAddress = (kind: BoundaryKind, turns: number): BoundaryRow => ({
  kind,
  isShort: true,
  async inject(actions, { node, choice }) {
    const { clients, progress } = actions;
    for (let turn = 0; turn < turns; turn++) {
      // The nodes that serve these consumers may remember a state that the next writes make outdated.
      for (let count = 0; count < newConsumers; count++) await clients.consumers.startAnew(node);
      await clients.keepBusy(node, 5);

      await actions.withFaults([{ kind, node, choice }], async () => {
        await actions.session.disconnect(node);
        clients.consumers.rewind(node);
        if (await actions.serveWithout([])) await actions.compare();
      });
      await actions.settle();
      if (progress.hasWrongData || progress.leftMs() < progress.patienceMs) return;
    }
  },
});

/**
 * Lets the node acknowledge writes after its recovery, and then makes it the only running node that has them.
 */
async function dependTwice(
  actions: BoundaryActions,
  { node, partners, spares }: BoundaryRoles,
): Promise<void> {
  await actions.dependOn(node, spares);
  await actions.dependOn(node, partners);
}

const boundaryTable = {
  'held-connection': atPeers('held-connection'),
  'held-direction': atPeers('held-direction'),
  'reset-connections': atPeers('reset-connections'),
  'refused-connections': atPeers('refused-connections'),

  'lost-responses': { ...atServices('lost-responses', everyLink, briefMs), isEarly: true },
  'held-bytes': { ...atServices('held-bytes', oneServiceForEachNode, longMs), isEarly: true },
  'silent-connections': { ...atServices('silent-connections', everyLink, longMs), isEarly: true },
  'service-pause': atServices('service-pause', oneService, longMs),
  'service-kill': atServices('service-kill', oneService, briefMs),

  'lost-requests': {
    kind: 'lost-requests',
    restartsAll: true,
    async inject(actions, { choice }) {
      const { nodes } = actions.cluster;
      const usable = await actions.usableFaults('lost-requests');

      await actions.withFailingStorage('service', async () => {
        // The services fail one at a time. Periodic work may run at any node, and gets to its next step only
        // while the other services work.
        for (const fault of usable) {
          const faults = nodes.map((node) => ({ ...fault, node, choice }));
          await actions.underLoad(() => actions.withFaults(faults, () => actions.session.sleep(longMs)));
        }

        // The cache of any running node could hide what the services lack.
        await actions.faults.stop(nodes);
        await actions.settle();
      });

      await actions.compare();
    },
  },

  // Pauses the node until the others drop it from Metadata, and then resumes it.
  'expired-session': {
    suits: (subject) => hasPeers(subject) && subject.offers('pause') && !subject.cluster.linksCarryMetadata,
    async inject(actions, { node, partners: [partner], spares }) {
      const { session, faults } = actions;
      await actions.underLoad(async () => {
        await faults.pause([node]);
        const isDropped = session.repeat(
          async () => (await actions.listedAt(partner!))?.includes(node) === false,
        );
        await session.within(session.partition.brokers.failoverMs, isDropped);
      });

      await actions.settle();
      await actions.compare();
      await actions.dependOn(node, spares);
    },
  },

  'kill-in-burst': {
    kind: 'file-event',
    isEarly: true,
    async inject(actions, { node, partners, spares, choice }) {
      let goesOn = await actions.serveWithout(spares);
      if (!goesOn) await actions.settle();

      // The partners and the spares are down in turn, so the node is always the only running one that has the
      // last burst.
      let kills = 0;
      do {
        const load = (choice + kills) % 2 === 0 ? 'burst' : 'only burst';
        const hasStruck = await actions.killAt({ kind: 'file-event', node, choice }, { load });
        goesOn = (await actions.dependOn(node, kills % 2 === 0 ? partners : spares)) && hasStruck;
      } while (goesOn && ++kills < killsInRound);
    },
  },

  // Kills a follower while it catches up with many writes that it has missed.
  'kill-in-catch-up': {
    kind: 'file-event',
    suits: (subject) => hasPeers(subject) && subject.offers('pause'),
    async inject(actions, roles) {
      await killInCatchUp(actions, roles.node, roles.choice);
      await actions.dependOn(roles.node, roles.partners);
    },
  },

  'torn-append': {
    kind: 'torn-append',
    isEarly: true,
    async inject(actions, roles) {
      const fault = { kind: 'torn-append', node: roles.node, choice: roles.choice } as const;
      await actions.withFailingStorage('disk', () => actions.killAt(fault, { load: 'requests' }));
      await dependTwice(actions, roles);
    },
  },

  'power-loss-in-burst': {
    kind: 'file-event',
    suits: (subject) =>
      hasPeers(subject) &&
      subject.offers('powerLoss') &&
      !subject.cluster.avoidsKnownBug('FAULT-25', 'a power loss during a burst of writes'),
    losesData: true,
    async inject(actions, roles) {
      const { node, choice } = roles;
      // A truncation may just have made the size of a file durable. So the power loss fills the unflushed
      // bytes with zeros, and does not shorten the file.
      await actions.killAt({ kind: 'file-event', node, choice }, { load: 'only burst', powerLoss: 'zeros' });
      await roles.afterPowerLoss(await actions.serveWithout([node]));
      if (await actions.progress.recover(true)) await actions.dependOn(node, roles.spares);
    },
  },

  // The node and its partners acknowledge writes without the spares. The node then loses its disk, and is
  // started with the spares, so that a majority without these writes runs.
  'wiped-voter': {
    suits: (subject) =>
      hasPeers(subject) && subject.offers('wipe') && subject.cluster.design.survivesWipedVoter,
    losesData: true,
    isEarly: true,
    async inject(actions, { node, partners, spares }) {
      if (!(await actions.serveWithout(spares))) return await actions.settle();
      await actions.compare();

      await actions.faults.stop([node, ...partners]);
      actions.progress.isDegraded = true;
      actions.clients.small.keepOnlyDurable();
      await actions.cluster.wipe(node);

      // Only the partners have the last writes, so a correct cluster waits for them.
      await actions.dependOn(node, partners);
      if (await actions.progress.recover(true)) await actions.dependOn(node, spares);
    },
  },

  'hidden-kill': { ...behindAddress('hidden-kill', 3), isEarly: true },
  'hidden-pause': behindAddress('hidden-pause', 1),
} as const satisfies Readonly<Record<string, BoundaryRow>>;

export type BoundaryName = keyof typeof boundaryTable;

export const boundaryNames = Object.keys(boundaryTable) as BoundaryName[];

export const boundaryRow = (name: BoundaryName): BoundaryRow => boundaryTable[name];

/** Lists the rows that a subject offers. With `hasFailover`, single nodes of the cluster can be left out. */
export const offeredBoundaryRows = (
  subject: Pick<WorkloadContext, 'cluster' | 'offers'>,
  hasFailover: boolean,
): BoundaryName[] =>
  boundaryNames.filter((name) => {
    const { kind, suits, restartsAll } = boundaryRow(name);
    if (!hasFailover && hasPeers(subject) && !restartsAll) return false;

    const hasKind = !kind || subject.cluster.design.offeredFaults.some((fault) => fault.kind === kind);
    return hasKind && (suits?.(subject) ?? true);
  });
