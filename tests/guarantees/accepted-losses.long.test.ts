/**
 * Goal    only the user can accept a loss, and a loss is reported once.
 * Method  commands run on mutants that lose data. The seed draws the mutant, the kind of case and the
 *         command.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { failedChecks } from '../../conformance/judging/attempts.ts';
import { restartTest } from '../../conformance/judging/result.ts';
import { assess } from '../../conformance/judging/verdict/assessment.ts';
import { withRows } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import { batch, records } from '../../conformance/testkit/records/batches.ts';
import { advertisedVersions } from '../../spec/protocol/api-keys.ts';
import { runInProcess } from '../support/in-process.ts';
import { openInSharedThread } from '../support/shared-thread.ts';
import { allProfiles, isThorough, repeating, seed, simRun } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-losses-');
// A process can load a file of cases only once, and `fuzz` ends its process.
const ktck = async (...words) =>
  words.includes('--cases') || words[0] === 'fuzz'
    ? spawnSync(process.execPath, [join(import.meta.dirname, '../../cli/ktck.ts'), ...words], {
        cwd: folder,
        encoding: 'utf8',
      })
    : await runInProcess(folder, words);

writeFileSync(
  join(folder, 'own.mjs'),
  `const writing = (id, needs, then) => ({
    id, why: 'It writes a record.', checks: ['PRD-007'], needs, destructive: needs.length > 0,
    async run({ client, cluster, expect, topicName }) {
      const topic = topicName();
      await client.createTopic(topic, { configs: { 'flush.messages': '1' } });
      const timestamp = BigInt(Math.floor((await client.now()).wallMs));
      const { baseOffset } = await client.produce(topic, 0, batch([{ key: 'k', value: 'v', timestamp }]));
      expect('PRD-007', baseOffset, 'base offset').equals(0n);
      await then?.(cluster);
    },
  });
  import { batch } from '${new URL('../../conformance/testkit/records/batches.ts', import.meta.url)}';
  export default { cases: [
    writing('own/writes', []),
    writing('own/restarts', ['restart'], (cluster) => cluster.restart(1, 'clean')),
  ] };`,
);

/** Each of these loses records at a clean restart. */
const mutants = ['ACK-001-b', 'ACK-002-a', 'ACK-002-b', 'ACK-002-c'];

const own = ['--cases', 'own.mjs'];
const kinds = {
  'a case with a fault': ['--select', 'log/restarted'],
  'cases without a fault': ['--select', 'produce/read-your-write', '--select', 'produce/offsets-in-order'],
  'an own case with a fault': [...own, '--select', 'own/restarts'],
  'an own case without a fault': [...own, '--select', 'own/writes'],
};

const filesOf = (cases) => cases.slice(0, cases.indexOf('--select'));

/** Each gets the subject, its selection and a new folder, and returns how its last command has ended. */
const commands = {
  run: (subject, cases, out) => ktck('run', subject, ...cases, '--out', out),
  fuzz: (subject, cases, out) => ktck('fuzz', subject, ...cases, '--seed', '1', '--out', out),
  repro: (subject, cases) => ktck('repro', cases.at(-1), subject, ...filesOf(cases)),
  async recheck(subject, cases, out) {
    await commands.run(subject, cases, out);
    return await ktck('recheck', out, ...filesOf(cases), '--out', `${out}-again`);
  },
  async continue(subject, cases, out) {
    await commands.run(subject, cases, out);
    return await ktck('run', subject, ...filesOf(cases), '--out', out, '--continue', out);
  },
  async merge(subject, cases, out) {
    for (const shard of [1, 2]) await commands.run(subject, [...cases, '--shard', `${shard}/2`], out + shard);
    return await ktck('merge', `${out}1`, `${out}2`, '--out', out);
  },
};

const chance = chanceOf(seed, 'accepted losses');
const drawn = (items) => items[chance(items.length)];
const draws = Object.keys(commands).flatMap((command) => {
  const usable = Object.keys(kinds).filter((kind) => command !== 'fuzz' || !kinds[kind].includes('--cases'));
  return (isThorough ? usable : [drawn(usable)]).map((kind) => [command, kind, drawn(mutants)]);
});

describe(repeating('tests/guarantees/accepted-losses.long.test.ts'), () => {
  test.each(draws)('%s with %s on %s reports the loss, and exits with 1', async (command, kind, mutant) => {
    const out = `${command} ${kind}`.replaceAll(' ', '-');
    const { status, stdout, stderr } = await commands[command](`builtin:mutant/${mutant}`, kinds[kind], out);
    expect([status, stdout + stderr]).toEqual([1, expect.stringMatching(/LOST|ACK-00[12]/)]);
  });

  test('a loss at the restart fails that test alone, and passes only while the baseline lists it', async () => {
    const cases = kinds['cases without a fault'];
    await commands.run('builtin:mutant/ACK-002-a', cases, 'listed');
    const failed = readReport(join(folder, 'listed')).cases.filter(({ verdict }) => verdict !== 'pass');
    expect(failed.map(({ caseId }) => caseId)).toEqual([restartTest]);

    await ktck('baseline', 'update', 'listed', '--baseline', 'listed.yaml');
    const again = await commands.run(
      'builtin:mutant/ACK-002-a',
      [...cases, '--baseline', 'listed.yaml'],
      'listed',
    );
    expect(again.status, again.stdout + again.stderr).toBe(0);
  });

  test('a run that tests nothing is undecided, unless it is a shard', async () => {
    const skipped = ['--select', 'zookeeper-membership/registration', '--release', '4.3.1'];
    const whole = await commands.run('builtin:reference', skipped, 'nothing');
    const shard = await commands.run('builtin:reference', [...skipped, '--shard', '1/1'], 'nothing');
    expect([whole.status, shard.status]).toEqual([2, 0]);
  });
});

