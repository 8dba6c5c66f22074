/**
 * Shrinks the scenario (the random steps) of a failure that may have damaged the whole cluster. The usual
 * shrinking tries shorter scenarios on new topics of the same cluster, which proves nothing then. So here
 * each shorter scenario gets a new cluster.
 *
 * Shape   each attempt is a run of its own, as with `--cases`. A shorter scenario is saved at once, so an
 *         interruption keeps it.
 */

import { isDeepStrictEqual } from 'node:util';
import { failsRun } from '../../conformance/judging/problem.ts';
import { openProblemsOf } from '../../conformance/judging/verdict/problems/problems.ts';
import { shrinkSteps } from '../../conformance/properties/scenarios/draw.ts';
import {
  type Model,
  type Scenario,
  type Step,
  scenarioOf,
  stepsText,
} from '../../conformance/properties/scenarios/model.ts';
import { savedCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models } from '../../conformance/properties/scenarios/models.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { saveScenario } from '../../conformance/reports/report-folder.ts';
import { addOwnCases } from '../../conformance/runner/suite.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import type { SubjectRun } from './run-report.ts';
import { type RunRequest, runSubject } from './run-subject.ts';

const shownSteps = 3;
/** The limit on shorter scenarios, including those that do not run because they were tried before. */
const mostCandidates = 200;

let attempts = 0;

/** Runs the steps on a new cluster, and returns the causes of their failures, the most serious first. */
async function causesOf(request: RunRequest, model: Model, steps: readonly Step[]): Promise<string[]> {
  if (request.signal?.aborted) return [];
  const id = `own/attempt-${++attempts}`;
  addOwnCases([savedCase(id, model, steps)]);
  const { path: out, remove } = temporaryDirectory('ktck-');
  const { report } = await runSubject({
    ...request,
    out,
    selection: { select: [id], skip: request.selection.skip, reqs: [], levels: [] },
    progress: new Progress({ write: () => undefined, isTTY: false, colour: false, columns: 100 }),
    hold: undefined,
    keepData: undefined,
  }).finally(remove);
  if (!report || request.signal?.aborted) return [];
  const cases = report.cases.filter(({ caseId }) => caseId === id);
  return entriesOf({ cases }).map(
    ({ requirement, title, consequence }) => `${requirement ?? title} ${consequence}`,
  );
}

/** Shrinks a failing scenario with a new cluster for each attempt, and saves the result. */
async function shrink(
  request: RunRequest,
  folder: string,
  model: Model,
  steps: readonly Step[],
): Promise<void> {
  const { progress } = request;
  const budget = model.attemptsOnNewClusters!;
  progress.note(
    `Shrinking ${steps.length} steps of ${model.name} on up to ${budget} new clusters. Ctrl-C keeps what is saved.`,
  );
  const [cause] = await causesOf(request, model, steps);
  if (cause === undefined) return progress.note('The steps have not failed again, and stay as they are.');
  let [smallest, left] = [steps, budget - 1];
  const tried = new Set(['']);
  const stillFails = async (part: readonly Step[]): Promise<boolean> => {
    const changes = changesOf(smallest, part);
    // A change of values that was tried once is not tried again after each other change.
    const key = changes ?? JSON.stringify(part);
    if (tried.has(key) || left-- <= 0) return false;
    tried.add(key);
    const fails = (await causesOf(request, model, part)).includes(cause);
    if (request.signal?.aborted) return false;
    const text = changes ?? `${part.length} of ${smallest.length} steps`;
    progress.note(`  ${fails ? 'still fails' : 'does not fail in the same way'} with ${text}`);
    if (!fails) return false;
    smallest = part;
    progress.note(`Saved ${saveScenario(folder, scenarioOf(model, part))}`);
    return true;
  };
  await shrinkSteps(model, steps, stillFails, mostCandidates);
  if (smallest.length > shownSteps) return;
  progress.note('The scenario that was saved last has these steps:');
  for (const step of smallest) progress.note(`  ${stepsText([step])}`);
}

/** Names the values in which two scenarios differ, if both have the same number of steps. */
function changesOf(before: readonly Step[], after: readonly Step[]): string | undefined {
  if (before.length !== after.length) return undefined;
  const changesAt = (step: Step, at: number): string[] =>
    Object.entries(step)
      .filter(([name, value]) => !isDeepStrictEqual(value, before[at]![name]))
      .map(([name, value]) => `${name}: ${JSON.stringify(value)} in step ${at + 1}`);
  return after.flatMap(changesAt).join(', ');
}

/**
 * Shrinks the last saved scenario of each model that needs new clusters for that and has a new failure in the
 * run.
 */
export async function shrinkOnNewClusters(
  request: RunRequest,
  { report, folder, scenarios }: SubjectRun,
): Promise<void> {
  for (const model of models.filter(({ attemptsOnNewClusters }) => attemptsOnNewClusters)) {
    const isNew = report?.cases.some(
      (result) =>
        result.caseId.startsWith(`properties/${model.name}`) && openProblemsOf(result).some(failsRun),
    );
    const { steps = [] } = (scenarios.findLast((each) => each.model === model.name) ??
      {}) as Partial<Scenario>;
    if (!isNew || steps.length < 2) continue;
    // An error while shrinking must not hide the failure that was found.
    await shrink(request, folder, model, steps).catch((error: Error) =>
      request.progress.note(`Shrinking has ended: ${error.message}`),
    );
  }
}
