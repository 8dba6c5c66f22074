/**
 * Runs the rounds whose fault hits the *boundary* of a node: its connections, its disk, or a service that it
 * uses (`boundary-table.ts`). If the subject does not support the planned fault, the round takes the least
 * used one.
 */
import type { BoundaryActions } from './boundary-actions.ts';
import { type BoundaryName, type BoundaryRoles, boundaryRow, offeredBoundaryRows } from './boundary-table.ts';

export class BoundaryRounds {
  readonly #actions: BoundaryActions;
  readonly #uses = new Map<BoundaryName, number>();
  #possible: readonly BoundaryName[] | undefined;
  #hasReplaced = false;

  constructor(actions: BoundaryActions) {
    this.#actions = actions;
  }

  /**
   * Repairs the cluster and injects the wanted fault, or another one in its place. `rolesFor` chooses the
   * nodes. Returns false if no fault is possible now.
   */
  async inject(
    wanted: BoundaryName,
    rolesFor: (name: BoundaryName) => Promise<BoundaryRoles>,
  ): Promise<boolean> {
    const actions = this.#actions;
    const { progress, faults } = actions;
    this.#possible ??= await this.#findPossible();
    const name = this.#choose(wanted, this.#possible);
    if (name === undefined) return false;

    const { losesData, inject } = boundaryRow(name);
    await faults.expectRunning();
    await actions.settle();
    const needsAllInSync = losesData || progress.isDegraded;
    if (needsAllInSync && !(await progress.recover(true))) return false;

    this.#uses.set(name, this.#usesOf(name) + 1);
    if (!progress.hasWrongData) await inject(actions, await rolesFor(name));
    return true;
  }

  /**
   * Lists the offered faults that can reach the nodes. Those that lose data need three replicas in
   * sync.
   */
  async #findPossible(): Promise<BoundaryName[]> {
    const actions = this.#actions;
    const possible: BoundaryName[] = [];
    for (const name of offeredBoundaryRows(actions.session.context, actions.progress.hasFailover)) {
      const { kind, losesData } = boundaryRow(name);
      const isUsable = kind === undefined || (await actions.usableFaults(kind)).length > 0;
      if (isUsable && (!losesData || actions.progress.showsReplicas)) possible.push(name);
    }
    return possible;
  }

  #usesOf(name: BoundaryName): number {
    return this.#uses.get(name) ?? 0;
  }

  /**
   * Returns the planned fault. Once any planned fault has had to be replaced, it returns one of the least
   * used faults instead, so that they all occur equally often.
   */
  #choose(wanted: BoundaryName, possible: readonly BoundaryName[]): BoundaryName | undefined {
    this.#hasReplaced ||= !possible.includes(wanted);
    if (!this.#hasReplaced) return wanted;

    const fewest = Math.min(...possible.map((name) => this.#usesOf(name)));
    const due = possible.filter((name) => this.#usesOf(name) === fewest);
    return due.includes(wanted) ? wanted : (due.find((name) => boundaryRow(name).isEarly) ?? due[0]);
  }
}
