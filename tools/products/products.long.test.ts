/**
 * The subject file of every product in `tests/products` names a program that exists. No product is started.
 */
import { accessSync, constants, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { LaunchCommand } from '../../adapters/launch/launch-options.ts';
import { readSubjectFile } from '../../cli/subjects/subject-file.ts';
import { launchOf } from '../../cli/subjects/subject-settings.ts';

const root = join(import.meta.dirname, '../..');

test.each(globSync('tests/products/*/ktck.subject.yaml', { cwd: root }))('%s starts a program', (path) => {
  const { launch } = launchOf(join(root, path), readSubjectFile(join(root, path))) as {
    launch: LaunchCommand;
  };
  expect(launch.cwd).toBe(join(root, dirname(path)));
  expect(() => accessSync(join(launch.cwd, launch.argv.at(-1)!), constants.R_OK)).not.toThrow();
});
