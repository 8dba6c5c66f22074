/**
 * Goal    drawn steps can be repeated, saved and shrunk, and a scenario gives verdicts only for what it has
 *         checked.
 * Method  the real models for drawing; a model without requests for the rest.
 *         tests/external/models.external.ts runs them on mutants.
 */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { CaseEnded, unexpected } from '../../conformance/driver/endings.ts';
import { afterRestart } from '../../conformance/faults/rounds/requirements.ts';
import { faultChecks, workloadChecks } from '../../conformance/faults/situation-cases.ts';
import { faultRounds } from '../../conformance/properties/models/fault-rounds.ts';
import { drawSteps, shrinkSteps } from '../../conformance/properties/scenarios/draw.ts';
import { between, listOf } from '../../conformance/properties/scenarios/fields.ts';
import { hasFaults, kindsOf, scenarioOf, stepKind } from '../../conformance/properties/scenarios/model.ts';
import { drawnCase, savedCase, writtenCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models, scenarioSchema } from '../../conformance/properties/scenarios/models.ts';
import { firstOfEachAxis } from '../../conformance/runner/parameters.ts';
import { allProfiles, lineOf, simRun } from '../support/sim-run.ts';

const isScenario = new Ajv2020().compile(scenarioSchema());

test.each(models)(
  '$name draws every kind of step, the same for a seed, in the form of the schema',
  async (model) => {
    const steps = await drawSteps(model, 1, true);
    const drawn = Object.entries(kindsOf(model)).filter(([, { count }]) => count > 0);
    expect(new Set(steps.map((step) => step.do))).toEqual(new Set(drawn.map(([name]) => name)));
    expect(await drawSteps(model, 1, true)).toEqual(steps);
    expect(await drawSteps(model, 2, true)).not.toEqual(steps);
    expect(hasFaults(model, await drawSteps(model, 1, false))).toBe(false);
    expect(
      isScenario(JSON.parse(JSON.stringify(scenarioOf(model, steps)))),
      JSON.stringify(isScenario.errors),
    ).toBe(true);
    expect(isScenario(scenarioOf(model, [{ ...steps[0], banana: 1 }]))).toBe(false);
  },
);

/** The requirements in a file of `models`, and in those beside it that it imports. */
function requirementsIn(file) {
  const source = readFileSync(
    new URL(`../../conformance/properties/models/${file}`, import.meta.url),
    'utf8',
  );
  const beside = file.includes('/') ? [] : [...source.matchAll(/from '\.\/(.+)'/g)];
  const imported = beside.flatMap(([, other]) => requirementsIn(other));
  return [...imported, ...[...source.matchAll(/'([A-Z]+-\d{3})'/g)].map(([, id]) => id)];
}

const isMixed = ({ name }) => name.startsWith('mixed');

test('the mixed models declare every requirement that a rare step may check', () => {
  const cwd = join(import.meta.dirname, '../../conformance');
  const files = globSync('{faults,properties/models/mixed}/**/*.ts', {
    cwd,
    exclude: ['faults/rounds/**'],
  });
  const source = files.map((file) => readFileSync(join(cwd, file), 'utf8')).join();
  // The runner takes the requirement of a wait without its declaration.
  const awaited = ['GUA-013', 'GUA-029', 'GUA-060', 'ISR-008', 'REG-006', 'RAS-003', 'TOP-024'];
  const named = [...source.matchAll(/'([A-Z]+-\d{3})(\.\d)?'/g)].map(([, id]) => id);
  const checked = named.filter((id) => !awaited.includes(id));
  const declared = models
    .filter(isMixed)
    .flatMap(({ checks, faults, mayViolate }) => [...checks, ...faults.checks, ...mayViolate]);
  expect(new Set(checked)).toEqual(new Set(declared));
});

test('the rounds of faults declare every requirement that they compare', () => {
  const cwd = join(import.meta.dirname, '../../conformance/faults/rounds');
  const files = globSync('**/*.ts', { cwd, exclude: ['requirements.ts', '*.test.ts'] });
  const source = files.map((file) => readFileSync(join(cwd, file), 'utf8')).join();
  const compared = [...source.matchAll(/'((?!ACK)[A-Z]+-\d{3})'/g)].map(([, id]) => id);
  const ofRestarts = faultRounds.at(-1).mayViolate.filter((id) => afterRestart[id] === id);
  const declared = [...faultRounds[0].faults.checks, ...faultRounds[0].mayViolate, ...ofRestarts];
  // The runner checks these, and the rounds also run situations.
  const elsewhere = ['GUA-015', 'GUA-022', ...workloadChecks, ...faultChecks];
  expect(new Set([...compared, ...elsewhere])).toEqual(
    new Set(declared.filter((id) => !id.startsWith('ACK'))),
  );
});

