/** Plays the entries of boundary-table.ts, and learns which boundaries the nodes of a subject do not have. */
import { hasCause } from '../../driver/endings.ts';
import { type BoundaryKind, boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import type { BoundarySteps } from './boundary-steps.ts';
import { type BoundaryName, type Cast, entryOf, offeredEntries } from './boundary-table.ts';

export class BoundaryRounds {
  readonly #steps: BoundarySteps;
  readonly #refused = new Set<BoundaryKind | undefined>();
  readonly #plays = new Map<BoundaryName, number>();

  constructor(steps: BoundarySteps) {
    this.#steps = steps;
  }

  /**
   * Repairs the cluster and plays an entry: the wanted one if that is possible and due, or else the one that
   * was played least. `castFor` chooses its nodes. Returns false if no entry is possible.
   */
  async play(wanted: BoundaryName, castFor: (name: BoundaryName) => Promise<Cast>): Promise<boolean> {
    const steps = this.#steps;
    const { progress, faults, session } = steps;
    const name = this.#choose(wanted);
    if (name === undefined) return false;

    const { kind, losesData, play } = entryOf(name);
    await faults.expectRunning();
    await steps.settle();
    if ((losesData || progress.isDegraded) && !(await progress.recover(true))) return false;
    if (progress.hasWrongData) return true;

    try {
      this.#plays.set(name, this.#playsOf(name) + 1);
      await play(steps, await castFor(name));
      return true;
    } catch (error) {
      if (kind === undefined || !hasCause(error, 'capability')) throw error;
      this.#refused.add(kind);
      session.judge.leaveOut(`the ${boundaryFaults[kind].name} (${(error as Error).message})`);
      return await this.play(wanted, castFor);
    }
  }

  #playsOf(name: BoundaryName): number {
    return this.#plays.get(name) ?? 0;
  }

  #choose(wanted: BoundaryName): BoundaryName | undefined {
    const { session, progress } = this.#steps;
    const possible = offeredEntries(session.judge).filter((name) => {
      const { kind, losesData } = entryOf(name);
      return !this.#refused.has(kind) && (!losesData || progress.showsReplicas);
    });
    if (possible.includes(wanted) && this.#refused.size === 0) return wanted;

    // An entry that has stood in for a refused one does not also take its own turn.
    const fewest = Math.min(...possible.map((name) => this.#playsOf(name)));
    const due = possible.filter((name) => this.#playsOf(name) === fewest);
    return due.includes(wanted) ? wanted : (due.find((name) => entryOf(name).isEarly) ?? due[0]);
  }
}
