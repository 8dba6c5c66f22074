/**
 * Runs cases on a mutant and finds out which of them notice its fault.
 *
 * Shape   `tryMutant(mutant, cases)` runs the cases on the mutant and returns the ids of those that fail.
 *         A failure kills the mutant only if the same test passes on the unchanged reference.
 * Units   `elapsedMs` is real time.
 * Errors  a mutant that cannot be loaded throws; a bug in ktck is not counted as a kill.
 */

import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { type CaseDefinition, zooKeeperFormOf } from '../../conformance/case.ts';
import { isViolation, readableResponse } from '../../conformance/judging/diagnosis/checks.ts';
import { type CaseResult, caseName } from '../../conformance/judging/result.ts';
import { readBugs } from '../../conformance/mutants/source/catalogue.ts';
import type { Mutant } from '../../conformance/mutants/source/format.ts';
import type { RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { lastZooKeeperRelease, newestRelease } from '../../spec/protocol/releases.ts';
import { openInSharedThread } from '../../tests/support/shared-thread.ts';
import { allProfiles, lineOf, simRun } from '../../tests/support/sim-run.ts';
import { isKilledByUnitTest, tryOnUnitTest } from './kill-by-unit-test.ts';
import { isKilledByVectors, tryOnVectors } from './kill-by-vectors.ts';
import { isOfClient, tryOnClient } from './kill-client.ts';
import type { Kill, KillResult } from './kill-result.ts';

const isFailure = (result: CaseResult): boolean =>
  ['fail', 'warn', 'crash', 'timeout'].includes(result.verdict);

/**
 * A crash, a timeout or a missing response counts whatever the case asserts; otherwise the requirement of the
 * mutant must have failed, also if that only follows a loss of data, which has failed the test.
 */
export function isKill(result: CaseResult, requirement: string): boolean {
  if (result.verdict === 'crash' || result.verdict === 'timeout') return true;
  return result.checks.some(
    (check) =>
      [requirement, readableResponse].includes(check.req) &&
      (isViolation(check) || check.excusedBy === 'loss'),
  );
}

/** Whether `killedBy` names a file of vectors or of unit tests, instead of a case. */
export const isKilledByFile = (mutant: Mutant): boolean =>
  isKilledByVectors(mutant) || isKilledByUnitTest(mutant);

interface Options {
  /** The first failure ends the run. */
  readonly untilKilled: boolean;
  readonly seed?: number;
}

export async function tryMutant(
  mutant: Mutant,
  cases: readonly CaseDefinition[],
  options: Options,
): Promise<KillResult> {
  const beganMs = performance.now();
  const kill = await killOf(mutant, cases, options);
  let last = kill;
  // Only the mutants of requirements decide which forms of a case can meet one.
  for (const further of mutant.step === undefined
    ? [killBySecondCase, killByFallback, killInZooKeeperMode]
    : [])
    if (last.killed) last = (await further(mutant, cases, options)) ?? last;

  const { killed, failedControl } = last;
  const disturbed = kill.killers.filter((id) => id !== mutant.killedBy).length;
  return { ...kill, killed, failedControl, disturbed, elapsedMs: performance.now() - beganMs };
}

async function killBySecondCase(
  { axis: _, ...mutant }: Mutant,
  _cases: readonly CaseDefinition[],
  options: Options,
): Promise<Kill | undefined> {
  const killedBy = mutant.secondCase;
  if (killedBy === undefined) return undefined;
  const cases = (await loadSuite()).filter(({ id }) => id === killedBy);
  return await killOf({ ...mutant, killedBy }, cases, options);
}

/**
 * A fallback meets the requirements of its case too, unless it names them in `cannotMeet`. One that is
 * written for equal nodes may fail only on those.
 */
async function killByFallback(
  mutant: Mutant,
  cases: readonly CaseDefinition[],
  options: Options,
): Promise<Kill | undefined> {
  const own = cases.find(({ id }) => id === mutant.killedBy);
  if (own?.fallback === undefined) return undefined;
  const form = { id: own.id, why: own.why, checks: own.checks, run: own.run, ...own.fallback };
  const meets = form.checks.some((id) => id === mutant.requirement && !form.cannotMeet?.includes(id));
  if (!meets) return undefined;
  const kill = await killOf(mutant, [form], options);
  return kill.killed || mutant.mode ? kill : await killOf({ ...mutant, mode: 'combined' }, [form], options);
}

/**
 * The form of a case for ZooKeeper mode meets its requirements too, so it must fail as well. A rule with
 * separate code for that mode has a mutant of its own there.
 */
async function killInZooKeeperMode(
  { axis: _, ...mutant }: Mutant,
  _cases: readonly CaseDefinition[],
  options: Options,
): Promise<Kill | undefined> {
  const ids = [mutant.killedBy ?? [], mutant.secondCase ?? []].flat().map(zooKeeperFormOf);
  const form = (await loadSuite()).find(({ id }) => ids.includes(id));
  if (form === undefined) return undefined;
  const killedBy = form.id;
  const ofRule = readBugs('requirement', 'safety').filter((each) => each.requirement === mutant.requirement);
  if (ofRule.some((each) => each.killedBy === killedBy)) return undefined;
  return await killOf({ ...mutant, killedBy, mode: 'zk', release: lastZooKeeperRelease }, [form], options);
}

async function killOf(mutant: Mutant, cases: readonly CaseDefinition[], options: Options): Promise<Kill> {
  if (isKilledByVectors(mutant)) return await tryOnVectors(mutant);
  if (isKilledByUnitTest(mutant)) return await tryOnUnitTest(mutant);
  if (isOfClient(mutant)) return await tryOnClient(mutant);
  const { untilKilled, seed = 1 } = options;
  const subject = await openInSharedThread(mutant, `builtin:mutant/${mutant.id}`, seed);
  const claims = { ...allProfiles, release: mutant.release ?? newestRelease };
  const select = cases.map(({ id }) =>
    id === mutant.killedBy && mutant.axis ? `${id}[${mutant.axis}]` : id,
  );
  const settings = {
    claims,
    seed,
    ...(mutant.axis && { select }),
    failFast: untilKilled,
    openReference: undefined,
  };
  const { results } = await simRun(subject, cases, {}, settings).finally(() => subject.stop());
  const failed = results.filter(isFailure);
  const own = failed.filter((result) => result.caseId === mutant.killedBy);
  const first = own.find((result) => isKill(result, mutant.requirement));
  // An earlier axis value has failed under another requirement.
  if (!first && own.length > 0 && untilKilled)
    return await killOf(mutant, cases, { seed, untilKilled: false });

  const test = first && caseName(first.caseId, first.axes);
  const failedControl = test && (await failureWithout(mutant, cases, { ...settings, select: [test] }));
  return {
    killers: [...new Set(failed.map((result) => result.caseId))],
    killed: test !== undefined && failedControl === undefined,
    ...(test && !failedControl && { test }),
    failedControl,
    kitBugs: results.filter((r) => r.verdict === 'kit-fault').map((r) => `${r.caseId}: ${r.reason ?? ''}`),
  };
}

/** Runs the selected test on the unchanged reference, and describes its result unless it passes. */
async function failureWithout(
  mutant: Mutant,
  cases: readonly CaseDefinition[],
  settings: Partial<RunOptions>,
): Promise<string | undefined> {
  const reference = await openSimulated({ release: newestRelease, ...mutant }, undefined, settings.seed);
  const own = cases.filter(({ id }) => id === mutant.killedBy);
  const { results } = await simRun(reference, own, {}, settings);
  if (results.length === 0) return `${mutant.killedBy} did not run`;
  return results.filter(({ verdict }) => verdict !== 'pass').map(lineOf)[0];
}
