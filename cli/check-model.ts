/**
 * Tests a library, such as an implementation of the log, inside a user's own test. A model generates random
 * sequences of operations, and says which result each must have.
 *
 * Shape   each run is the case `properties/<model>` with the next seed, so steps are generated and shrunk as
 *         in `ktck run`.
 * Errors  `TypeError` if the model cannot run as asked; `Error` with the seed and the shrunk steps if it
 *         fails, or with the reason if a given step cannot be performed.
 */
import { randomInt } from 'node:crypto';
import { inspect } from 'node:util';
import { chanceOf } from '../conformance/driver/chance.ts';
import { CaseEnded } from '../conformance/driver/endings.ts';
import type { LibrarySubject } from '../conformance/driver/library/subject.ts';
import type { PlugIn } from '../conformance/driver/subject/plug-in.ts';
import { isEnforced } from '../conformance/judging/claims.ts';
import {
  drawnLibraryCase,
  modelCases,
  savedLibraryCase,
} from '../conformance/other-subjects/library-cases/cases/model-cases.ts';
import type { LibraryCase } from '../conformance/other-subjects/library-cases/library-case.ts';
import type { ModelSteps } from '../conformance/properties/library/generated/step-types.ts';
import { libraryModels } from '../conformance/properties/library/library-models.ts';
import type { Scenario, Step } from '../conformance/properties/scenarios/model.ts';
import { StepCoverage } from '../conformance/properties/scenarios/skipped-steps.ts';
import { stepsSchema } from '../conformance/properties/scenarios/steps-schema.ts';
import { executeOnLibrary } from '../conformance/runner/other-subjects/library-attempt.ts';
import { callOf } from '../conformance/runner/other-subjects/library-calls/call-text.ts';
import { claimsFor } from '../conformance/runner/other-subjects/run-library.ts';
import { temporaryDirectory } from '../reference/hosts/node/launch/temporary-directory.ts';
import { newestRelease } from '../spec/protocol/releases.ts';
import { unknownOption } from '../spec/protocol/similar-name.ts';
import { profiles } from '../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../spec/requirements/index.ts';
import { checked } from './io/schema-check.ts';

/**
 * Says which sequences `checkModel` runs: generated ones, or the given steps.
 *
 * @example
 * ```ts
 * await checkModel(adapter, 'log', { seed: 7, runs: 100 });
 * await checkModel(adapter, 'log', { steps: [{ do: 'roll' }, { do: 'flush' }] });
 * ```
 */
export interface ModelOptions {
  /** The seed of the first sequence; each later one has the next. By default it is random. */
  readonly seed?: number;
  /** The number of sequences, by default 10. */
  readonly runs?: number;
  /** One sequence to run instead, as a failure has printed it. */
  readonly steps?: readonly { readonly do: string; readonly [field: string]: unknown }[];
}

/** Makes the compiler check the steps that are written in a call. Others are checked when they run. */
type TypedOptions<Model extends keyof ModelSteps, Kind extends string> = Omit<ModelOptions, 'steps'> & {
  readonly steps?: string extends Kind
    ? readonly { readonly do: Kind; readonly [field: string]: unknown }[]
    : ModelSteps[Model];
};

const defaultRuns = 10;

/**
 * Runs generated sequences of operations on an adapter from `defineLibrary`, and compares each answer with a
 * model. If a MUST is violated, it shrinks the sequence, and throws an error with the requirement, the seed
 * and the steps. It also throws if it cannot perform one of the given `steps`. After random sequences it
 * prints a warning with the kinds of steps that it could never perform.
 *
 * @param model The name of a model, such as `log`. {@link ModelSteps} lists the models, each with its steps.
 * @param options The seed and the number of runs, or the steps to run: see {@link ModelOptions}.
 * @example
 * ```ts
 * import { checkModel } from 'kafka-tck/properties';
 * test('the log keeps its records', () => checkModel(adapter, 'log'), 60_000);
 * ```
 */
