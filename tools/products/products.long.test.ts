/**
 * Checks the subject files of the products, and the published verdicts of the reference. Nothing is started.
 */
import { accessSync, constants, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { LaunchCommand } from '../../adapters/launch/launch-options.ts';
import { readSubjectFile } from '../../cli/subjects/subject-file.ts';
import { launchOf } from '../../cli/subjects/subject-settings.ts';
import { readVerdicts, verdictsFolder } from './verdict-files.ts';

const root = join(import.meta.dirname, '../..');

test.each(globSync('tests/products/*/ktck.subject.yaml', { cwd: root }))('%s starts a program', (path) => {
  const { launch } = launchOf(join(root, path), readSubjectFile(join(root, path))) as {
    launch: LaunchCommand;
  };
  expect(launch.cwd).toBe(join(root, dirname(path)));
  expect(() => accessSync(join(launch.cwd, launch.argv.at(-1)!), constants.R_OK)).not.toThrow();
});

// No broker could meet such a requirement, for example because no case injects a fault that it is said to
// need.
test.each(['reference', 'reference-zookeeper'])('%s leaves no requirement undecided', (file) => {
  const { requirements } = readVerdicts(verdictsFolder(root), file)!;
  expect(Object.keys(requirements).filter((id) => requirements[id] === 'undecided')).toEqual([]);
});
