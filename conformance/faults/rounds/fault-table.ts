/**
 * The faults that a round can inject, such as a kill, a pause or a cut link. A round takes one or two nodes
 * *out*, and may restart some of the others (`rounds.ts`). A new fault is one row here, and one value of
 * `how` in `round.ts`.
 */
import type { CaseContext } from '../../case.ts';
import type { DelayOf, LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { Round } from './round.ts';

/** The nodes of a round. */
export interface Roles {
  readonly out: readonly number[];
  readonly others: readonly number[];
  readonly restarted: readonly number[];
  /** The node that gets writes while no other one runs, if the round has such a time. */
  readonly alone: number;
  readonly controller: number | undefined;
}

/** The faults that a subject supports. */
interface Abilities extends Pick<CaseContext, 'offers'>, Pick<LastingFaults, 'canCut' | 'hasLinks'> {
  /** Metadata has shown three replicas in sync, so one of them may lose data. */
  readonly showsReplicas: boolean;
}

/** What a fault can do once the cluster has shown progress, or has had its time for that. */
export interface AfterFault {
  /** Requires a new topic if no write has succeeded, and only one node is lost. */
  expectController(): Promise<void>;
  /** Waits until no ISR has the node and the others serve the groups. Returns whether that has come. */
  isReplaced(): Promise<boolean>;
  /** Notes whether a node has lost data that it must get back. */
  setDegraded(isDegraded: boolean): void;
  wipe(): Promise<unknown>;
  /**
   * Ends all faults, and waits for all replicas. Commits stay required only if the others have served them.
   */
  recover(): Promise<unknown>;
}

interface Fault {
  /** Returns the round to run instead, if the subject does not offer this fault. */
  readonly otherwise?: (round: Round, subject: Abilities) => Round | false;
  /**
   * The fields of the round with which every correct cluster survives this fault. They replace the drawn
   * ones.
   */
  readonly fixed?: Partial<Round>;
  /** Whether all replicas must be in sync before it. */
  readonly needsAllInSync?: true;
  /** Takes the nodes out, and kills those that the round restarts. */
  inject(faults: LastingFaults, roles: Roles, round: Round): Promise<void>;
  /** The nodes have no links until the next round. */
  readonly isCutOff?: true;
  /** The nodes are started with the restarted ones, and may go on serving. */
  readonly returnsAtOnce?: true;
  /** The links to cut once all nodes have started. The cluster need not make progress with them. */
  readonly laterCut?: (roles: Roles, round: Round) => DelayOf;
  /** The other nodes have to notice the loss of a leader, so the round shows how long a failover takes. */
  readonly measuresFailover?: true;
  readonly afterwards?: (cluster: AfterFault) => Promise<void>;
}

/** The fields of a round in which nothing else goes wrong at the same time. */
const onlyFault = { restart: 'none', isPair: false, aloneMs: 0, until: 'clients' } as const;

const killAll: Fault['inject'] = (faults, { out, restarted }) => faults.stop([...out, ...restarted]);
const killRestarted: Fault['inject'] = (faults, { restarted }) => faults.stop(restarted);
const expectController = (cluster: AfterFault): Promise<void> => cluster.expectController();

const killWithout =
  (capability: 'wipe' | 'powerLoss') =>
  (round: Round, { showsReplicas, offers }: Abilities): Round | false =>
    !(showsReplicas && offers(capability)) && { ...round, how: 'kill' };

export const faultTable: Readonly<Record<Round['how'], Fault>> = {
  kill: { inject: killAll, measuresFailover: true, afterwards: expectController },

  restart: { inject: killAll, returnsAtOnce: true },

  pause: {
    async inject(faults, { out, restarted }) {
      await faults.pause(out);
      await faults.stop(restarted);
    },
    measuresFailover: true,
    afterwards: expectController,
  },

  stop: {
    fixed: onlyFault,
    needsAllInSync: true,
    inject: (faults, { out }) => faults.stop(out, 'clean'),
    afterwards: expectController,
  },

  cut: {
    // Without control of the links, a pause replaces the cut. A paused node takes no writes, so it first runs
    // alone for 300 ms, and gets its unreplicated writes then.
    otherwise: (round, { canCut }) =>
      !canCut && { ...round, how: 'pause', aloneMs: round.aloneMs || (round.writes > 1 ? 300 : 0) },
    inject: killRestarted,
    isCutOff: true,
    measuresFailover: true,
    afterwards: expectController,
  },

  'cut-partly': {
    otherwise: (round, { hasLinks }) => !hasLinks && { ...round, how: 'cut' },
    fixed: { ...onlyFault, until: 'write' },
    inject: killRestarted,
    returnsAtOnce: true,
    laterCut:
      ({ out: [node], others: [peer] }, { links }) =>
      (from, to) => {
        const one = [from, to].every((end) => end === node || end === peer);
        return { one, incoming: to === node, outgoing: from === node }[links] ? Infinity : 0;
      },
  },

  wipe: {
    otherwise: killWithout('wipe'),
    fixed: onlyFault,
    needsAllInSync: true,
    inject: killAll,
    measuresFailover: true,
    async afterwards(cluster) {
      const isReplaced = await cluster.isReplaced();
      cluster.setDegraded(isReplaced);
      if (isReplaced) await cluster.wipe();
    },
  },

  power: {
    otherwise: killWithout('powerLoss'),
    fixed: onlyFault,
    needsAllInSync: true,
    // The unflushed bytes are cut off or zeroed. The drawn `writes` selects one of the two.
    inject: (faults, { out }, { writes }) => faults.stop(out, 'kill', writes > 5 ? 'cut' : 'zeros'),
    measuresFailover: true,
    async afterwards(cluster) {
      cluster.setDegraded(true);
      if (!(await cluster.isReplaced())) await cluster.recover();
    },
  },
};

/** Returns the nearest round that the subject offers, and that every correct cluster survives. */
export function offeredRound(round: Round, subject: Abilities): Round {
  const { otherwise, fixed } = faultTable[round.how];
  const other = otherwise?.(round, subject);
  return other ? offeredRound(other, subject) : { ...round, ...fixed };
}
