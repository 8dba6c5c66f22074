/**
 * Goal    the examples in write-a-case.md work as they are printed, and a wrong file of cases is refused in a
 *         sentence.
 * Method  they are written into a folder of their own, where `ktck` and vitest run them.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { clone, exampleProject, runInProject } from '../../tests/support/example-project.ts';

const folder = exampleProject(join(import.meta.dirname, 'write-a-case.md'), ['vitest', 'fast-check']);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const example = readFileSync(join(folder, 'our-cases.mjs'), 'utf8');
const ktck = (line: string) =>
  spawnSync(process.execPath, [join(clone, 'cli/ktck.ts'), ...line.split(' ')], {
    cwd: folder,
    encoding: 'utf8',
  });

test('a violated requirement of a file is reported, and the report opens without the file', () => {
  writeFileSync(join(folder, 'strict.mjs'), example.replace('equals(900_000)', 'equals(1)'));
  const run = ktck('run builtin:reference --cases strict.mjs --select own/* --out report --shard 1/1');
  expect(run.status, run.stderr).toBe(1);
  expect(`${run.stdout}${run.stderr}`).toMatch(/OWN-001.*--cases strict\.mjs/s);
  expect(ktck('merge report --out merged').status).toBe(1);
  expect(readFileSync(join(folder, 'merged/report.html'), 'utf8')).toContain('Our users send images.');
  expect(ktck('baseline update merged').stdout).toContain('own/large-value');
  expect(ktck('baseline prune merged').stdout).toBe('');
});

test('vitest has one test for each case, and fails that of a violated requirement', {
  timeout: 120_000,
}, () => {
  const printed = `import { testSubject } from 'kafka-tck';
import * as vitest from 'vitest';
await testSubject(vitest, 'builtin:reference --cases our-cases.mjs --select own/* --select produce/invalid-acks'.split(' '));`;
  writeFileSync(join(folder, 'broker.test.mjs'), printed);
  writeFileSync(join(folder, 'failing.mjs'), example.replace('equals(900_000)', 'equals(1)'));
  writeFileSync(join(folder, 'failing.test.mjs'), printed.replace('our-cases.mjs', 'failing.mjs'));
  const ran = runInProject(folder, [join(clone, 'node_modules/vitest/vitest.mjs'), 'run', '--root', folder]);
  expect(ran.output).toContain('1 failed | 5 passed');
  expect(ran.output).toMatch(/failing\.test\.mjs > own\/large-value\n.*OWN-001/);
});

test.each([
  ['export default', 'export const unused =', 'expected `export default defineCases'],
  ["'OWN-001': {", "'PRD-002': {", 'must be OWN- and three digits, such as OWN-001'],
  [
    "checks: ['OWN-001']",
    "checks: ['OWN-002'], needs: ['kill']",
    'own/large-value checks OWN-002, which is neither',
  ],
])('a file in which %s is changed is refused', (from, to, sentence) => {
  writeFileSync(join(folder, 'wrong.mjs'), example.replace(from, to));
  const { status, stderr } = ktck('list --cases wrong.mjs');
  expect([status, stderr]).toEqual([65, expect.stringContaining(sentence)]);
});

test('a case may have each field that the guide lists', () => {
  const fields = 'down: 2, sharesFaults: true, mayDamage: true, fallback: { nodes: 1 }';
  writeFileSync(join(folder, 'fields.mjs'), example.replace("checks: ['OWN-001']", `$&, ${fields}`));
  expect(ktck('list --cases fields.mjs --select own/*')).toMatchObject({ status: 0, stderr: '' });
});

test('needs takes the names that capabilities had in earlier releases', () => {
  writeFileSync(
    join(folder, 'needs.mjs'),
    example.replace("checks: ['OWN-001']", "$&, needs: ['crash', 'disk']"),
  );
  const list = 'list --cases needs.mjs --select own/large-value';
  expect(ktck(list).stdout).toContain('(kill, dataDir');
  expect(JSON.parse(ktck(`${list} --json`).stdout)[0].needs).toEqual(['kill', 'dataDir']);
});

test.each([
  ['returns false', 'return n < 5;', 'OWN-001'],
  ['stops at an expectation', "expect('PRD-007', n, 'n').atMost(4).orStop();", 'PRD-007'],
])('a property that %s fails its case, with the counterexample', (_, body, requirement) => {
  const property = `await fc.assert(fc.property(fc.nat(), (n) => { ${body} }), { seed: 7 });`;
  const code = example
    .replace("checks: ['OWN-001']", "checks: ['OWN-001', 'PRD-007']")
    .replace('const topic =', `${property} $&`);
  writeFileSync(join(folder, 'property.mjs'), `import * as fc from 'fast-check';\n${code}`);
  expect(ktck('run builtin:reference --cases property.mjs --select own/* --out property').status).toBe(1);
  const [{ verdict, checks }] = JSON.parse(readFileSync(join(folder, 'property/report.json'), 'utf8')).cases;
  const failed = checks.filter((check) => check.verdict === 'fail');
  expect([verdict, ...new Set(failed.map(({ req }) => req))]).toEqual(['fail', requirement]);
  expect(failed.at(-1).message).toContain('Counterexample: [5] (fast-check seed: 7)');
});

const runFailover = (subject: string, ...more: string[]) =>
  runInProject(folder, [
    join(clone, 'cli/ktck.ts'),
    'run',
    subject,
    '--cases',
    'kit-cases.mjs',
    '--select',
    'own/*',
    ...more,
  ]);

test('the example of a failover passes on the reference', { timeout: 120_000 }, () => {
  const { status, output } = runFailover('builtin:reference');
  expect(status, output).toBe(0);
  expect(output).toMatch(/1 pass/);
});

test('a failover that never happens fails GUA-013, also in cases about other requirements', {
  timeout: 120_000,
}, () => {
  const { status, output } = runFailover(
    'builtin:mutant/GUA-013-a',
    '--verbose',
    '--select',
    'guarantees/leader-epochs',
  );
  expect(status, output).toBe(1);
  expect(output).toContain('timed out waiting for a new leader');
  expect(output).toMatch(/ 1\) GUA-013 .* and 1 more test\n/s);
  expect(output).not.toMatch(/^ 2\) |LOST/m);
  expect(output).toMatch(/Tests +2 failed/);
});
