/** Plays the entries of boundary-table.ts, and replaces those whose boundary the nodes do not have. */
import type { BoundarySteps } from './boundary-steps.ts';
import { type BoundaryName, type Cast, entryOf, offeredEntries } from './boundary-table.ts';

export class BoundaryRounds {
  readonly #steps: BoundarySteps;
  readonly #plays = new Map<BoundaryName, number>();
  #possible: readonly BoundaryName[] | undefined;
  #hasReplaced = false;

  constructor(steps: BoundarySteps) {
    this.#steps = steps;
  }

  /**
   * Repairs the cluster and plays the wanted entry, or another one in its place. `castFor` chooses the nodes.
   * Returns false if no entry is possible now.
   */
  async play(wanted: BoundaryName, castFor: (name: BoundaryName) => Promise<Cast>): Promise<boolean> {
    const steps = this.#steps;
    const { progress, faults } = steps;
    this.#possible ??= await this.#findPossible();
    const name = this.#choose(wanted, this.#possible);
    if (name === undefined) return false;

    const { losesData, play } = entryOf(name);
    await faults.expectRunning();
    await steps.settle();
    const needsAllInSync = losesData || progress.isDegraded;
    if (needsAllInSync && !(await progress.recover(true))) return false;

    this.#plays.set(name, this.#playsOf(name) + 1);
    if (!progress.hasWrongData) await play(steps, await castFor(name));
    return true;
  }

  /**
   * Lists the offered entries whose faults can reach the nodes. Those that lose data need three replicas in
   * sync.
   */
  async #findPossible(): Promise<BoundaryName[]> {
    const steps = this.#steps;
    const possible: BoundaryName[] = [];
    for (const name of offeredEntries(steps.session.judge, steps.progress.hasFailover)) {
      const { kind, losesData } = entryOf(name);
      const isUsable = kind === undefined || (await steps.usableFaults(kind)).length > 0;
      if (isUsable && (!losesData || steps.progress.showsReplicas)) possible.push(name);
    }
    return possible;
  }

  #playsOf(name: BoundaryName): number {
    return this.#plays.get(name) ?? 0;
  }

  /**
   * Returns the wanted entry until one is impossible, and from then on one of those that were played least.
   */
  #choose(wanted: BoundaryName, possible: readonly BoundaryName[]): BoundaryName | undefined {
    this.#hasReplaced ||= !possible.includes(wanted);
    if (!this.#hasReplaced) return wanted;

    const fewest = Math.min(...possible.map((name) => this.#playsOf(name)));
    const due = possible.filter((name) => this.#playsOf(name) === fewest);
    return due.includes(wanted) ? wanted : (due.find((name) => entryOf(name).isEarly) ?? due[0]);
  }
}
