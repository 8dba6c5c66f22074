/**
 * Each project that `ktck init` writes runs by the commands that it prints: in an empty folder, with the
 * packed package.
 *
 * Shape   A client runs two cases. `--only kafkajs` (repeatable) takes one language or library.
 */
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { initCommand } from '../../cli/commands/init.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { packClone, run } from '../package/installed-package.ts';
import { conclude } from '../support/external-session.ts';

const tools = ['python3', 'go', 'javac', 'mvn', 'rustc'];
const clientCases = '--select clients/committed-offset --select clients/reported-offsets';

const { values } = parseArgs({ options: { only: { type: 'string', multiple: true } } });

/** The arguments of `ktck init`, such as `--lang go`. */
const projects = initCommand().options.flatMap(({ long, argChoices = [] }) =>
  argChoices.filter((name) => values.only?.includes(name) ?? true).map((name) => `${long} ${name}`),
);

function tryProject(project: string, tarball: string, folder: string): void {
  const shell = (command: string): string => run(folder, 'sh', ['-c', command]);
  shell(`npm install --prefix . --no-audit --no-fund --prefer-offline '${tarball}'`);
  const printed = shell(`npx ktck init ${project}`).match(/(?<=^ {2}).+/gm) ?? [];
  for (const command of printed)
    shell(command.startsWith("npx ktck run 'client:") ? `${command} ${clientCases}` : command);
  const [report] = globSync(join(folder, '.ktck/*/report.json'));
  if (report === undefined) throw new Error(`${project}: no printed command writes a report`);
  const { cases } = JSON.parse(readFileSync(report, 'utf8')) as Report;
  if (!cases.some(({ verdict }) => verdict === 'pass')) throw new Error(`${project}: no case passes`);
}

await conclude(async () => {
  if (projects.length === 0) throw new Error('--only takes a language or a library of ktck init');
  const missing = tools.filter((tool) => spawnSync(tool, ['--version']).error);
  if (missing.length > 0) throw new SubjectUnavailable(`There is no ${missing.join(', ')}.`);
  const folder = mkdtempSync(join(tmpdir(), 'ktck-init-'));
  try {
    const tarball = packClone(folder);
    for (const project of projects) {
      tryProject(project, tarball, mkdtempSync(join(folder, 'project-')));
      process.stdout.write(`ktck init ${project} runs\n`);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  return `${projects.length} projects of ktck init run by their printed commands`;
});
