/** Reads the files that the guide "Cluster setups" shows, and runs cases with them. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownCommand } from '../../adapters/common/own-command.ts';
import type { Report } from '../../conformance/judging/report.ts';

const page = readFileSync(join(import.meta.dirname, '../../docs/guides/cluster-setups.md'), 'utf8');

/** The block whose first line is a comment that begins with this title. */
export const fileInGuide = (title: string): string => new RegExp(`^# ${title}[^\`]*`, 'm').exec(page)![0];

export const writeScript = (path: string, text: string): void =>
  writeFileSync(path, `#!/bin/sh\n${text}\n`, { mode: 0o755 });

/** The shell command for the reference broker. */
export const reference = `"${process.execPath}" "${ownCommand}" reference`;

/**
 * Runs `ktck run` with ktck.subject.yaml of the folder, and throws unless each result has this verdict.
 * Returns the output.
 */
export async function expectVerdict(
  cwd: string,
  cases: readonly string[],
  expected: string,
): Promise<string> {
  const words = [
    ownCommand,
    'run',
    '--subject',
    'ktck.subject.yaml',
    '--out',
    'report',
    ...cases.flatMap((id) => ['--select', id]),
  ];
  const report = join(cwd, 'report/report.json');
  rmSync(report, { force: true });
  const output = await new Promise<string>((resolve) =>
    execFile(process.execPath, words, { cwd }, (_, stdout, stderr) => resolve(stdout + stderr)),
  );
  const results = existsSync(report) ? (JSON.parse(readFileSync(report, 'utf8')) as Report).cases : [];
  if (results.length < cases.length || results.some(({ verdict }) => verdict !== expected))
    throw new Error(`${output}\nexpected ${expected} for ${cases.join(', ')}`);
  process.stderr.write(`${expected}: ${cases.join(', ')}\n`);
  return output;
}
