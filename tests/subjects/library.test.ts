/**
 * Runs the cases for libraries on the mechanisms of the reference broker, and again with wrong answers to one operation at a time: every
 * case must fail for one of them. The models must also find bugs that need a sequence.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { referenceLibrary } from '../../adapters/reference-library/reference-library.ts';
import { testSubject } from '../../cli/test-subject.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { savedLibraryCase } from '../../conformance/library/cases/model-cases.ts';
import type { LibraryCase } from '../../conformance/library/library-case.ts';
import { libraryCases } from '../../conformance/library/library-cases.ts';
import { libraryModels } from '../../conformance/properties/library/library-models.ts';
import type { CaseResult } from '../../conformance/runner/result.ts';
import { runLibrary } from '../../conformance/runner/scheduling/run-library.ts';
import { endAll, start } from '../support/children.ts';
import { logBugs, smallLog } from '../support/small-log.ts';

const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-library-'));
afterAll(() => rmSync(workDirectory, { recursive: true, force: true }));
const options = { seed: 1, allowRemote: [], workDirectory, progress: () => undefined };
const reference = await referenceLibrary.open('builtin:library', options);
afterAll(() => reference.stop());
afterAll(endAll);

/** The cases for which the reference has no code. */
const ofClients = [
  'groups/assignor-cooperative-sticky',
  'groups/assignor-roundrobin',
  'groups/assignor-sticky',
  'produce/partition-of-a-key',
  'records/decode-varints',
];

/** The scenarios that the runs have saved. */
const saved = [];

/** The same value with other numbers, flags and bytes, and shorter lists. */
function altered(value: unknown): unknown {
  if (typeof value === 'number') return value <= 0 ? 1 : value - 1;
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'string' && /^[A-Z_]{6,21}$/.test(value)) return value; // The name of a state.
  if (typeof value === 'string' && /^[\w-]{22}$/.test(value))
    return `${value[0] === 'A' ? 'B' : 'A'}${value.slice(1)}`;
  if (typeof value === 'string')
    return /^-?\d+$/.test(value) ? String(BigInt(value) + 1n) : value.slice(0, -8);
  if (Array.isArray(value)) return value.slice(1).map(altered);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, altered(inner)]));
}

/** The subject with wrong answers to one operation. */
const faultyIn = (subject: LibrarySubject, faulty: string): LibrarySubject => ({
  ...subject,
  call: async (operation, args) => {
    const answer = await subject.call(operation, args);
    if (operation !== faulty || 'unsupported' in answer) return answer;
    return ('ok' in answer ? altered(answer) : { error: { code: 'OTHER', message: '' } }) as typeof answer;
  },
});

/** The case with the first value of each axis. */
const briefly = (definition: LibraryCase): LibraryCase => ({
  ...definition,
  axes: Object.fromEntries(
    Object.entries(definition.axes ?? {}).map(([name, values]) => [name, values.slice(0, 1)]),
  ),
});

/** Each case runs under a release that it is about. */
async function run(subject: LibrarySubject, cases = libraryCases): Promise<readonly CaseResult[]> {
  const [older, newer] = [cases.filter(({ until }) => until), cases.filter(({ until }) => !until)];
  return [...(await runAs('4.3.1', subject, newer)), ...(await runAs('3.9.2', subject, older))];
}

async function runAs(release: string, subject: LibrarySubject, cases: readonly LibraryCase[]) {
  const { results } = await runLibrary({
    subject,
    cases,
    select: [],
    claims: { profiles: ['protocol', 'disk', 'apache'], release },
    seed: 1,
    failFast: false,
    workDirectory,
    started: () => undefined,
    judged: () => undefined,
    keepScenario: (scenario) => void saved.push(scenario),
    store: () => ({ path: 'evidence/x.bin', sha256: '' }),
  });
  return results;
}

const casesNamed = (...ids: string[]) => libraryCases.filter(({ id }) => ids.includes(id));
const verdictsOf = (results: readonly CaseResult[]) => [...new Set(results.map(({ verdict }) => verdict))];

test('the reference passes every case for which it has code, and each of them can fail', async () => {
  const others = (await run(reference)).filter(({ verdict }) => verdict !== 'pass');
  expect(others.map(({ caseId, verdict }) => `${caseId} ${verdict}`)).toEqual(
    ofClients.map((id) => `${id} inapplicable`),
  );
  const failed = new Set<string>();
  for (const operation of reference.operations) {
    const cases = libraryCases.filter(
      ({ id, operations, anyOperations = [] }) =>
        [...operations, ...anyOperations].includes(operation) && !failed.has(id),
    );
    for (const { caseId, verdict } of await run(faultyIn(reference, operation), cases.map(briefly)))
      if (verdict === 'fail') failed.add(caseId);
  }
  expect(libraryCases.map(({ id }) => id).filter((id) => !failed.has(id))).toEqual(ofClients);
}, 180_000);

