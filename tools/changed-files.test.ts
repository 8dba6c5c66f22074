import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { changesIn } from './changed-files.ts';

test('finds the committed, edited, deleted and new files of a branch', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'ktck-test-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const settings = '-c user.name=test -c user.email=test@example.org -c commit.gpgsign=false';
  const git = (line) => execFileSync('git', `${settings} ${line}`.split(' '), { cwd, stdio: 'ignore' });
  const write = (text, ...names) => names.map((name) => writeFileSync(join(cwd, name), text));
  git('init --initial-branch main');
  expect(changesIn(cwd)).toBeUndefined();

  write('before', 'same', 'committed', 'edited', 'deleted');
  for (const line of ['add .', 'commit -m first', 'switch -c topic', 'rm deleted']) git(line);
  write('after', 'committed', 'edited', 'new file');
  git('commit -m second committed');

  const { paths, textBefore } = changesIn(cwd);
  expect([...paths].sort()).toEqual(['committed', 'deleted', 'edited', 'new file']);
  expect(['committed', 'new file'].map(textBefore)).toEqual(['before', undefined]);
});
