/**
 * The cases for clients on nine libraries: each has its committed verdicts, and the Java client passes all.
 *
 * Shape   Exit 0 as committed, 1 different. A case without a verdict runs again. `--write` renews
 *         docs/generated/client-verdicts, `--only kafkajs` takes one library, and with `--select CASE` one
 *         case, whose report shows the bytes. `--jobs` is that of `ktck run`. `--continue` keeps the cases
 *         that have a verdict from the last run. `--only kafkajs --from REPORT` commits all or some cases
 *         without a run; a new violation needs `--from-apache REPORT`, of a run with `--cluster`.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { continuedRun, settledVerdicts } from '../../cli/run/continued-run.ts';
import { endingText } from '../../cli/run/run-ending.ts';
import { type RunRequest, runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { clientVerdictsPath } from '../../conformance/reports/traceability/collect.ts';
import { currentCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import {
  type CommittedVerdicts,
  committedVerdicts,
  differences,
} from '../../conformance/reports/traceability/verdict-file.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { isDecided, renewedVerdicts } from '../../tools/clients/renewed-verdicts.ts';
import { readVerdicts, writeVerdicts } from '../../tools/products/verdict-files.ts';
import { clientLibraries } from '../client-libraries/libraries.ts';
import { conclude } from '../support/external-session.ts';

const folder = join(import.meta.dirname, '../..', clientVerdictsPath);
const screen = standardScreen();
const { values } = parseArgs({
  options: {
    write: { type: 'boolean', default: false },
    only: { type: 'string' },
    select: { type: 'string', multiple: true },
    from: { type: 'string', multiple: true, default: [] },
    'from-apache': { type: 'string', multiple: true, default: [] },
    jobs: { type: 'string' },
    continue: { type: 'boolean', default: false },
  },
});

function requestFor(name: string): RunRequest {
  const address = `client:${clientLibraries[name]!().map(quoted).join(' ')}`;
  const selection = {
    select: values.select ?? [],
    skip: [],
    reqs: [],
    levels: [],
  };
  return {
    address,
    selection,
    out: join('.ktck', `client-${name}`),
    ...(values.jobs && { jobs: Number(values.jobs) }),
    progress: new Progress(screen),
    argv: ['run', address],
  };
}

async function verdictsOf(name: string): Promise<CommittedVerdicts> {
  const request = requestFor(name);
  const first = values.continue ? request.out! : (await runSubject(request)).folder;
  const { report } = await continuedRun(
    { ...request, progress: new Progress(screen) },
    first,
    settledVerdicts.ofReleased,
  );
  const undecided = report!.cases.find((each) => !isDecided(each));
  if (undecided) throw new Error(`${name}: ${undecided.caseId} is ${undecided.verdict}: ${undecided.reason}`);
  const found = committedVerdicts(report!);
  return { ...found, subject: { ...found.subject, address: name }, commit: currentCommit() };
}

function renewFromReports(name: string | undefined): string {
  if (name === undefined) throw new Error('name the library of these reports with --only');
  const renewed = renewedVerdicts(readVerdicts(folder, name)!, values.from, values['from-apache']);
  writeVerdicts(folder, name, renewed);
  return `the verdicts of ${name} are renewed`;
}

await conclude(async () => {
  const names = Object.keys(clientLibraries).filter((name) => (values.only ?? name) === name);
  if (names.length === 0) throw new Error(`--only takes one of ${Object.keys(clientLibraries).join(', ')}`);
  if (values.from.length + values['from-apache'].length > 0) return renewFromReports(values.only);
  const changed: string[] = [];
  for (const name of names) {
    if (values.select !== undefined) {
      screen.write(endingText(await runSubject(requestFor(name)), screen));
      continue;
    }
    const found = await verdictsOf(name);
    if (values.write) writeVerdicts(folder, name, found);
    else changed.push(...differences(readVerdicts(folder, name)!, found).map((text) => `${name}: ${text}`));
  }
  if (changed.length > 0) throw new Error(changed.join('; '));
  return values.select === undefined
    ? `${names.length} client libraries have their committed verdicts`
    : `${values.select} has run`;
});