// The generated requests take only some invariants from the file of the administration.
test.each(
  models.filter((model) => !isMixed(model) && !/^(requests|fault-rounds|majorities)/.test(model.name)),
)('$name declares every requirement that a rare step may check', ({ name, checks, faults }) => {
  const file = name.startsWith('administration') ? 'administration/invariants.ts' : `${name}.ts`;
  expect(new Set(requirementsIn(file))).toEqual(new Set([...checks, ...(faults?.checks ?? [])]));
});

/** Its only state is the context. */
const modelWith = (steps) => ({
  name: 'numbers',
  why: 'for this test',
  checks: ['PRD-007', 'PRD-009', 'PRD-029'],
  apis: {},
  steps,
  begin: async (context) => context,
  end: async () => undefined,
});

async function runScenario(definition, options) {
  const scenarios = [];
  const keepEvidence = ({ executed }) => {
    scenarios.push(...executed.scenarios);
    return [];
  };
  const { results } = await simRun(await openSimulated(allProfiles), [definition], { keepEvidence }, options);
  const { verdict, checks } = results[0];
  return {
    verdict,
    checks: checks.map((check) => `${check.req} ${check.verdict}`),
    steps: scenarios[0]?.steps,
    saved: scenarios.map(({ steps }) => steps),
  };
}

const numbers = { numbers: listOf(between(0, 100), 1, 5) };
/** fast-check does not remove the end of a list, but makes it as simple as it can be. */
const withoutZeros = (step) => step.numbers.filter(Boolean);
const isSmall = (step) => step.numbers.every((number) => number < 50);

test('a failure shrinks to one step with the simplest values', async () => {
  const add = stepKind(30, numbers, async (context, step) =>
    context.check('PRD-007', 'it', isSmall(step), true),
  );
  const { verdict, steps } = await runScenario(drawnCase(modelWith({ add }), 1));
  expect([verdict, steps.map(withoutZeros)]).toEqual(['fail', [[50]]]);
});

test('a closed connection is shrunk and saved like a wrong answer', async () => {
  const add = stepKind(
    30,
    numbers,
    async (_, step) => isSmall(step) || unexpected('closed', 'it was closed'),
  );
  const { verdict, steps } = await runScenario(drawnCase(modelWith({ add }), 1));
  expect([verdict, steps.map(withoutZeros)]).toEqual(['fail', [[50]]]);
});

test.each([
  [
    'a loss',
    (context) => context.check('PRD-009', 'it', [], ['a'], 'log'),
    { checks: ['PRD-007 fail', 'PRD-009 fail'] },
  ],
  [
    'a crash',
    () => Promise.reject(new CaseEnded({ kind: 'gone', how: 'crash', message: 'x' })),
    { verdict: 'crash' },
  ],
])('%s counts that only one attempt of shrinking meets', async (_, strike, wanted) => {
  let runs = 0;
  const add = stepKind(1, numbers, async (context) =>
    ++runs === 2 ? await strike(context) : context.check('PRD-007', 'it', 1, 2),
  );
  expect(await runScenario(drawnCase(modelWith({ add }), 1))).toMatchObject(wanted);
});

test('a loss is not shrunk to a milder failure of its requirement', async () => {
  const add = stepKind(1, numbers, async (context, step) =>
    context.check('PRD-009', 'it', [], ['a'], step.numbers.some((each) => each > 0) ? 'log' : 'other'),
  );
  expect((await runScenario(drawnCase(modelWith({ add }), 1))).steps).toEqual([{ do: 'add', numbers: [1] }]);
});

test('a failure counts although its scenario becomes untestable afterwards', async () => {
  const add = stepKind(1, {}, async (context) => {
    context.advise('PRD-009', 'it', 1, 2);
    context.untestable('it cannot go on');
  });
  expect((await runScenario(drawnCase(modelWith({ add }), 1))).verdict).toBe('fail');
});

