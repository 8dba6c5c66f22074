/**
 * `npm run bench -- runs`: the times of whole runs of ktck, from their reports, and that of `npm start`.
 *
 * Shape   a run lasts from the first answer of its subject to its last result. Rows of earlier calls stay,
 *         except with --replace.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { readReport } from '../cli/io/read-report.ts';
import type { Report } from '../conformance/judging/report.ts';
import { flagsOf, refuse, toggle } from '../tools/flags.ts';
import { publish } from './lib/page.ts';
import { table } from './lib/report.ts';

const help = `Records how long whole runs have taken on this machine. Make their reports first, with default options and nothing else running.
Subjects whose runs mostly wait may run side by side: name their reports in one call, and the table says so.
To compare two commits of ktck, name a report of each on the same subject: their rows then give the commits.

  npm run bench -- runs .ktck/apache-kafka-4.3.1             prints the row of this report
  npm run bench -- runs --start                              measures npm start
  npm run bench -- runs --write --start REPORT REPORT        also puts these rows into docs/generated/bench.md
  npm run bench -- runs --replace --start REPORT REPORT      the same, and removes the rows of earlier calls
`;
const { values: flags, positionals: paths } = flagsOf(help, {
  options: { start: toggle, write: toggle, replace: toggle },
  allowPositionals: true,
});
if (paths.length === 0 && !flags.start) refuse(help, 'Name a report, or --start.');

const root = join(import.meta.dirname, '..');

function rowOf(name: string, { header, cases }: Report, ms: number, beside = 0): string[] {
  const ran = cases.filter(({ verdict }) => verdict !== 'inapplicable' && verdict !== 'untestable');
  const seconds = Math.round(ms / 1000);
  const time = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
  const date = header.startedAt.slice(0, 10);
  return [
    name,
    date,
    ran.length.toLocaleString('en-US'),
    String(header.invocation.jobs),
    String(beside),
    time,
  ];
}

function wholeReport(path: string): Report {
  const report = readReport(path);
  const { header, summary, footer } = report;
  const { select, skip, shard, quick } = header.invocation;
  if (
    !footer.complete ||
    summary.leftOut ||
    summary.notRun ||
    shard ||
    quick ||
    select.length + skip.length > 0
  )
    refuse(help, `${path} is not the report of a whole run.`);
  return report;
}

const startOf = ({ header }: Report): number => Date.parse(header.startedAt);
const endOf = ({ footer }: Report): number => Date.parse(footer.finishedAt);

function rowOfReport(report: Report, all: readonly Report[]): string[] {
  const { name, version, claims } = report.header.subject;
  const [start, end] = [startOf(report), endOf(report)];
  const others = all.filter((other) => other !== report);
  const beside = others.filter((other) => startOf(other) < end && endOf(other) > start);

  const isCompared = others.some(({ header }) => header.subject.name === name);
  const kit = isCompared
    ? `, ktck at ${report.header.tool.commit?.slice(0, 9) ?? report.header.tool.version}`
    : '';
  const title = `${name}, ${version} (${claims.profiles.join(', ')})${kit}`;
  return rowOf(title, report, end - start, beside.length);
}

function rowOfStart(): string[] {
  const beganMs = performance.now();
  const { status } = spawnSync(process.execPath, ['tools/start.ts'], { cwd: root, stdio: 'ignore' });
  const ms = performance.now() - beganMs;
  if (status !== 0) throw new Error(`npm start ended with ${status}.`);
  return rowOf('`npm start`', readReport(join(root, '.ktck/builtin-reference')), ms);
}

const reports = paths.map(wholeReport);
const rows = [
  ...reports.map((report) => rowOfReport(report, reports)),
  ...(flags.start ? [rowOfStart()] : []),
];
const text = `\`ktck run\` is timed with all cases and default options, from the first response of the subject to the last result; \`npm start\` from the start to the end
of its process. Results are those of cases that ran, one for each value of their parameters. A report can be older than the commit below.

${table(['subject (profiles)', 'date', 'results', 'jobs', 'other runs at the same time', 'minutes:seconds'], rows)}`;
publish(
  'runs',
  [{ title: 'Whole runs of ktck', text, isPartial: !flags.replace }],
  flags.write || flags.replace,
);
