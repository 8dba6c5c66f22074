/** Runs cases on the simulated reference, or on a mutant, behind limitations. */

import { limitationsOf } from '../../../adapters/reference/limited-adapter.ts';
import { openSimulated } from '../../../adapters/reference/reference-adapter.ts';
import type { Axis, CaseDefinition } from '../../../conformance/case.ts';
import {
  commonRange,
  specifiedRange,
  type VersionRange,
} from '../../../conformance/driver/subject/ranges.ts';
import type { Claims } from '../../../conformance/judging/claims.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { designs } from '../../../conformance/mutants/messages/designs.ts';
import type { Limitation } from '../../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../../conformance/mutants/messages/limited-subject.ts';
import type { Mutant } from '../../../conformance/mutants/source/format.ts';
import { refusalOf } from '../../../conformance/runner/case-needs.ts';
import type { RunOptions } from '../../../conformance/runner/execution/run-options.ts';
import { VersionProbe } from '../../../conformance/runner/execution/version-probe.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { openInSharedThread } from '../../../tests/support/shared-thread.ts';
import { simRun } from '../../../tests/support/sim-run.ts';

const release = newestRelease;

export interface LimitedBroker {
  readonly names: readonly string[];
  /** For the cases that need only one. */
  readonly brokers: number;
}

/** A broker that lists no followers, or has another design, cannot claim `isr`. */
export const claimsOf = (names: readonly string[]): Claims => ({
  profiles: names.some((name) => name === 'hides-replicas' || name in designs)
    ? ['protocol']
    : ['protocol', 'isr'],
  release,
  mode: 'kraft',
});

export const versionsOf = (names: readonly string[], api: string): VersionRange | undefined =>
  limitationsOf(names).reduce(
    (left, { versions, apis, unserved }) =>
      commonRange(
        left,
        unserved && apis?.includes(api) ? { min: 0, max: unserved.from - 1 } : (versions?.[api] ?? left),
      ),
    specifiedRange(api, release),
  );

/** The case with one value of each axis: the first of a list, and the highest version that remains. */
export function briefly(definition: CaseDefinition, names: readonly string[]): CaseDefinition {
  const axes = Object.entries(definition.axes ?? {}).map(([name, axis]): [string, Axis] => {
    if (!('api' in axis)) return [name, axis.slice(0, 1)];
    const highest = Math.min(versionsOf(names, axis.api)?.max ?? 0, axis.to ?? Number.POSITIVE_INFINITY);
    return [name, { ...axis, from: Math.max(axis.from ?? 0, highest) }];
  });
  return { ...definition, axes: Object.fromEntries(axes) };
}

/** The cases that apply to a limited broker, without those that draw long histories. */
export async function runnableCases(cases: readonly CaseDefinition[]): Promise<CaseDefinition[]> {
  const claims = claimsOf([]);
  const subject = withLimitations(await openSimulated(claims), []);
  return cases.filter(
    (each) =>
      !each.isDrawn &&
      !each.id.startsWith('situations/') &&
      !refusalOf(each, subject, { ...claims, allowCrash: false }),
  );
}

interface Extras {
  readonly mutant?: Mutant | undefined;
  readonly observer?: Limitation;
  /** Without it, a case that throws is a `kit-fault`. */
  readonly openReference?: RunOptions['openReference'];
}

/** Returns the results of the cases' own checks. A single case ends at its first failure. */
export async function runLimited(
  { names, brokers }: LimitedBroker,
  selected: CaseDefinition | readonly CaseDefinition[],
  { mutant, observer, openReference }: Extras = {},
): Promise<readonly CaseResult[]> {
  const claims = claimsOf(names);
  const limitations = [...limitationsOf(names), ...(observer ? [observer] : [])];
  const inner = await (mutant ? openInSharedThread(mutant, 'builtin:mutant', 1) : openSimulated(claims));
  const subject = withLimitations(inner, limitations, brokers);
  const cases = [selected].flat();
  const probe = limitations.some(({ unserved, frame }) => unserved ?? frame) ? new VersionProbe() : undefined;
  const options = { claims, allowCrash: false, seed: 1, failFast: 'id' in selected, probe, openReference };
  return (await simRun(subject, cases, {}, options).finally(() => subject.stop())).results;
}
