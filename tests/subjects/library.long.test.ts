/**
 * Runs the cases for libraries on the mechanisms of the reference broker, and again with wrong answers to one
 * operation at a time: every case must fail for one of them. The models must also find bugs that need a
 * sequence.
 */

import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { testSubject } from '../../cli/test-subject.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { leftOutOf } from '../../conformance/judging/attempts.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { savedLibraryCase } from '../../conformance/other-subjects/library-cases/cases/model-cases.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { libraryModels } from '../../conformance/properties/library/library-models.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { linesOf } from '../../conformance/reports/entry-text.ts';
import { parseBatches } from '../../conformance/wire/batch.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { bufferedLog } from '../support/buffered-log.ts';
import { endAll, start } from '../support/children.ts';
import { kafkajsLibrary } from '../support/kafkajs-library.ts';
import { briefly, casesNamed, libraryRuns, verdictsOf } from '../support/library-runs.ts';
import { oneFileLog } from '../support/one-file-log.ts';
import { everyNth } from '../support/sim-run.ts';
import { logBugs, smallLog } from '../support/small-log.ts';

const { workDirectory, options, reference, saved, offering, wrapping, run } = await libraryRuns();
afterAll(endAll);

/** The cases for which the reference has no code. */
const ofClients = [
  'groups/assignor-cooperative-sticky',
  'groups/assignor-roundrobin',
  'groups/assignor-sticky',
  'produce/partition-of-a-key',
  'records/decode-varints',
];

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

const savedCase = (model: string, steps) =>
  savedLibraryCase(
    'own/saved',
    libraryModels.find(({ name }) => name === model),
    steps,
  );
const withVerdict = (wanted: string, results: readonly CaseResult[]) => [
  ...new Set(
    results.flatMap(({ checks }) => checks).flatMap(({ req, verdict }) => (verdict === wanted ? req : [])),
  ),
];

test('the reference passes every case for which it has code, and each of them can fail', async () => {
  const results = await run(reference);
  const met = withVerdict(
    'pass',
    results.filter(({ isDrawn }) => isDrawn),
  );
  expect(libraryModels.flatMap(({ conditional }) => conditional).filter((id) => !met.includes(id))).toEqual(
    [],
  );
  const others = results.filter(({ verdict }) => verdict !== 'pass');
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

test.each(everyNth(3, logBugs))(
  'a log that %s fails within eight steps, which a correct log passes',
  async (bug) => {
    const [faulty, correct] = [await smallLog(bug).open('', options), await smallLog().open('', options)];
    saved.length = 0;
    expect(verdictsOf(await run(faulty, casesNamed('properties/log-with-faults')))).toEqual(['fail']);
    expect(saved).not.toEqual([]);
    for (const { model, steps } of [...saved]) {
      expect(steps.length).toBeLessThanOrEqual(8);
      const replay = [savedCase(model, steps)];
      expect(verdictsOf(await run(faulty, replay))).toEqual(['fail']);
      expect(verdictsOf(await run(correct, replay))).toEqual(['pass']);
    }
  },
);

test('a failure of a model names its own scenario, which is the shortest one', async () => {
  const [adapter, out] = [join(workDirectory, 'faulty.mjs'), join(workDirectory, 'run')];
  const source = new URL('../support/small-log.ts', import.meta.url);
  writeFileSync(adapter, `import { smallLog } from '${source}'; export default smallLog('${logBugs[0]}');`);
  const flags = ['--select', 'properties/log-with-faults', '--seed', '1', '--out', out];
  const { stdout } = await start(['run', '--adapter', adapter, ...flags]).ended;

  const stepsIn = (path) => JSON.parse(readFileSync(path, 'utf8')).steps.length;
  const [, named] = /Scenario +(\S+\.json)/.exec(stdout);
  expect(stepsIn(named), stdout).toBe(Math.min(...globSync(join(out, 'scenarios/*')).map(stepsIn)));
}, 120_000);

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
  expect(bodies[0]).toThrow(/after .*(cut-tail|tear-write)/);
}, 120_000);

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

