/**
 * A cluster in virtual time under load and faults, whose invariants are checked all the time.
 *
 *     const run = planRun({ brokers: 3, seed: 7, durationMs: 600_000, kinds: ['crash', 'cut'] });
 *     const { hash, counts } = simulate(run);
 *
 * Shape   faults until the time is over; then everything is repaired, and the cluster has to recover. The
 *         `Scenario` of the mode has the nodes and the rules.
 * Units   virtual milliseconds.
 * Errors  a violation is part of the result; an exception is a bug of the simulation.
 */

import { InvariantBroken } from '../core/base/assert.ts';
import { nodeCompression } from '../hosts/node/ports/compression.ts';
import { nodeDigest } from '../hosts/node/ports/digest.ts';
import { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { BrokerScenario } from './broker-scenario.ts';
import { clientKinds } from './clients/client-node.ts';
import { type Counts, noCounts } from './counts.ts';
import { Faults } from './faults.ts';
import { Journal, type JournalEntry } from './journal.ts';
import { layoutOf } from './layout.ts';
import { MessageLog, type SentMessage } from './message-log.ts';
import type { PlannedFault } from './planned-fault.ts';
import { QuorumScenario } from './quorum-scenario.ts';
import type { RunPlan } from './run-plan.ts';
import type { Scenario } from './scenario.ts';
import { Survivors } from './survivors.ts';
import { Violation } from './violation.ts';

export interface SimulationOptions {
  /** Called after each virtual minute. */
  readonly progress?: (nowMs: number, counts: Counts) => void;
  /** Keeps the messages between nodes from this time on. */
  readonly messagesFromMs?: number;
}

export interface SimulationResult {
  readonly counts: Counts;
  /** The hash of everything that happened; the same seed always gives the same one. */
  readonly hash: string;
  /** Turns of actors, and news of connections. */
  readonly events: number;
  /** The rule that was broken, and what happened before. */
  readonly violation?: {
    readonly message: string;
    readonly atMs: number;
    readonly events: readonly JournalEntry[];
    /** The faults that had happened. */
    readonly faults: readonly PlannedFault[];
    /** Between nodes, if they were asked for. */
    readonly messages: readonly SentMessage[];
  };
}

const TICK_MS = 10;
const MINUTE_MS = 60_000;
/** Clients go on so long after the last fault. */
const WRITE_ON_MS = 5_000;
/** Within this time after that the cluster has recovered. */
const SETTLE_MS = 60_000;
const SETTLE_CHECK_MS = 500;
/** The simulation waits for a node that starts or stops in good order, but not for longer. */
const LONGEST_WAIT_MS = 600_000;

export function simulate(plan: RunPlan, options: SimulationOptions = {}): SimulationResult {
  const config = Object.assign({}, plan.config, ...plan.clients.map((name) => clientKinds[name].settings));
  const simulation = new Simulation({ ...plan, config }, options);
  try {
    simulation.run();
    simulation.settle();
    return simulation.result();
  } catch (error) {
    if (error instanceof Violation) return simulation.result(error.message);
    if (error instanceof InvariantBroken) return simulation.result(`invariant violated: ${error.message}`);
    throw error;
  }
}

class Simulation {
  readonly #plan: RunPlan;
  readonly #options: SimulationOptions;
  readonly #messages: MessageLog;
  readonly #cluster: SimCluster;
  readonly #counts = noCounts();
  readonly #journal = new Journal(() => this.#nowMs);
  readonly #faults: Faults;
  readonly #scenario: Scenario;
  #tickedMs = 0;

  constructor(plan: RunPlan, options: SimulationOptions) {
    const { messagesFromMs } = options;
    this.#plan = plan;
    this.#options = options;
    this.#messages = new MessageLog(messagesFromMs ?? Number.POSITIVE_INFINITY, layoutOf(plan).zookeeper);
    this.#cluster = new SimCluster({
      seed: plan.seed,
      make: (...node) => this.#scenario.make(...node),
      compression: nodeCompression(),
      digest: nodeDigest(),
      watch: () => this.#watch(),
      ...(messagesFromMs === undefined ? {} : { sent: this.#messages.add }),
    });
    const survivors = new Survivors(plan.brokers, () => this.#scenario.image);
    const shared = { plan, cluster: this.#cluster, survivors, journal: this.#journal, counts: this.#counts };
    this.#faults = new Faults(shared);
    const context = { ...shared, faults: this.#faults };
    this.#scenario = plan.mode === 'quorum' ? new QuorumScenario(context) : new BrokerScenario(context);
  }

  get #nowMs(): number {
    return this.#cluster.now().monotonicMs;
  }

  result(violation?: string): SimulationResult {
    const { events, trace } = this.#cluster;
    const outcome = { counts: this.#counts, hash: trace.hash, events };
    if (violation === undefined) return outcome;
    const { messages } = this.#messages;
    const before = { events: this.#journal.latest, faults: this.#faults.begun, messages };
    return { ...outcome, violation: { message: violation, atMs: this.#nowMs, ...before } };
  }

  run(): void {
    this.#scenario.start();
    for (let reportMs = MINUTE_MS; this.#nowMs < this.#plan.durationMs || this.#scenario.isBusy;) {
      this.#tick();
      if (this.#nowMs < reportMs) continue;
      reportMs += MINUTE_MS;
      this.#options.progress?.(this.#nowMs, this.#counts);
    }
  }

  /** Everything works again, and the cluster has to recover. */
  settle(): void {
    this.#faults.repair();
    this.#pass(WRITE_ON_MS);
    this.#scenario.finish();
    const untilMs = this.#nowMs + SETTLE_MS;
    for (;;) {
      this.#pass(SETTLE_CHECK_MS);
      const unfinished = this.#scenario.unfinished();
      if (unfinished === undefined) break;
      if (this.#nowMs >= untilMs) throw new Violation(`a minute after the last fault ${unfinished}`);
    }
    this.#scenario.checkEnd();
  }

  #pass(ms: number): void {
    const untilMs = this.#nowMs + ms;
    while (this.#nowMs < untilMs) this.#tick();
  }

  #tick(): void {
    this.#tickedMs = this.#nowMs;
    this.#cluster.advance(TICK_MS);
    this.#scenario.tick();
    this.#faults.turn();
  }

  #watch(): void {
    if (this.#nowMs > this.#tickedMs + LONGEST_WAIT_MS)
      throw new Violation('a node has not finished its start or its stop within ten minutes');
    this.#scenario.watch();
  }
}