const apiKeys = [...advertisedVersions('4.3.1-kraft')].map(([apiKey, { min, max }]) => ({
  apiKey,
  minVersion: min,
  maxVersion: max,
}));
const described = (row) => ({ ...row, documentation: 'which may include disk I/O' });
const likeApacheKafka = [
  { apis: ['ApiVersions'], response: (body) => ({ ...body, apiKeys }) },
  { apis: ['DescribeConfigs'], response: (body) => withRows(body, 'results.configs', described) },
];

/** Runs the case of a mutant that has a known bug, on a broker that describes itself as Apache Kafka does. */
async function runAsFork(id, knownAs) {
  const mutant = (await loadMutants()).find((each) => each.id === id);
  const inner = await openInSharedThread(mutant, 'fork', seed);
  const subject = withLimitations({ ...inner, knownAs }, likeApacheKafka);
  const { results: cases } = await simRun(subject, await loadCases([mutant.killedBy])).finally(inner.stop);

  const derivedFrom = { release: '4.3.1', basis: knownAs ? 'stated' : 'apis' };
  const { exitCode, exitReason } = assess({
    cases,
    header: { subject: { claims: allProfiles, derivedFrom } },
  });
  return { exitCode, exitReason, bugs: cases.flatMap(({ knownFault }) => knownFault?.id ?? []) };
}

test.each([
  [
    'TXN-020-a',
    undefined,
    { exitCode: 1, exitReason: expect.stringMatching(/FAULT-14.*--derived-from 4.3.1/) },
  ],
  ['TXN-020-a', 'apache-kafka@4.3.1', { exitCode: 0, bugs: expect.arrayContaining(['FAULT-14']) }],
  ['LOF-003-e', undefined, { exitCode: 0, bugs: ['FAULT-8'] }],
])('the known bug of %s on a fork that the user calls %s', async (id, knownAs, wanted) =>
  expect(await runAsFork(id, knownAs)).toMatchObject(wanted),
);

test('a loss under a SHOULD gives 1', async () => {
  const run = async ({ expect: check }) => check('TIR-054', ['a'], 'lost records', 'lost-records').equals([]);
  const definition = { id: 'a/one', why: '', checks: ['TIR-054'], run };
  const { results: cases } = await simRun(await openSimulated(allProfiles), [definition]);
  expect([cases[0].verdict, assess({ cases }).exitCode]).toEqual(['warn', 1]);
});

test('after a log has lost data, a test concludes nothing more from it, but goes on with other logs', async () => {
  const inner = await openSimulated(allProfiles);
  const call = async (operation, args) => {
    const answer = await inner.call(operation, args);
    if (operation !== 'node.stop') return answer;
    const { entries } = (await inner.call('disk.list', { node: 1, path: '' })).ok;
    await inner.call('disk.remove', {
      node: 1,
      path: entries.find(({ name }) => name.endsWith('-lost-0')).name,
    });
    return answer;
  };
  const run = async ({ client, cluster, topicName, expect: check }) => {
    const [lost, kept] = [topicName('lost'), topicName('kept')];
    const expectEnd = async (id, topic, offset) =>
      check(id, (await client.fetch(topic, 0, 0n)).highWatermark, 'high watermark').equals(offset);
    for (const topic of [lost, kept]) {
      await client.createTopic(topic);
      await client.store(topic, 0, batch(records(3, await wallClock(client))));
    }
    await expectEnd('LOF-001', lost, 7n);
    await cluster.restart(1, 'clean');
    await client.store(lost, 0, batch([{ key: 'k', value: 'new', timestamp: await wallClock(client) }]));
    await expectEnd('LOF-002', lost, 4n);
    await expectEnd('LOF-003', kept, 7n);
  };
  const definition = {
    id: 'a/one',
    why: '',
    checks: ['LOF-001', 'LOF-002', 'LOF-003'],
    destructive: true,
    run,
  };

  const [result] = (await simRun({ ...inner, call }, [definition])).results;
  const violated = new Set(failedChecks(result).map(({ req }) => req));
  expect([...violated]).toEqual(expect.arrayContaining(['LOF-001', 'LOF-003', 'ACK-002']));
  expect(result.checks.filter(({ req }) => req === 'LOF-002')).toMatchObject([{ excusedBy: 'loss' }]);
});

test.each(['ELE-035-a', 'ELE-001-c'])('%s violates its own requirement, beside ACK-002', async (id) => {
  const mutant = (await loadMutants()).find((each) => each.id === id)!;
  const subject = await openInSharedThread(mutant, `builtin:mutant/${id}`, seed);
  const { results } = await simRun(subject, await loadCases([mutant.killedBy])).finally(() => subject.stop());

  expect(
    results.flatMap(failedChecks).map(({ req }) => req),
    repeating('tests/guarantees/accepted-losses.long.test.ts'),
  ).toContain(mutant.requirement);
});
