/**
 * Controllers without brokers: whoever leads writes records of its own. `QuorumHistory` has the rules; at the
 * end a leader has to commit again, and every controller has to know what was committed before.
 */
import { MutableImage } from '../cluster/metadata/image.ts';
import type { AnyNodeMaker } from '../hosts/sim/sim-node.ts';
import { quorumMaker } from '../hosts/sim/sim-quorum.ts';
import { QuorumHistory } from './checks/quorum-history.ts';
import { layoutOf } from './layout.ts';
import type { Scenario, ScenarioContext } from './scenario.ts';
import { Violation } from './violation.ts';

export class QuorumScenario implements Scenario {
  readonly make: AnyNodeMaker;
  readonly image = new MutableImage();
  readonly isBusy = false;
  readonly #context: ScenarioContext;
  readonly #voters: readonly number[];
  readonly #history = new QuorumHistory();
  #committedBefore = 0;

  constructor(context: ScenarioContext) {
    this.#context = context;
    this.#voters = layoutOf(context.plan).controllers;
    this.make = quorumMaker({ voters: this.#voters.length, watch: this.#history });
  }

  start(): void {
    for (const node of this.#voters) this.#context.faults.start(node);
  }

  watch(): void {
    this.#history.step();
    const [violation] = this.#history.violations;
    if (violation !== undefined) throw new Violation(violation);
  }

  tick(): void {
    const { counts, journal } = this.#context;
    const { committed, leaders } = this.#history.counts;
    if (leaders > counts.leaders) journal.note(this.#history.latestElection);
    counts.committed = committed;
    counts.leaders = leaders;
  }

  finish(): void {
    this.#committedBefore = this.#history.counts.committed;
  }

  unfinished(): string | undefined {
    for (const node of this.#voters) {
      const known = this.#history.node(node)?.highWatermark ?? -1;
      if (known <= this.#committedBefore)
        return `node ${node} knows of no new committed record (${known} of ${this.#history.counts.committed})`;
    }
    return undefined;
  }

  checkEnd(): void {
    // Each committed batch was compared when a node saw it.
  }
}
