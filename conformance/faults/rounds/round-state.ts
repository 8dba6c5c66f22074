/**
 * What the rounds on one set of topics share: the clients, the faults that last, and the cluster's progress.
 * It also has the work before the first round and after the last one. `rounds.ts` runs a round with it.
 */
import { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { WorkloadContext } from '../workload/context.ts';
import { BoundaryActions } from './boundary-actions.ts';
import { BoundaryRounds } from './boundary-rounds.ts';
import { Clients } from './clients.ts';
import type { Roles } from './fault-table.ts';
import { Progress } from './progress.ts';
import type { WarmUps } from './scripts/script.ts';
import type { RoundSession } from './session.ts';

export class RoundState {
  readonly context: WorkloadContext;
  readonly nodes: readonly number[];
  readonly session: RoundSession;
  readonly clients: Clients;
  readonly faults: LastingFaults;
  readonly progress: Progress;
  readonly boundaries: BoundaryRounds;
  /** Gets the fault and the nodes of each round, for the report. */
  onRound: ((how: string, roles: Pick<Roles, 'out' | 'restarted'>) => void) | undefined;
  /** The nodes that the round before has left out. */
  lastOut: readonly number[] = [];
  /** The replicas of the partition at whose leader the faults aim. */
  replicas: readonly number[] = [];

  /** `warmUps` has what earlier rounds on this cluster have learned about the subject. */
  constructor(session: RoundSession, warmUps: WarmUps) {
    this.context = session.context;
    this.nodes = session.context.cluster.nodes;
    this.session = session;
    this.clients = new Clients(session, warmUps);
    this.faults = new LastingFaults(session.context, session);
    this.faults.mayExit = (node) => session.storage.excusesExit(node);
    this.progress = new Progress(session, this.clients, this.faults);
    this.boundaries = new BoundaryRounds(
      new BoundaryActions(session, this.clients, this.faults, this.progress),
    );
  }

  /**
   * Creates the topics, and lets each client write its first state. With `hasFailover`, single nodes can be
   * left out.
   */
  async begin(hasFailover: boolean): Promise<void> {
    await this.clients.begin(hasFailover);
    const { leader, replicas } = await this.session.partition.untilLed();
    this.replicas = replicas;
    await this.progress.begin(leader, hasFailover);
    if (!hasFailover) return;

    if (!this.progress.showsReplicas && (this.context.offers('wipe') || this.context.offers('powerLoss')))
      this.context.noteGap(
        'not-offered',
        'wipes and power losses, because Metadata does not show three replicas in sync',
        [],
      );
    await this.faults.tryLinks();
  }

  /** Ends all faults, and checks the state of all clients and partitions once more. */
  async end(): Promise<void> {
    await this.progress.end();
    if (this.progress.hasWrongData || !this.progress.hasFailover) return;

    await this.clients.rest();
    await this.clients.states.audit();
  }

  /** Reports the pending checks and stops the clients. It repairs no fault. */
  async close(): Promise<void> {
    const { excusedExits } = this.faults;
    if (excusedExits > 0)
      this.context.noteGap(
        'not-occurred',
        `the verdict on exits of nodes (${excusedExits}), because a service had failed`,
        [],
      );
    this.progress.report();
    await this.session.close();
  }
}
