/**
 * The commit that a page of measurements describes. Such a page takes brokers or hours, so it is older than
 * the code around it.
 *
 * Shape   the last line of the page is `Measured at commit 0123abcd.`
 */
import { spawnSync } from 'node:child_process';

const lastLine = /\nMeasured at commit \w+\.\n$/;

/** The commit of the clone that this file is in; `unknown` outside a clone. */
export function currentCommit(): string {
  const asked = spawnSync('git', ['rev-parse', '--short=8', 'HEAD'], {
    cwd: new URL('.', import.meta.url),
    encoding: 'utf8',
  });
  return asked.status === 0 ? asked.stdout.trim() : 'unknown';
}

export const withCommit = (page: string, commit = currentCommit()): string =>
  `${withoutCommit(page).trimEnd()}\n\nMeasured at commit ${commit}.\n`;

export const withoutCommit = (page: string): string => page.replace(lastLine, '');

export const namesCommit = (page: string): boolean => /[Mm]easured at commit [0-9a-f]{8}/.test(page);