test.each(everyNth(3, races))(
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

test.each(
  everyNth(3, [
    ['appends', true, 'pass'],
    ['appends', false, 'fail'],
    ['preallocates', true, 'pass'],
    ['preallocates', false, 'fail'],
    ['has an index', true, 'pass'],
    ['has an index', false, 'fail'],
    ['renames', false, 'untestable,pass'],
    ['has a journal', false, 'untestable,pass'],
  ]),
)('a buffered log that %s, and removes a torn tail: %s, gets %s', async (design, removes, verdicts) => {
  const subject = await bufferedLog(design, removes).open('', options);
  const results = await run(subject, casesNamed('log/torn-write', 'properties/log-with-faults'));
  expect(verdictsOf(results).join()).toBe(verdicts);
  expect(durabilityOf({ cases: results }).text).toMatch(
    verdicts === 'fail' ? 'LOST' : 'Power loss was not tested',
  );
});

test.each([
  [false, ['pass']],
  [true, ['fail', 'pass']],
])(
  'a buffered segment of any name is damaged, and with a torn tail left (%s) gets %j',
  async (keepsTornTail, verdicts) => {
    const subject = await oneFileLog({ keepsTornTail }).open('', options);
    const results = await run(
      subject,
      casesNamed(
        'log/torn-tail',
        'log/flipped-bit',
        'log/every-offset-damaged',
        'properties/log-with-faults',
      ),
    );
    expect(verdictsOf(results).sort()).toEqual(verdicts);
    expect(leftOutOf(results.at(-1))).toContain(
      'the step truncate, because the library does not offer log.truncate',
    );
  },
);

const guide = readFileSync(new URL('../../docs/guides/write-an-adapter.md', import.meta.url), 'utf8');
const advisedProfiles = /`--profile (\S+)`/.exec(guide)[1].split(',');
const decisions = libraryCases.filter(({ id, until }) => id.startsWith('decisions/') && !until);

test("the profiles that the guide advises leave out only Apache Kafka's own choices", () => {
  const profiles = new Set(
    libraryCases.flatMap(({ checks }) => checks.map((id) => requirements[id].profile)),
  );
  expect([...profiles].filter((each) => !advisedProfiles.includes(each))).toEqual(['apache']);
});

test('a controller that elects the last suitable replica violates only the profile apache', async () => {
  const subject = wrapping('controller.', async (args, call) => {
    if (args.input.electionType === 'PREFERRED' || !args.state.partition) return await call(args);
    args.state.partition.replicas.reverse();
    const answer = await call(args);
    answer.state.partition.replicas.reverse();
    return answer;
  });
  expect(withVerdict('fail', await run(subject, decisions))).toEqual(['ELE-003']);
  const results = await run(
    subject,
    [...decisions, ...casesNamed('properties/cluster').map(briefly)],
    advisedProfiles,
  );
  expect(verdictsOf(results)).toEqual(['pass']);
  expect(durabilityOf({ cases: results })).toBeUndefined();
});

test.each([
  ['controller.expireSession', 'decisions/election-after-loss'],
  ['controller.heartbeats', 'properties/cluster'],
])('%s must raise the partition epoch with a smaller ISR: %s', async (operation, id) => {
  const subject = wrapping(operation, async (args, call) => {
    const { leader, partitionEpoch } = args.state.partition;
    const answer = await call(args);
    if (answer.state.partition.leader === leader) answer.state.partition.partitionEpoch = partitionEpoch;
    return answer;
  });
  expect(withVerdict('fail', await run(subject, casesNamed(id).map(briefly)))).toEqual(['FEN-003']);
});

const entriesText = (cases: readonly CaseResult[]): string =>
  entriesOf({ cases })
    .flatMap((entry) => Object.values(linesOf(entry)).flat())
    .map(({ label, text }) => `${label} ${text}`)
    .join('\n');

test('the entry for an erased vote has the call, both states, and the risk of two leaders', async () => {
  const subject = wrapping('quorum.vote', async (args, call) => {
    const answer = await call(args);
    if (!answer.response.voteGranted && Number(args.input.logEndOffset) < Number(args.config.logEndOffset))
      answer.state.votedId = -1;
    return answer;
  });
  expect(entriesText(await run(subject, casesNamed('decisions/votes')))).toMatch(
    /Before .*votedId: 3.*\nSent quorum.vote .*\nReceived .*\nAfter .*votedId: -1 <- here\n(.*\n)*Rule .*\nWhy With two leaders/,
  );
});

test.each([
  ['follower.applyFetch', 'cluster', 'REP-001', 'ELE-033'],
  ['controller.expireSession', 'cluster', 'ELE-033', 'GUA-019'],
  ['controller.expireSession', 'cluster', 'GUA-023', 'RAS-003'],
  ['quorum.commit', 'quorum', 'QUO-005', 'QUO-062'],
])('%s alone in the model %s meets %s, but not %s', async (operation, model, met, unmet) => {
  const passed = withVerdict('pass', await run(offering(operation), casesNamed(`properties/${model}`)));
  expect([met, unmet].filter((id) => passed.includes(id))).toEqual([met]);
});

test('a log that was not killed does not meet the rule about crashes', async () => {
  const passed = withVerdict('pass', await run(reference, casesNamed('properties/log').map(briefly)));
  expect(['LOG-012', 'RCV-001'].filter((id) => passed.includes(id))).toEqual(['LOG-012']);
});

test('no model meets a requirement without a step', async () => {
  const cases = libraryModels.map((model) => savedLibraryCase(`own/${model.name}`, model, []));
  expect(withVerdict('pass', await run(reference, cases))).toEqual([]);
});

test.each([
  ['has index entries that point behind their batches', 'log/every-offset-appended', 'PRD-009'],
  ['keeps the segments after a damaged one', 'log/every-offset-damaged', 'RCV-003'],
])('a log that %s fails %s', async (bug, id, requirement) => {
  const [faulty, correct] = [await smallLog(bug).open('', options), await smallLog().open('', options)];
  expect(withVerdict('fail', await run(faulty, casesNamed(id)))).toEqual([requirement]);
  expect(verdictsOf(await run(correct, casesNamed(id)))).toEqual(['pass']);
});

test('a cleaner may remove a marker that is already empty, as Apache Kafka does after loading a log', async () => {
  const rows = ['a', 'b', 'a'].map((key) => ({ key, isTombstone: false, ageMs: 0 }));
  const clean = (mostKeys: number) => ({ do: 'clean', mostKeys, lagMs: 0 });
  const expired = [
    { do: 'end', producer: 1, commits: true },
    { do: 'roll' },
    clean(100),
    { do: 'wait', ms: 1_001 },
  ];
  const steps = [...expired, { do: 'write', producer: 0, rows }, { do: 'roll' }, clean(2), clean(100)];
  expect(verdictsOf(await run(reference, [savedCase('cleaner', steps)]))).toEqual(['pass']);
});

const withoutTransactions = (subject: LibrarySubject): LibrarySubject => ({
  ...subject,
  call: async (name, args) =>
    args.segments.some(({ log }) =>
      parseBatches(Buffer.from(log, 'base64')).some(({ transactional }) => transactional),
    )
      ? { unsupported: { feature: 'transactions', reason: 'not yet' } }
      : await subject.call(name, args),
});

test.each(['compaction/one-round', 'properties/cleaner'])(
  '%s tests the rest of a cleaner without transactions',
  async (id) => {
    const cases = casesNamed(id).map(briefly);
    const results = await run(withoutTransactions(reference), cases);
    expect(results).toMatchObject([
      {
        verdict: 'pass',
        gaps: expect.arrayContaining([
          expect.objectContaining({ text: expect.stringContaining('transactions') }),
        ]),
      },
    ]);
    expect(withVerdict('pass', results)).not.toContain('CMP-006');
    const ignoresFullMap = wrapping('log.compact', async (args, call) => ({
      ...(await call(args)),
      firstDirtyOffset: (await call({ ...args, mostKeys: 100 })).firstDirtyOffset,
    }));
    const failed = await run(withoutTransactions(ignoresFullMap), cases);
    expect(withVerdict('fail', failed)).toContain('CMP-019');
    expect(entriesText(failed)).toMatch(/\nSegment 1 \d+: '.*'=/);
  },
);

test('an error in one example does not end the others', async () => {
  let calls = 0;
  const call = async (name, args) =>
    ++calls === 1 ? { error: { code: 'BROKEN', message: 'once' } } : await reference.call(name, args);
  const results = await run({ ...reference, call }, casesNamed('records/decode-batches'));
  expect([withVerdict('fail', results), withVerdict('pass', results)]).toEqual([
    ['BAT-001'],
    ['BAT-003', 'BAT-004'],
  ]);
  expect(entriesText(results)).toMatch(/\nSent batch.decode\nBatch \d+: .*=.*\nReceived .*BROKEN/);
});

test('the entry for a leader has a line for each event up to the wrong decision', async () => {
  const subject = wrapping(
    'leader.replicate',
    async (args, call) => await call({ ...args, config: { ...args.config, replicaLagTimeMaxMs: 1_000_000 } }),
  );
  expect(entriesText(await run(subject, casesNamed('decisions/isr-at-leader')))).toMatch(
    /\nLeader 1 in epoch 5, .*\nReplicas .*\nLog .*\n([\d.]+ s .*\n)+[\d.]+ s the leader looks for lagging followers: no change <- here\n/,
  );
});

test('kafkajs fails only by accepting damaged batches', async () => {
  const results = await run(await kafkajsLibrary.open('', options));
  const failed = results.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict === 'fail');
  expect(failed.filter(({ expected }) => expected !== 'an error').map(({ message }) => message)).toEqual([]);
  // It does not look at the magic byte of a batch.
  expect(failed.filter(({ req }) => req === 'BAT-009').map(({ path }) => path.split(' ').at(-1))).toEqual([
    'magic-3',
    'magic--1',
    'magic-127',
  ]);
  expect(verdictsOf(results).sort()).toEqual(['fail', 'inapplicable', 'pass']);
});
