/** Runs one case for libraries on the mechanisms of the reference. */
import { createHash } from 'node:crypto';
import { referenceLibrary } from '../../../adapters/reference-library/reference-library.ts';
import type { LibrarySubject } from '../../../conformance/driver/library/subject.ts';
import { libraryCases } from '../../../conformance/other-subjects/library-cases/library-cases.ts';
import { runLibrary } from '../../../conformance/runner/other-subjects/run-library.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import type { LibraryTrial, TrialResult } from './trial.ts';

const ignore = (): undefined => undefined;
let opened: Promise<LibrarySubject> | undefined;

export async function runTrial(trial: LibraryTrial): Promise<Omit<TrialResult, 'reached' | 'cpuMs'>> {
  const { caseId, seed, directory } = trial;
  const workDirectory = `${directory}/${process.pid}`;
  const options = { seed: 1, allowRemote: [], workDirectory, progress: ignore };
  opened ??= referenceLibrary.open('builtin:library', options);
  const library = await opened;
  const responses = createHash('sha256');
  const call: LibrarySubject['call'] = async (operation, args) => {
    const answer = await library.call(operation, args);
    responses.update(JSON.stringify('error' in answer ? answer.error.code : answer));
    return answer;
  };
  const definition = libraryCases.find(({ id }) => id === caseId)!;
  const { results } = await runLibrary({
    subject: { ...library, call },
    cases: [definition],
    select: [],
    claims: { profiles: ['protocol', 'disk', 'apache'], release: definition.until ? '3.9.2' : newestRelease },
    seed,
    failFast: true,
    workDirectory,
    started: ignore,
    judged: ignore,
    keepScenario: ignore,
    store: () => ({ path: '', sha256: '' }),
  });
  const failed = results.flatMap(({ checks }) => checks).find(({ verdict }) => verdict === 'fail');
  return { verdict: failed ? 'fail' : 'pass', failure: failed?.req, responses: responses.digest('hex') };
}
