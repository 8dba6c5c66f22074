import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfTest } from '../tests/support/temporary-folder.ts';
import { changesIn } from './changed-files.ts';

test('finds the committed, edited, deleted and new files of a branch', () => {
  const cwd = folderOfTest('ktck-test-');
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
