/**
 * The table of the rounds that disturb the connections, the services or the disk of a node.
 *
 * Shape   each begins on a whole cluster. Most end with a restart of the disturbed node while another one is
 *         down, because a node that has recovered wrongly does no harm until the cluster depends on it.
 * Units   milliseconds.
 */
import type { BoundaryFault, BoundaryKind } from '../../driver/subject/boundary-faults.ts';
import type { Judge } from '../workload/judge.ts';
import type { BoundarySteps } from './boundary-steps.ts';
import { killInCatchUp } from './catch-up.ts';

export interface Cast {
  /** The node that is disturbed. */
  readonly node: number;
  /**
   * The other nodes in two halves, each of which makes a majority with `node`. Of one broker both are empty.
   */
  readonly partners: readonly number[];
  readonly spares: readonly number[];
  /** Selects among connections, services and the variants of a fault. */
  readonly choice: number;
  /** Waits until the node, which has lost power, may return without harm. */
  afterPowerLoss(hasProgress: boolean): Promise<void>;
}

export interface BoundaryEntry {
  /** The fault that the subject must offer. */
  readonly kind?: BoundaryKind;
  /** What else it needs. */
  readonly suits?: (subject: Pick<Judge, 'cluster' | 'offers'>) => boolean;
  /** The node loses data, so Metadata must show three replicas in sync. */
  readonly losesData?: true;
  /** It comes before the others, so that a short run has it. */
  readonly isEarly?: true;
  /** It waits for progress only once, unless time is left. So it fits wherever a plain kill does. */
  readonly isShort?: true;
  /** It ends with a restart of all nodes, so it also suits the rounds that leave no single node out. */
  readonly restartsAll?: true;
  play(steps: BoundarySteps, cast: Cast): Promise<unknown>;
}

/** Enough for many requests. */
const briefMs = 1_500;
/** Longer than short timeouts and leases. */
const longMs = 6_000;
const killsInRound = 3;
/** Enough to reach each node, if a proxy passes connections to the nodes in turn. */
const newConsumers = 6;

const hasPeers: NonNullable<BoundaryEntry['suits']> = ({ cluster }) => cluster.nodes.length > 1;

/**
 * Disturbs the connections of the node with the others for a short time. Every other time the node restarts
 * before the fault ends, and so before held bytes are released.
 */
const atPeers = (kind: BoundaryKind): BoundaryEntry => ({
  kind,
  suits: hasPeers,
  async play(steps, { node, spares, choice }) {
    await steps.underLoad(() =>
      steps.withFaults([{ kind, node, choice }], async () => {
        await steps.session.sleep(briefMs);
        if (choice % 2 === 1) await steps.serveWithout([], [node]);
      }),
    );

    await steps.settle();
    await steps.compare();
    await steps.dependOn(node, spares);
  },
});

/** Chooses the pairs of a node and a service that a fault hits. The first node is the disturbed one. */
type Placement = (nodes: number[], services: string[]) => Pick<BoundaryFault, 'node' | 'service'>[];

const everyLink: Placement = (nodes, services) =>
  nodes.flatMap((node) => services.map((service) => ({ node, service })));
/** A node that waits for one service would not get to ask the next. */
const oneServiceForEachNode: Placement = (nodes, services) =>
  services.slice(0, nodes.length).map((service, at) => ({ node: nodes[at]!, service }));
const oneService: Placement = ([node], [service]) => [{ node: node!, service: service! }];

const atServices = (kind: BoundaryKind, place: Placement, durationMs: number): BoundaryEntry => ({
  kind,
  async play(steps, { node, partners, spares, choice }) {
    const usable = await steps.usableFaults(kind);
    const services = usable.map((_, at) => usable[(at + choice) % usable.length]!.service!);
    const faults = place([node, ...partners, ...spares], services).map((each) => ({ ...each, kind, choice }));
    const last = async (): Promise<void> => {
      await steps.session.sleep(durationMs);
      if (kind === 'silent-connections') await steps.untilGivenUp(faults);
    };

    await steps.withFailingStorage('service', async () => {
      await steps.underLoad(() => steps.withFaults(faults, last));
      await steps.settle();
    });

    await steps.compare();
    await steps.dependOn(node, spares);
  },
});

/**
 * Takes away the node that has the connections of a single broker, so that the next one must serve. A node
 * may pass requests on to the owner of a partition, so `turns` nodes are taken away one after another.
 */
const behindAddress = (kind: BoundaryKind, turns: number): BoundaryEntry => ({
  kind,
  isShort: true,
  async play(steps, { node, choice }) {
    const { clients, progress } = steps;
    for (let turn = 0; turn < turns; turn++) {
      // The nodes that serve these consumers may remember a state that the next writes make outdated.
      for (let count = 0; count < newConsumers; count++) await clients.consumers.startAnew(node);
      await clients.keepBusy(node, 5);

      await steps.withFaults([{ kind, node, choice }], async () => {
        await steps.session.disconnect(node);
        clients.consumers.rewind(node);
        if (await steps.serveWithout([])) await steps.compare();
      });
      await steps.settle();
      if (progress.hasWrongData || progress.leftMs() < progress.patienceMs) return;
    }
  },
});

/**
 * Lets the node acknowledge writes after its recovery, and then makes it the only running node that has them.
 */
