/** Runs given rounds of faults on three simulated brokers whose responses a test can change. */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { roundValues } from '../../conformance/faults/rounds/round.ts';
import { type Limitation, withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { faultRounds } from '../../conformance/properties/models/fault-rounds.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import type { RunListener } from '../../conformance/runner/execution/run-options.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';

type LimitationOf = (hasStopped: (least?: number) => boolean) => Limitation;

export const onThree = faultRounds[0]!;

/** The first value of each field of a round. */
export const simplest = Object.fromEntries(
  Object.entries(roundValues).map(([name, [first]]) => [name, first]),
);

/** Returns a case that runs these rounds. Their other fields have the simplest values. */
export const caseOfRounds = (...rounds: readonly object[]): CaseDefinition =>
  savedCase(
    'own/rounds',
    onThree,
    rounds.map((round) => ({ do: 'round', ...simplest, until: 'clients', ...round })),
  );

/**
 * Runs the case, and returns its result with what the run has seen. `limitationOf` gets a function that says
 * whether a node has been stopped.
 */
export async function run(
  definition: CaseDefinition,
  limitationOf: LimitationOf = () => ({ apis: [] }),
  more: Partial<Subject> = {},
) {
  const inner = await openSimulated(isrClaims, '?brokers=3&combined', seed);
  const stopsMs: number[] = [];
  const call: Subject['call'] = (name, args) => {
    if (name === 'node.stop') stopsMs.push(inner.virtualMs!());
    return inner.call(name, args);
  };
  const hasStopped = (least = 1): boolean => stopsMs.length >= least;
  const subject = withLimitations({ ...inner, call }, [limitationOf(hasStopped)], 3);
  const scenarios: unknown[] = [];
  const lateWaits: unknown[] = [];
  const keepEvidence: RunListener['keepEvidence'] = ({ executed }) => {
    scenarios.push(...(executed.scenarios ?? []));
    return [];
  };
  const { results, faults } = await simRun(
    { ...subject, ...more },
    [definition],
    { keepEvidence, late: (wait) => lateWaits.push(wait) },
    { claims: isrClaims },
  );
  const failed = results[0]!.checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req);
  return { ...results[0], failed: [...new Set(failed)], scenarios, faults, lateWaits, stopsMs };
}

/** Changes the rows of a response from the first stop on, for as long as `lasts` says. */
export const changing =
  (api: string, path: string, change: Tree, lasts = (): boolean => true): LimitationOf =>
  (hasStopped) => ({
    apis: [api],
    response: (body) =>
      hasStopped() && lasts() ? withRows(body, path, (row) => ({ ...row, ...change })) : body,
  });
