/**
 * The suite on Apache Kafka with changed defaults: a correct broker passes whatever its operator has
 * configured.
 *
 * Shape   Settings are changed in groups; a group is split only for cases that fail, to name the setting.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitCodes } from '../../cli/exit.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { unknownRelease } from '../../cli/subjects/releases.ts';
import { adapterFor } from '../../cli/subjects/subjects.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { CaseResult, Verdict } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { flagsOf, refuse } from '../../tools/flags.ts';
import {
  attachedWith,
  changedDefaults,
  type Settings,
  settingsBehind,
  withDefaults,
} from '../support/changed-defaults.ts';

/** All settings at once, on a broker to which the run only connects, as `tcp:` does. */
const attached = 'attached';
const settingsOf: Readonly<Record<string, Settings>> = {
  ...changedDefaults,
  [attached]: Object.assign({}, ...Object.values(changedDefaults)) as Settings,
};
const groups = Object.keys(settingsOf);
const command = 'node tests/external/changed-defaults.external.ts';
const help = `Runs the cases on Apache Kafka with changed defaults, in the groups ${groups.join(', ')}.
The last one has all of them, on a broker to which the run only connects.

  ${command}
  ${command} --release 4.3.1 --group records

  --release <version>   one release (repeatable); without it 4.3.1 and 3.9.2
  --group <name>        one group (repeatable)
  --select <pattern>    some cases (repeatable), for example 'fetch/*'
  --brief               only the first value of each parameter
  --quick               the same, without cases that stop the broker
  --no-split            do not search for the setting that makes a case fail
`;

const { values: asked } = flagsOf(help, {
  options: {
    release: { type: 'string', multiple: true, default: [newestRelease, '3.9.2'] },
    group: { type: 'string', multiple: true, default: groups },
    select: { type: 'string', multiple: true, default: [] },
    brief: { type: 'boolean', default: false },
    quick: { type: 'boolean', default: false },
    'no-split': { type: 'boolean', default: false },
  },
});
for (const group of asked.group)
  if (!groups.includes(group)) refuse(help, `There is no group '${group}': use ${groups.join(', ')}.`);
for (const release of asked.release) {
  const fault = unknownRelease(release);
  if (fault !== undefined) refuse(help, fault);
}

const screen = standardScreen();
const interruption = new AbortController();
for (const name of ['SIGINT', 'SIGTERM'] as const) process.once(name, () => interruption.abort());

const sound: readonly Verdict[] = ['pass', 'inapplicable', 'untestable'];

/** Runs the cases on a broker with these settings. */
async function resultsWith(
  release: string,
  group: string,
  settings: Settings,
  select: readonly string[],
  out: string,
): Promise<readonly CaseResult[]> {
  const address = `apache-kafka@${release}`;
  const wrap = group === attached ? attachedWith : withDefaults;
  const stopping = asked.quick ? (await loadSuite()).filter((one) => one.destructive) : [];
  const { report, exitCode } = await runSubject({
    address,
    adapter: wrap(await adapterFor(address), settings),
    selection: { select, skip: stopping.map((one) => one.id), reqs: [], levels: [] },
    briefly: asked.brief || asked.quick,
    out,
    progress: new Progress(screen),
    signal: interruption.signal,
    argv: ['run', address],
  });
  if (exitCode === exitCodes.interrupted) process.exit(exitCode);
  if (!report) throw new Error('no report was written');
  return report.cases;
}

/** What Apache Kafka with its own defaults is committed to fail or warn in. */
function committedFor(release: string): ReadonlySet<string> {
  const file = join(import.meta.dirname, `../../docs/generated/verdicts/apache-kafka-${release}.json`);
  if (!existsSync(file)) return new Set();
  const { failures } = JSON.parse(readFileSync(file, 'utf8')) as {
    failures: readonly { verdict: string; cases: readonly string[] }[];
  };
  return new Set(failures.flatMap(({ verdict, cases }) => cases.map((id) => `${verdict} ${id}`)));
}

function failingOf(release: string, results: readonly CaseResult[]): string[] {
  const committed = committedFor(release);
  return results
    .filter(({ verdict, caseId }) => !sound.includes(verdict) && !committed.has(`${verdict} ${caseId}`))
    .map((one) => caseName(one.caseId, one.axes));
}

/** One group on one release: the cases that fail, each with its setting. */
async function findings(release: string, group: string): Promise<string[]> {
  const settings = settingsOf[group]!;
  const out = join('.ktck/changed-defaults', `${release}-${group}`);
  screen.write(`\nApache Kafka ${release}, ${group}: ${Object.keys(settings).join(', ')}\n`);
  const results = await resultsWith(release, group, settings, asked.select, out);
  const failing = failingOf(release, results);
  const count = (wanted: Verdict): number => results.filter(({ verdict }) => verdict === wanted).length;
  const counts = `${count('pass')} passed, ${failing.length} failed, ${count('untestable')} untestable`;
  screen.write(`${counts}: ${out}/report.html\n`);
  if (failing.length === 0 || asked['no-split']) return failing.map((name) => `${release} ${name} fails`);
  const behind = await settingsBehind(settings, failing, async (some, cases) => {
    screen.write(`\nOnly ${Object.keys(some).join(', ') || "Kafka's defaults"}\n`);
    return failingOf(release, await resultsWith(release, group, some, cases, `${out}-split`));
  });
  return [...behind].map(([name, names]) => {
    const changed = names.map((setting) => `${setting}=${settings[setting]}`).join(' with ');
    return `${release} ${name} fails ${changed === '' ? "with Kafka's defaults too" : `because of ${changed}`}`;
  });
}

async function session(): Promise<string[]> {
  const found: string[] = [];
  for (const release of asked.release)
    for (const group of asked.group) found.push(...(await findings(release, group)));
  return found;
}

try {
  const found = await session();
  const count = new Set(asked.group.flatMap((group) => Object.keys(settingsOf[group]!))).size;
  for (const line of found) screen.write(`${line}\n`);
  screen.write(`${count} changed defaults on ${asked.release.join(', ')}: ${found.length} cases fail\n`);
  process.exitCode = found.length === 0 ? 0 : 1;
} catch (error) {
  screen.write(`${error instanceof Error ? error.message : error}\n`);
  process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
}