export async function checkModel<Model extends keyof ModelSteps, Kind extends string = string>(
  adapter: PlugIn,
  model: Model,
  options: TypedOptions<Model, Kind> = {},
): Promise<void> {
  requireValid(options);
  const coverage = new StepCoverage();
  const definition = caseOf(model, options.steps, coverage);
  const { seed = randomInt(2 ** 31), runs = options.steps ? 1 : defaultRuns } = options;
  for (let run = 0; run < runs; run++) {
    const { problems, scenarios, cause, whyUntested } = await runOnce(adapter, definition, seed + run);
    if (options.steps && whyUntested !== undefined)
      throw new Error(`The model ${model} could not test these steps: ${whyUntested}.`);
    if (problems.length === 0) continue;
    const advice = options.steps ? [] : adviceOf(model, seed + run, scenarios);
    throw new Error([`The model ${model} failed.`, ...problems, ...advice].join('\n'), cause && { cause });
  }

  const lines = coverage.neverPerformed.map((text) => `\n  ${text}`);
  if (lines.length > 0) console.warn(`The model ${model} passed, but never performed:${lines.join('')}`);
}

function requireValid(options: ModelOptions): void {
  const { seed = 0, runs = 1, steps } = options;
  const unknown = unknownOption('checkModel', options, ['seed', 'runs', 'steps']);
  if (unknown !== undefined) throw new TypeError(unknown);
  if (!Number.isSafeInteger(seed)) throw new TypeError(`seed must be an integer, not ${inspect(seed)}.`);
  if (!Number.isSafeInteger(runs) || runs < 1)
    throw new TypeError(`runs must be a positive integer, not ${inspect(runs)}.`);
  if (steps !== undefined && (options.seed ?? options.runs) !== undefined)
    throw new TypeError('checkModel runs the given steps once: leave out seed and runs.');
}

/** Returns the case of the named model, or one that runs exactly these steps. */
function caseOf(name: string, steps: readonly Step[] | undefined, coverage: StepCoverage): LibraryCase {
  const names = modelCases.map(({ id }) => id.replace('properties/', ''));
  const drawn = modelCases[names.indexOf(name)];
  if (!drawn) throw new TypeError(`There is no model ${name}. The models are ${names.join(', ')}.`);
  const model = libraryModels.find((each) => each.name === name.replace(/-with-faults$/, ''))!;
  if (steps === undefined) return drawnLibraryCase(model, name !== model.name, coverage);

  const refuse = (why: string): Error => new TypeError(`These are not steps of the model ${name}: ${why}.`);
  checked({ type: 'object', properties: { steps: stepsSchema(model) } }, { steps }, refuse);
  return savedLibraryCase(drawn.id, model, steps);
}

/** Returns the lines that say how to repeat a failure, and how to keep it as a regression test. */
function adviceOf(model: string, seed: number, scenarios: readonly Scenario[]): string[] {
  const call = (options: string): string => `  await checkModel(adapter, '${model}', { ${options} });`;
  const lineOf = (step: Step): string =>
    `    ${inspect({ ...step }, { breakLength: Infinity, depth: null, compact: true })},\n`;
  const keep = scenarios
    .toSorted((a, b) => a.steps.length - b.steps.length)
    .slice(0, 1)
    .flatMap(({ steps }) => [
      'Keep the shortest scenario as a regression test:',
      call(`steps: [\n${steps.map(lineOf).join('')}  ]`),
    ]);
  return ['', 'Repeat it with its seed:', call(`seed: ${seed}, runs: 1`), ...keep];
}

interface Outcome {
  /** One sentence for each failure, with its steps on the lines below. */
  readonly problems: readonly string[];
  readonly scenarios: readonly Scenario[];
  /** The last exception of the library, for its stack. */
  readonly cause: Error | undefined;
  /** Says why a run without a failure proves nothing: a step was not performed, or no answer was checked. */
  readonly whyUntested: string | undefined;
}