test.each(logBugs)('a log that %s fails within eight steps, which a correct log passes', async (bug) => {
  const [faulty, correct] = [await smallLog(bug).open('', options), await smallLog().open('', options)];
  saved.length = 0;
  expect(verdictsOf(await run(faulty, casesNamed('properties/log-with-faults')))).toEqual(['fail']);
  expect(saved).not.toEqual([]);
  for (const { model, steps } of [...saved]) {
    expect(steps.length).toBeLessThanOrEqual(8);
    const replay = [
      savedLibraryCase(
        'own/saved',
        libraryModels.find(({ name }) => name === model),
        steps,
      ),
    ];
    expect(verdictsOf(await run(faulty, replay))).toEqual(['fail']);
    expect(verdictsOf(await run(correct, replay))).toEqual(['pass']);
  }
});

test('fuzz saves the failure of a library, and vitest replays it', async () => {
  const [adapter, out] = [join(workDirectory, 'adapter.mjs'), join(workDirectory, 'fuzz')];
  const source = new URL('../support/small-log.ts', import.meta.url);
  writeFileSync(adapter, `import { smallLog } from '${source}'; export default smallLog('${logBugs[0]}');`);
  const { status, stderr } = await start(['fuzz', '--adapter', adapter, '--seed', '1', '--out', out]).ended;
  expect(status, stderr).toBe(1);
  const bodies = [];
  const words = [
    '--adapter',
    adapter,
    '--cases',
    join(out, 'scenarios'),
    '--select',
    'own/*',
    '--out',
    `${out}-again`,
  ];
  await testSubject({ test: (_, body) => bodies.push(body) }, words);
  expect(bodies[0]).toThrow(/after cut-tail/);
}, 120_000);

const offering = (operation: string): LibrarySubject => ({ ...reference, operations: new Set([operation]) });

/** Each bug hides a part of the request from the reference. */
const races = [
  [
    'cluster',
    'controller.alterPartition',
    'FEN-003',
    ({ state, input }) => {
      input.partitionEpoch = state.partition.partitionEpoch;
    },
  ],
  [
    'cluster',
    'controller.heartbeats',
    'FEN-002',
    ({ state, input }) => {
      input[0].brokerEpoch = state.brokers.find(({ id }) => id === input[0].brokerId)?.epoch ?? '0';
    },
  ],
  [
    'cluster',
    'leader.replicate',
    'FET-010',
    ({ input }) => {
      for (const event of input.filter((each) => each.event === 'fetch')) event.currentLeaderEpoch = -1;
    },
  ],
  [
    'cluster',
    'follower.applyFetch',
    'REP-001',
    ({ input }) => {
      input.divergingEpoch = null;
    },
  ],
  [
    'quorum',
    'quorum.vote',
    'QUO-055',
    ({ state }) => {
      state.votedId = -1;
    },
  ],
  [
    'quorum',
    'quorum.commit',
    'QUO-005',
    ({ config }) => {
      config.epochStartOffset = '0';
    },
  ],
  [
    'leader-and-isr',
    'broker.leaderAndIsr',
    'CTL-011',
    ({ state, input }) => {
      input.controllerEpoch = Math.max(input.controllerEpoch, state.controllerEpoch);
    },
  ],
];

test.each(races)(
  'the model %s checks %s alone, and finds a violation of %s',
  async (model, operation, requirement, hide) => {
    const cases = casesNamed(`properties/${model}`);
    expect(verdictsOf(await run(offering(operation), cases))).toEqual(['pass']);
    const call = async (name, args) => {
      const changed = structuredClone(args);
      hide(changed);
      return await reference.call(name, changed);
    };
    const checks = (await run({ ...offering(operation), call }, cases)).flatMap((result) => result.checks);
    expect(checks.filter(({ verdict }) => verdict === 'fail').map(({ req }) => req)).toContain(requirement);
  },
  60_000,
);

test('a model does not pass if the library supports none of its requests', async () => {
  const call = async () => ({ unsupported: { feature: 'this', reason: 'not yet' } });
  const results = await run(
    { ...reference, call },
    libraryCases.filter(({ isDrawn }) => isDrawn),
  );
  expect(verdictsOf(results)).toEqual(['inapplicable']);
});
