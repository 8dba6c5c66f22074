/**
 * Runs the example for `cargo test` in a new package, on a broker with one bug. `tests/package` runs the one
 * for `go test`.
 *
 * Errors  exit 1 with what differs, 69 without Cargo.
 */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { faultyBroker, shellIn } from '../package/unpacked-archive.ts';
import { conclude } from '../support/external-session.ts';

await conclude(async () => {
  if (spawnSync('cargo', ['--version']).error) throw new SubjectUnavailable('There is no cargo.');
  using project = mkdtempDisposableSync(join(tmpdir(), 'ktck-cargo-'));
  const file = (name: string): string => join(project.path, name);
  const shell = shellIn(project.path, `${project.path}${delimiter}${process.env.PATH}`);

  writeFileSync(file('ktck'), `#!/bin/sh\nexec "${process.execPath}" "${ownCommand}" "$@"\n`, {
    mode: 0o755,
  });
  shell(
    'cargo init --lib --name broker --vcs none\ncargo add --dev libtest-mimic serde_json\nktck init broker',
  );
  appendFileSync(file('Cargo.toml'), '\n[[test]]\nname = "ktck"\nharness = false\n');
  cpSync(join(import.meta.dirname, '../../examples/cargo-test/ktck.rs'), file('tests/ktck.rs'));
  writeFileSync(file('start-node'), faultyBroker);

  assert.match(shell('cargo test --test ktck records/codecs'), /^test records\/codecs +\.\.\. ok$/m);
  const failing = 'cargo test --test ktck -- --exact produce/invalid-acks';
  assert.match(shell(failing, 1), /^test produce\/invalid-acks +\.\.\. FAILED$.*PRD-002/ms);
  assert.match(shell(`ktck baseline update .ktck/file-ktck.subject.yaml\n${failing}`), /0 failed/);
  return 'cargo test reports the cases of its filter by name';
});
