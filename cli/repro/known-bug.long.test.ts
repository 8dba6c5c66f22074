/** Tests `explain` and `repro` for known bugs. A mutant with the same bug stands in for Apache Kafka. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bugEntries, entryMarkdown } from '../../conformance/reports/bug-entries.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { repeatCommand } from '../../conformance/runner/command-line.ts';
import { selectCases } from '../../conformance/runner/selection.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { explanationOf } from '../commands/explain.ts';
import { bugNamed } from '../explain/known-bug.ts';
import { endingText } from '../run/run-ending.ts';
import { adapterFor } from '../subjects/subjects.ts';
import { bugEnding, runBug } from './known-bug.ts';
import { stagedCases } from './staged-cases.ts';

const parent = folderOfFile('ktck-test-');

const screen = { columns: 200, write: () => undefined };
const mutant = 'builtin:mutant/LOF-003-e';

async function repro(id, address, knownAs) {
  const inner = await adapterFor(address);
  const adapter = { ...inner, open: async (...args) => ({ ...(await inner.open(...args)), knownAs }) };
  const request = {
    address,
    adapter,
    out: join(parent, id),
    progress: new Progress(screen),
    argv: ['repro', id],
  };
  return await runBug(bugNamed(id), request);
}

test.each(bugEntries)('$id is explained, and its test is one in which it is recognised', async (bug) => {
  expect(await explanationOf(bug.id.toLowerCase())).toMatch(
    /promise:.*Steps:.*Expected:.*Observed:.*Cause, as concluded/s,
  );

  const { test: name = bug.case, release } = bug.reproduction;
  const selection = { select: [name], skip: [], reqs: [], levels: [] };
  const [{ id }] = selectCases([...(await outlineSuite()), ...stagedCases], selection);
  expect([bug.case, ...(bug.alsoIn ?? [])]).toContain(id);
  expect(bug.reproducedOn).toContain(release);
  expect(bug.status === 'not reported').toBe(bug.upstream === undefined);
});

test('an entry says what is not known', () => {
  const unknown = { promise: undefined, cause: undefined, reproduction: { release: '4.3.1' } };
  const entry = entryMarkdown({ ...bugEntries[0], ...unknown });
  expect(entry).toMatch(/know of none.*is unknown.*steps were not run.*not measured/s);
});

test.each([
  [mutant, 'apache-kafka@4.3.1', 1, 'FAULT-8 was reproduced'],
  [mutant, undefined, 1, 'has the signature of FAULT-8'],
  ['builtin:reference', 'apache-kafka@4.3.1', 0, 'did not show FAULT-8'],
])('repro on %s, known as %s, exits with %i', async (address, knownAs, exitCode, result) => {
  const run = await repro('FAULT-8', address, knownAs);
  const ending = bugEnding(bugNamed('FAULT-8'), run, screen);
  expect(run.exitCode).toBe(exitCode);
  for (const text of [ending, readFileSync(join(run.folder, 'README.md'), 'utf8')])
    expect(text).toContain(result);
  const [ticket, program] = ['ticket.txt', 'Fault8.java'].map((name) =>
    readFileSync(join(run.folder, 'ticket', name), 'utf8'),
  );
  expect(ticket).toMatch(
    /^Summary: A lookup.*Affects versions: .*4\.3\.1.*libs\/\*" Fault8\.java.*Observed/s,
  );
  expect(program).toMatch(/^public class Fault8 .*static class Comparison .*static class Logs /ms);
  // `ktck run --select CASE` prints the failure too.
  for (const text of [ending, endingText(run, screen)])
    expect(/LOF-003.*Found.*Rule/s.test(text)).toBe(exitCode === 1);
});

test('an unknown number, and staged steps on another broker, are refused with the next step', async () => {
  expect(() => bugNamed('FAULT-999')).toThrow('choose one of FAULT-1 to');
  await expect(repro('FAULT-25', 'builtin:reference')).rejects.toThrow('run the case situations/power');
});

test('a README of the user is not replaced', async () => {
  const readme = join(parent, 'FAULT-9/README.md');
  mkdirSync(join(parent, 'FAULT-9'));
  writeFileSync(readme, 'mine');

  await expect(repro('FAULT-9', 'builtin:reference')).rejects.toThrow('choose a new folder');
  expect(readFileSync(readme, 'utf8')).toBe('mine');
});

test('the report of a staged case has a command that repeats it', () => {
  expect(repeatCommand('ktck run --select known-bugs/empty-segment', ['repro', 'FAULT-25'])).toMatch(
    / repro FAULT-25$/,
  );
});
