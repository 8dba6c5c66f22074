/**
 * Goal    reports are compared by `ktck diff`, and a folder or file that holds none is refused with a
 *         sentence that names it.
 * Method  a real run of one case; its report is damaged as an interrupted copy or another version would be.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { hasReportSoFar, readReport } from './read-report.ts';

const folder = folderOfFile('ktck-reports-');
const [good, bad] = [join(folder, 'good'), join(folder, 'bad')];

function ktck(...args: string[]) {
  const all = [join(import.meta.dirname, '../ktck.ts'), ...args];
  return spawnSync(process.execPath, all, { encoding: 'utf8', cwd: folder });
}

beforeAll(() => {
  ktck('run', 'builtin:self/out-of-order', '--select', 'protocol/answers-in-order', '--out', good);
  cpSync(good, bad, { recursive: true });
  mkdirSync(join(folder, 'empty'));
});
const text = (): string => readFileSync(join(good, 'report.json'), 'utf8');

test.each<[string, () => string, string]>([
  ['a cut file', () => text().slice(0, 5000), 'expected a complete JSON document, but it is truncated'],
  [
    'a file that is cut behind a brace',
    () => text().slice(0, text().indexOf('}') + 1),
    'expected a complete JSON document',
  ],
  [
    'another version',
    () => text().replace('"schemaVersion": 1', '"schemaVersion": 2'),
    'expected schemaVersion 1, found 2',
  ],
  ['an empty file', () => '\n', 'expected JSON, but the file is empty'],
  ['a baseline', () => 'schemaVersion: 1', 'expected JSON: Unexpected token'],
  ['other JSON', () => '{}', "the file must have required property 'header'"],
])('refuses %s', (_, content, why) => {
  writeFileSync(join(bad, 'report.json'), content());
  const message = `${join(bad, 'report.json')} is not a report of this version of ktck: ${why}`;
  expect(() => readReport(bad)).toThrow(
    expect.objectContaining({ exitCode: 65, message: expect.stringContaining(message) }),
  );
});

test('refuses a folder without a report, and one of a run that has not ended', () => {
  const expected = 'expected a folder that npm run ktck -- run has written, or its report.json';
  expect(() => readReport(join(folder, 'empty'))).toThrow(`empty has no report: ${expected}`);
  expect(() => readReport(join(folder, 'none'))).toThrow(`none does not exist: ${expected}`);
  rmSync(join(bad, 'report.json'));
  expect(() => readReport(bad)).toThrow(
    `bad is the folder of a run that has not ended. If it was killed, npm run ktck -- run --continue ${bad} runs the rest.`,
  );
});

test('diff tells the differences by its exit code, as text and as JSON', () => {
  const same = ktck('diff', good, good, '--json');
  expect([same.status, JSON.parse(same.stdout)]).toEqual([
    0,
    {
      schemaVersion: 2,
      exitCode: 0,
      notes: [],
      failures: [expect.objectContaining({ state: 'still failing' })],
    },
  ]);
  const passed = JSON.parse(text());
  const cases = passed.cases.map((result) => ({
    ...result,
    verdict: 'pass',
    checks: [],
    ending: undefined,
    endedEarly: undefined,
    problems: undefined,
  }));
  writeFileSync(join(folder, 'passed.json'), JSON.stringify({ ...passed, cases }));
  const worse = ktck('diff', 'passed.json', 'good');
  expect([worse.status, worse.stdout]).toEqual([
    1,
    expect.stringMatching(/^Compared with passed.json: .* \d newly failing.*\n {2}newly failing/),
  ]);
  const refused = ktck('diff', 'empty', 'good');
  expect([refused.status, refused.stderr.split('\n')]).toEqual([65, [expect.stringMatching(/^empty /), '']]);
});

test('a killed run can be continued only after it has written its header', () => {
  const killed = join(folder, 'killed');
  expect([good, killed].map(hasReportSoFar)).toEqual([true, false]);
  mkdirSync(killed);
  writeFileSync(join(killed, 'events.ndjson'), '');
  expect(hasReportSoFar(killed)).toBe(false);
  const [header] = readFileSync(join(good, 'events.ndjson'), 'utf8').split('\n');
  writeFileSync(join(killed, 'events.ndjson'), `${header}\n`);
  expect(hasReportSoFar(killed)).toBe(true);
});
