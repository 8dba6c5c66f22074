/**
 * The list of a run names cases, because their tests are not known yet: a parameter may stand for the
 * versions of an API that the broker offers. This file finds the tests of each case once a cluster runs, and
 * keeps track of them. A *part* is those tests of a case that stand at one place in the list.
 */
import type { CaseDefinition } from '../../case.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Refusal } from '../case-needs.ts';
import type { PlannedTest } from '../execution/attempt.ts';
import type { RunContext } from '../execution/run-context.ts';
import { type AxisValues, valuesOnCluster, valuesOnSubject } from '../parameters.ts';
import { type CasePart, selectedValues, type TestGroup } from './run-list.ts';

export class ListedTests {
  readonly #run: RunContext;
  /** The parts of the list, by the id of their case. */
  readonly #parts: ReadonlyMap<string, CasePart[]>;
  /** The selected values of each case that has begun. */
  readonly #selected = new Map<string, readonly AxisValues[]>();

  constructor(run: RunContext, list: readonly TestGroup[]) {
    const parts = list.flatMap((group) => group.parts);
    this.#run = run;
    this.#parts = Map.groupBy(parts, ({ definition }) => definition.id);
  }

  /**
   * Whether the part may have a test to run. Until the tests of its case are known it may, unless the whole
   * case has been skipped.
   */
  isOpen({ definition: { id }, pick }: CasePart): boolean {
    const selected = this.#selected.get(id);
    return selected ? pick(selected).length > 0 : !this.#run.results.has(id, {});
  }

  /** Returns the tests of a part on this cluster. A case that has none is recorded as skipped. */
  testsOn(session: Session, { definition, pick }: CasePart, { areSteps }: TestGroup): PlannedTest[] {
    const { id } = definition;
    const { options, results } = this.#run;
    const values = valuesOnCluster(definition, session);
    if (!Array.isArray(values)) {
      this.#refuse(definition, values);
      return [];
    }

    const selected = this.#selected.get(id) ?? selectedValues(definition, values, options);
    this.#selected.set(id, selected);
    const count = this.#listedValues(id, selected).length;
    results.testsOfCase.set(id, count);
    options.listener.expanded?.(id, count);

    // The restart after the tests needs the data of a case only once. So a later part keeps no data, unless
    // it has the last test of the case, which uses the newest versions.
    const picked = pick(selected);
    const isKeptBefore = this.#parts.get(id)![0]!.pick !== pick && !picked.includes(selected.at(-1)!);
    return picked.map((axis) => ({
      definition,
      axis,
      ...(isKeptBefore && { keepsData: false }),
      ...(areSteps && { isStep: true }),
    }));
  }

  /** Records the cases as skipped if this cluster lacks an API of each one, and returns whether it does. */
  skipIfAllLackApis(cases: readonly CaseDefinition[], session: Session): boolean {
    const values = cases.map((definition) => valuesOnSubject(definition, session));
    if (values.some(Array.isArray)) return false;

    for (const [at, definition] of cases.entries()) this.#refuse(definition, values[at] as Refusal);
    return true;
  }

  /** Tells the listener how many tests each case has, by the versions of this cluster. */
  announceCounts(cases: readonly CaseDefinition[], session: Session): void {
    const { options } = this.#run;
    for (const definition of cases) {
      const values = valuesOnSubject(definition, session);
      const selected = Array.isArray(values) ? selectedValues(definition, values, options) : [];
      options.listener.expanded?.(definition.id, this.#listedValues(definition.id, selected).length);
    }
    options.listener.counted?.();
  }

  /** Returns the ids of the begun cases that lack a result for some of their selected values. */
  partlyRunCases(): string[] {
    const lacking = [...this.#selected].filter(([id, selected]) =>
      this.#listedValues(id, selected).some((axis) => !this.#run.results.has(id, axis)),
    );
    return lacking.map(([id]) => id).sort();
  }

  /** Returns those of the selected values of a case that the list has. */
  #listedValues(id: string, selected: readonly AxisValues[]): AxisValues[] {
    return (this.#parts.get(id) ?? []).flatMap((part) => part.pick(selected));
  }

  /** Records that the case has no test on this subject. */
  #refuse(definition: CaseDefinition, refusal: Refusal): void {
    const { options, results } = this.#run;
    options.listener.expanded?.(definition.id, 0);
    if (!results.has(definition.id, {})) results.refuse(definition, {}, refusal);
  }
}