async function dependTwice(steps: BoundarySteps, { node, partners, spares }: Cast): Promise<void> {
  await steps.dependOn(node, spares);
  await steps.dependOn(node, partners);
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
    async play(steps, { choice }) {
      const { nodes } = steps.cluster;
      const usable = await steps.usableFaults('lost-requests');

      await steps.withFailingStorage('service', async () => {
        // Periodic work may run at any node, and gets to its next step only while the other services work.
        for (const fault of usable) {
          const faults = nodes.map((node) => ({ ...fault, node, choice }));
          await steps.underLoad(() => steps.withFaults(faults, () => steps.session.sleep(longMs)));
        }

        // The cache of any running node could hide what the services lack.
        await steps.faults.stop(nodes);
        await steps.settle();
      });

      await steps.compare();
    },
  },

  'expired-session': {
    suits: (subject) => hasPeers(subject) && subject.offers('pause') && !subject.cluster.linksCarryMetadata,
    async play(steps, { node, partners: [partner], spares }) {
      const { session, faults } = steps;
      await steps.underLoad(async () => {
        await faults.pause([node]);
        const isDropped = session.repeat(
          async () => (await steps.listedAt(partner!))?.includes(node) === false,
        );
        await session.within(session.partition.brokers.failoverMs, isDropped);
      });

      await steps.settle();
      await steps.compare();
      await steps.dependOn(node, spares);
    },
  },

  'kill-in-burst': {
    kind: 'file-event',
    isEarly: true,
    async play(steps, { node, partners, spares, choice }) {
      let goesOn = await steps.serveWithout(spares);
      if (!goesOn) await steps.settle();

      // The halves take turns, so the node is always the only running one that has the last burst.
      let kills = 0;
      do {
        const load = (choice + kills) % 2 === 0 ? 'burst' : 'only burst';
        const hasStruck = await steps.killAt({ kind: 'file-event', node, choice }, { load });
        goesOn = (await steps.dependOn(node, kills % 2 === 0 ? partners : spares)) && hasStruck;
      } while (goesOn && ++kills < killsInRound);
    },
  },

  'kill-in-catch-up': {
    kind: 'file-event',
    suits: (subject) => hasPeers(subject) && subject.offers('pause'),
    async play(steps, cast) {
      await killInCatchUp(steps, cast.node, cast.choice);
      await steps.dependOn(cast.node, cast.partners);
    },
  },

  'torn-append': {
    kind: 'torn-append',
    isEarly: true,
    async play(steps, cast) {
      const fault = { kind: 'torn-append', node: cast.node, choice: cast.choice } as const;
      await steps.withFailingStorage('disk', () => steps.killAt(fault, { load: 'requests' }));
      await dependTwice(steps, cast);
    },
  },

  'power-loss-in-burst': {
    kind: 'file-event',
    suits: (subject) =>
      hasPeers(subject) &&
      subject.offers('powerLoss') &&
      !subject.cluster.avoidsKnownBug('FAULT-25', 'a power loss during a burst of writes'),
    losesData: true,
    async play(steps, cast) {
      const { node, choice } = cast;
      // A truncation may just have stored the size of a file, so only zeros are sure to be a possible state.
      await steps.killAt({ kind: 'file-event', node, choice }, { load: 'only burst', powerLoss: 'zeros' });
      await cast.afterPowerLoss(await steps.serveWithout([node]));
      if (await steps.progress.recover(true)) await steps.dependOn(node, cast.spares);
    },
  },

  'wiped-voter': {
    suits: (subject) =>
      hasPeers(subject) && subject.offers('wipe') && subject.cluster.design.survivesWipedVoter,
    losesData: true,
    isEarly: true,
    async play(steps, { node, partners, spares }) {
      if (!(await steps.serveWithout(spares))) return await steps.settle();
      await steps.compare();

      await steps.faults.stop([node, ...partners]);
      steps.progress.isDegraded = true;
      steps.clients.small.keepOnlyDurable();
      await steps.cluster.wipe(node);

      // Only the partners have the last writes, so a correct cluster waits for them.
      await steps.dependOn(node, partners);
      if (await steps.progress.recover(true)) await steps.dependOn(node, spares);
    },
  },

  'hidden-kill': { ...behindAddress('hidden-kill', 3), isEarly: true },
  'hidden-pause': behindAddress('hidden-pause', 1),
} as const satisfies Readonly<Record<string, BoundaryEntry>>;

export type BoundaryName = keyof typeof boundaryTable;

export const boundaryNames = Object.keys(boundaryTable) as BoundaryName[];

export const entryOf = (name: BoundaryName): BoundaryEntry => boundaryTable[name];

/**
 * Lists the entries that a subject offers. With `hasFailover`, single nodes of the cluster can be left out.
 */
export const offeredEntries = (
  subject: Pick<Judge, 'cluster' | 'offers'>,
  hasFailover: boolean,
): BoundaryName[] =>
  boundaryNames.filter((name) => {
    const { kind, suits, restartsAll } = entryOf(name);
    if (!hasFailover && hasPeers(subject) && !restartsAll) return false;

    const hasKind = !kind || subject.cluster.design.offeredFaults.some((fault) => fault.kind === kind);
    return hasKind && (suits?.(subject) ?? true);
  });