/** Opens the library in a temporary directory, runs the case with one seed, and stops it. */
async function runOnce(adapter: PlugIn, definition: LibraryCase, seed: number): Promise<Outcome> {
  const folder = temporaryDirectory('ktck-model-');
  try {
    const subject = await open(adapter, seed, folder.path);
    return await perform(definition, subject, seed, folder.path).finally(async () => await subject.stop());
  } finally {
    await folder.remove();
  }
}

/** Opens the adapter, and throws a TypeError unless it connects to a library. */
async function open(adapter: PlugIn, seed: number, workDirectory: string): Promise<LibrarySubject> {
  const expected = 'checkModel takes the result of defineLibrary';
  if (typeof adapter?.open !== 'function') throw new TypeError(`${expected}.`);
  const options = { seed, workDirectory, allowRemote: [], progress: () => undefined };
  const subject = await adapter.open(adapter.scheme, options);
  if ('operations' in subject) return subject;
  await subject.stop();
  throw new TypeError(`${expected}. For a broker, use testSubject with --select 'properties/*'.`);
}

/** Throws a TypeError that names the operations which the case needs and the library lacks. */
function requireOperations(
  { id, operations, anyOperations, kills }: LibraryCase,
  subject: LibrarySubject,
): void {
  const lacking: string[] = operations.filter((operation) => !subject.operations.has(operation));
  if (anyOperations?.every((operation) => !subject.operations.has(operation)))
    lacking.push(`one of ${anyOperations.join(', ')}`);
  if (kills && !subject.kill) lacking.push('a function kill');
  if (lacking.length > 0) throw new TypeError(`For ${id}, ${subject.name} needs ${lacking.join(', ')}.`);
}

/** Runs the case on the library, and returns its violations and failing scenarios. */
async function perform(
  definition: LibraryCase,
  subject: LibrarySubject,
  seed: number,
  directory: string,
): Promise<Outcome> {
  requireOperations(definition, subject);
  const claims = claimsFor(definition, { profiles, release: newestRelease });
  const enforces = (id: RequirementId): boolean =>
    requirements[id].level === 'MUST' && isEnforced(requirements[id], claims);
  const scenarios: Scenario[] = [];
  let cause: Error | undefined;
  // An exception of the library ends the case as a failure, so that its steps are shrunk as after a wrong
  // answer.
  const call: LibrarySubject['call'] = async (operation, args) =>
    await subject.call(operation, args).catch((error: Error) => {
      cause = error;
      const message = `${operation} threw ${error}`;
      throw new CaseEnded({ kind: 'unexpected', diagnosis: 'no-answer', message });
    });
  const { trace, checked: exchanges } = await executeOnLibrary({
    definition,
    axis: {},
    subject: { ...subject, call },
    directory,
    random: chanceOf(seed, definition.id),
    enforces,
    keepScenario: (scenario) => void scenarios.push(scenario as unknown as Scenario),
  });
  const violations = trace.observations
    .filter(({ passed, requirement }) => !passed && enforces(requirement))
    .map(({ requirement: id, at, actual, expected }) => {
      const exchange = exchanges.get(at);
      const lines = exchange ? callOf(exchange).lines : [];
      const steps = exchange?.scenario?.steps ?? 0;
      const head = `${id} ${requirements[id].title}: ${exchange?.about ?? at} is ${actual}, expected ${expected}`;
      return {
        steps,
        text: [head, ...lines.map(({ label, text }) => `  ${label.padEnd(10)}${text}`)].join('\n'),
      };
    })
    .sort((a, b) => a.steps - b.steps)
    .map(({ text }) => text);
  const ending = trace.error?.message ?? (trace.ending && new CaseEnded(trace.ending).message);
  const problems = ending === undefined ? violations : [...violations, ending];
  const isUnchecked = problems.length === 0 && trace.observations.length === 0;
  const unchecked = isUnchecked
    ? 'none of them gets an answer of the library that the model checks'
    : undefined;
  const whyUntested = trace.ending?.kind === 'inconclusive' ? ending : unchecked;
  return { problems, scenarios, cause, whyUntested };
}
