/**
 * Makes the archive from the packed package, and uses it as the maintainer of a Go broker does: without
 * Node.js on the path, from a read-only folder with a space in its name.
 *
 * Errors  a failed step throws with its output.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import type { Report } from '../../conformance/judging/report.ts';
import { ownRuntime } from '../../tools/archive/runtime.ts';
import { writeArchive } from '../../tools/archive/write-archive.ts';

/** Runs lines of shell, requires this exit code, and returns their output. */
export type Shell = (commands: string, exitCode?: number) => string;

/** A shell in a folder, with this PATH. */
export const shellIn =
  (cwd: string, PATH: string): Shell =>
  (commands, exitCode = 0) => {
    const ran = spawnSync('/bin/sh', ['-ec', commands], {
      cwd,
      env: { ...process.env, PATH },
      encoding: 'utf8',
    });
    assert.equal(ran.status, exitCode, `${commands}\n${ran.stdout}${ran.stderr}`);
    return ran.stdout + ran.stderr;
  };

/** A `start-node` whose broker fails `produce/invalid-acks` and passes `records/codecs`. */
export const faultyBroker = `#!/bin/sh
exec "$KTCK_NODEJS" "$KTCK_CLI" reference --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR" --mutant PRD-002-a
`;

/** Not every installation of Node.js has its licence, so the test brings a stand-in. */
const license = 'Node.js is licensed for use as follows: see its sources.\n';

/** Installs the archive below `folder` with the commands of the tutorial, and tests a broker with it. */
export function tryArchive(tarball: string, folder: string): void {
  const home = join(folder, 'my home');
  const project = join(folder, 'project');
  for (const each of [home, project]) mkdirSync(each);
  writeFileSync(join(folder, 'LICENSE'), license);
  writeArchive(tarball, ownRuntime(join(folder, 'LICENSE')), folder);

  const tutorial = readFileSync(join(import.meta.dirname, '../../docs/tutorial.md'), 'utf8');
  const install = /^sha256sum [^`]*/m
    .exec(tutorial)![0]
    .replaceAll('linux-x64', `${process.platform}-${process.arch}`);
  const inFolder = shellIn(folder, programsWithoutNode(join(folder, 'programs')));
  const path = inFolder(`HOME='${home}'\n{ ${install} } > /dev/null\nprintf %s "$PATH"`);
  const kit = dirname(path.split(delimiter)[0]!);
  assert.equal(readFileSync(join(kit, 'runtime/LICENSE'), 'utf8'), license);

  // Permissions do not stop root, so the test also looks for files that are newer than the project.
  const shell = shellIn(project, path);
  shell(`! command -v node || exit 1\nchmod -R a-w '${kit}'\ngo mod init example.org/broker`);
  try {
    checkNames(shell, kit, project);
    checkGoTest(shell, kit, project);
    assert.equal(shell(`find '${kit}' -newer go.mod`), '');
  } finally {
    shell(`chmod -R u+w '${kit}'`);
  }
}

/** Fills a new folder with links to all programs on the PATH except those of Node.js, and returns it. */
function programsWithoutNode(folder: string): string {
  const programs = new Map<string, string>();
  for (const directory of process.env.PATH!.split(delimiter).filter(existsSync).reverse())
    for (const name of readdirSync(directory)) programs.set(name, join(directory, name));

  mkdirSync(folder);
  for (const [name, path] of programs)
    if (!/^(node|nodejs|npm|npx)$/.test(name)) symlinkSync(path, join(folder, name));
  return folder;
}

/** Printed commands and written files name ktck as it was called: by its name, its path or a link. */
function checkNames(shell: Shell, kit: string, project: string): void {
  assert.match(shell('ktck init broker'), /^ {2}ktck doctor$/m);
  assert.match(shell("ktck run --select 'produce/invalid-acks[version=9]'"), /Next +ktck run/);
  assert.match(shell(`ln -s '${kit}/bin/ktck' ../link\n../link --help`), / \.\.\/link --help --all/);

  const byPath = `'${kit}/bin/../bin/ktck'`;
  assert.ok(shell(`${byPath} init --lang python`).includes(`\n  ${byPath} doctor `));
  const adapter = join(project, 'adapter.py');
  assert.ok(readFileSync(adapter, 'utf8').includes(` ${byPath} run `));
  assert.ok(statSync(adapter).mode & 0o200, 'the adapter is read-only');
}

/** The example for `go test` reports cases by name, and runs only those of the filter. */
function checkGoTest(shell: Shell, kit: string, project: string): void {
  writeFileSync(join(project, 'start-node'), faultyBroker);
  shell(`mkdir conformance\ncp '${kit}/examples/go-test/ktck_test.go' conformance`);
  const goTest = "go test ./conformance -v -count=1 -run 'Ktck/^(produce|records)$/^(invalid-acks|codecs)$'";
  const results = (output: string): string[] => (output.match(/--- \w+: TestKtck\/\S+/g) ?? []).sort();

  const failed = shell(goTest, 1);
  assert.deepEqual(results(failed), [
    '--- FAIL: TestKtck/produce/invalid-acks',
    '--- PASS: TestKtck/records/codecs',
  ]);
  const report = join(project, '.ktck/file-ktck.subject.yaml');
  const { header } = JSON.parse(readFileSync(join(report, 'report.json'), 'utf8')) as Report;
  assert.deepEqual(header.invocation.select, ['produce/invalid-acks', 'records/codecs']);
}
