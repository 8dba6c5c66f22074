/**
 * Runs the cases for libraries on the mechanisms of the reference broker, and again with wrong answers to one operation at a time: every
 * case must fail for one of them.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { stdioAdapter } from '../../adapters/stdio/stdio-adapter.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import type { LibraryCase } from '../../conformance/library/library-case.ts';
import { libraryCases } from '../../conformance/library/library-cases.ts';
import type { CaseResult } from '../../conformance/runner/result.ts';
import { runLibrary } from '../../conformance/runner/scheduling/run-library.ts';

const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-library-'));
afterAll(() => rmSync(workDirectory, { recursive: true, force: true }));
const program = join(import.meta.dirname, '../support/library/reference-library.ts');

/** The operation that no code of the reference performs alone; the Python example has it. */
const elsewhere = 'varint.decode';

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
    if (operation !== faulty) return answer;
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
    store: () => ({ path: 'evidence/x.bin', sha256: '' }),
  });
  return results;
}

test('the reference passes every case, and each case can fail', async () => {
  const options = { seed: 1, allowRemote: [], workDirectory, progress: () => undefined };
  const subject = await stdioAdapter.open(`stdio:${process.execPath} ${program}`, options);
  const results = await run(subject);
  const others = results.filter(({ verdict }) => verdict !== 'pass');
  expect(others.map(({ caseId, reason }) => `${caseId}: ${reason}`)).toEqual([
    `records/decode-varints: the library does not offer ${elsewhere}`,
  ]);
  const failed = new Set<string>();
  for (const operation of subject.operations) {
    const cases = libraryCases.filter((each) => each.operations.includes(operation) && !failed.has(each.id));
    for (const { caseId, verdict } of await run(faultyIn(subject, operation), cases.map(briefly)))
      if (verdict === 'fail') failed.add(caseId);
  }
  await subject.stop();
  expect(libraryCases.map(({ id }) => id).filter((id) => !failed.has(id))).toEqual([
    'records/decode-varints',
  ]);
}, 180_000);