test('shrinking makes no more attempts than its budget', async () => {
  let attempts = 0;
  const [model] = models;
  await shrinkSteps(model, await drawSteps(model, 1, false), async () => ++attempts < 0, 7);
  expect(attempts).toBe(7);
});

const checking = modelWith({
  holds: stepKind(1, {}, async (context) => context.check('PRD-007', 'it', 1, 1)),
  fails: stepKind(1, {}, async (context) => context.check('PRD-009', 'it', 1, 2)),
  refuses: stepKind(0, {}, async (context) => context.check('PRD-009', 'it', 90, 47, 'error')),
  accepts: stepKind(0, {}, async (context) => context.check('PRD-009', 'it', 0, 47, 'error')),
  warns: stepKind(1, {}, async (context) => context.advise('PRD-029', 'it', 1, 2)),
});

test.each([
  ['holds', 'pass', ['PRD-007 pass']],
  ['warns holds', 'warn', ['PRD-007 pass', 'PRD-029 warn']],
  ['warns fails holds', 'fail', ['PRD-009 fail', 'PRD-029 warn']],
  ['refuses refuses holds', 'fail', ['PRD-007 pass', 'PRD-009 fail']],
  ['accepts holds', 'fail', ['PRD-009 fail']],
])('the steps "%s" give %s, and no verdict for what they do not check', async (kinds, verdict, checks) => {
  const steps = kinds.split(' ').map((kind) => ({ do: kind }));
  expect(await runScenario(savedCase('own/x', checking, steps))).toMatchObject({ verdict, checks });
});

test.each([
  ['holds holds', 'pass'],
  ['holds skips', 'inconclusive'],
  ['warns skips', 'inconclusive'],
  ['holds misses', 'inconclusive'],
  ['holds stops holds', 'inconclusive'],
  ['skips fails', 'fail'],
])('the written steps "%s" give %s', async (kinds, verdict) => {
  const model = modelWith({
    ...checking.steps,
    skips: stepKind(0, {}, async (context) => context.skipStep('it lacks an API')),
    misses: stepKind(0, {}, async (context) => context.noteGap('not-occurred', 'the fault', 'all')),
    stops: stepKind(0, {}, async (context) => context.check('PRD-029', 'it', 1, 2)),
  });
  const steps = kinds.split(' ').map((kind) => ({ do: kind }));
  expect(await runScenario(writtenCase('own/x', model, steps))).toMatchObject({ verdict });
});

test('a drawn scenario goes on past a failure, and reports and saves each failure once', async () => {
  const failing = (requirement) => stepKind(3, {}, async (context) => context.check(requirement, 'it', 1, 2));
  const model = modelWith({ one: failing('PRD-007'), other: failing('PRD-009') });
  const { checks, saved } = await runScenario(drawnCase(model, 1));
  expect(checks).toEqual(['PRD-007 fail', 'PRD-009 fail']);
  expect(saved).toHaveLength(2);
  expect(saved).toEqual(expect.arrayContaining([[{ do: 'one' }], [{ do: 'other' }]]));
});

test('a violation outside the claimed profiles is neither shrunk nor saved', async () => {
  const stall = stepKind(3, {}, async (context) => context.advise('ISR-020', 'it', 1, 2));
  const definition = drawnCase({ ...modelWith({ stall }), checks: ['PRD-007', 'ISR-020'] }, 1);
  const claims = { ...allProfiles, profiles: ['protocol'] };
  expect(await runScenario(definition, { claims })).toMatchObject({
    checks: ['ISR-020 inapplicable'],
    saved: [],
  });
});

test('the consumers of one group give no verdict where each wait is long', async () => {
  const model = models.find(({ name }) => name === 'one-group');
  const cases = [firstOfEachAxis(drawnCase(model), allProfiles.release)];
  const near = await openSimulated(allProfiles);
  const call = (name, args) =>
    near.call(name, name === 'wire.receive' ? { ...args, timeoutMs: args.timeoutMs + 4_000 } : args);
  const { results } = await simRun({ ...near, call }, cases);
  expect(results.map(lineOf)).toEqual([
    expect.stringContaining('untestable: a round of the consumers takes'),
  ]);
});
