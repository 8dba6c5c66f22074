/** Runs the cases for libraries on the reference, or on a changed copy of it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { exceedsSafeIntegers, referenceLibrary } from '../../adapters/reference-library/reference-library.ts';
import type { LibraryOperationName } from '../../conformance/driver/library/operations.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { LibraryCase } from '../../conformance/other-subjects/library-cases/library-case.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { runLibrary } from '../../conformance/runner/other-subjects/run-library.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { Profile } from '../../spec/requirements/define.ts';

type Wrap = (args: object, call: (args: object) => Promise<unknown>) => Promise<unknown>;

/** The case with the first value of each axis. */
export const briefly = (definition: LibraryCase): LibraryCase => ({
  ...definition,
  axes: Object.fromEntries(
    Object.entries(definition.axes ?? {}).map(([name, values]) => [name, values.slice(0, 1)]),
  ),
});

export const casesNamed = (...ids: string[]) => libraryCases.filter(({ id }) => ids.includes(id));

export const verdictsOf = (results: readonly CaseResult[]) => [
  ...new Set(results.map(({ verdict }) => verdict)),
];

/** Opens the reference for one test file, and closes it after that file. */
export async function libraryRuns() {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-library-'));
  afterAll(() => rmSync(workDirectory, { recursive: true, force: true }));
  const options = { seed: 1, allowRemote: [], workDirectory, progress: () => undefined };
  const reference = await referenceLibrary.open('builtin:library', options);
  afterAll(() => reference.stop());

  /** The scenarios that the runs have saved. */
  const saved: object[] = [];

  const offering = (operation: LibraryOperationName): LibrarySubject => ({
    ...reference,
    operations: new Set([operation]),
  });

  /** The reference with a function around each call of one operation, or of all with this prefix. */
  const wrapping = (prefix: string, wrap: Wrap): LibrarySubject => ({
    ...reference,
    call: async (name, args) => {
      if (!name.startsWith(prefix) || exceedsSafeIntegers(name, args))
        return await reference.call(name, args);
      const call = async (given: object): Promise<unknown> => {
        const answer = await reference.call(name, given as typeof args);
        return 'ok' in answer ? structuredClone(answer.ok) : undefined;
      };
      return { ok: (await wrap(structuredClone(args) as object, call)) as never };
    },
  });

  async function run(
    subject: LibrarySubject,
    cases: readonly LibraryCase[] = libraryCases,
    profiles: readonly Profile[] = ['protocol', 'disk', 'apache'],
  ) {
    const { results } = await runLibrary({
      subject,
      cases,
      select: [],
      claims: { profiles, release: newestRelease },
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

  return { workDirectory, options, reference, saved, offering, wrapping, run };
}
