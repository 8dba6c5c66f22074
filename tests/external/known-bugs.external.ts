/**
 * Bugs of earlier releases of Apache Kafka: the kit fails each release for the requirement that its bug violates.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 all are found, 1 one is not, 69 a tool is
 *         missing.
 */
import { join } from 'node:path';
import { exitCodes } from '../../cli/exit.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import { SubjectUnavailable } from '../../conformance/driver/operations.ts';
import { Progress, standardScreen } from '../../conformance/reports/terminal.ts';
import type { RequirementId } from '../../spec/requirements/index.ts';
import { flagsOf } from '../../tools/flags.ts';

interface Bug {
  readonly name: string;
  readonly caseId: string;
  readonly requirement: RequirementId;
}

const bugsByRelease: Readonly<Record<string, readonly Bug[]>> = {
  '3.3.1': [
    { name: 'KAFKA-14337', caseId: 'controller/name-of-a-deleted-topic', requirement: 'TOP-045' },
    { name: 'KAFKA-14358', caseId: 'controller/metadata-topic', requirement: 'TOP-046' },
  ],
  '3.7.0': [
    { name: 'KAFKA-16310', caseId: 'offsets/largest-timestamp', requirement: 'LOF-005' },
    { name: 'KAFKA-16371', caseId: 'transactions/offsets-of-two-producers', requirement: 'TXN-029' },
  ],
  '3.8.0': [{ name: 'KAFKA-17584', caseId: 'retention/after-another-change', requirement: 'RET-012' }],
};

flagsOf(
  `Runs the cases that find known bugs on Apache Kafka ${Object.keys(bugsByRelease).join(', ')}.

  node tests/external/known-bugs.external.ts
`,
  { options: {} },
);

const screen = standardScreen();
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => interruption.abort());

/** The bugs of this release for which no case fails. */
async function missedIn(release: string, bugs: readonly Bug[]): Promise<Bug[]> {
  const address = `apache-kafka@${release}`;
  const { report, exitCode } = await runSubject({
    address,
    adapter: await adapterFor(address),
    selection: { select: bugs.map(({ caseId }) => caseId), skip: [], reqs: [], levels: [] },
    out: join('.ktck/known-bugs', release),
    progress: new Progress(screen, ['run', address]),
    signal: interruption.signal,
    argv: ['run', address],
  });
  if (exitCode === exitCodes.interrupted) process.exit(exitCode);
  const failed = (report?.cases ?? [])
    .flatMap(({ checks }) => checks)
    .filter(({ verdict }) => verdict === 'fail');
  return bugs.filter(({ requirement }) => !failed.some(({ req }) => req === requirement));
}

try {
  const missed: string[] = [];
  for (const [release, bugs] of Object.entries(bugsByRelease))
    for (const { name, caseId } of await missedIn(release, bugs))
      missed.push(`${caseId} does not find ${name} in ${release}\n`);
  const { length } = Object.values(bugsByRelease).flat();
  screen.write(
    `${missed.join('')}${length - missed.length} of ${length} known bugs of Apache Kafka are found\n`,
  );
  process.exitCode = missed.length === 0 ? 0 : 1;
} catch (error) {
  screen.write(`${error instanceof Error ? error.message : error}\n`);
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
}
