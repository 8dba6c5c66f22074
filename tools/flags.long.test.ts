/**
 * Goal    every command of the project refuses an unknown flag or an invalid value with a message and its
 *         help.
 * Method  real processes; each ends before it starts its work.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { everyNth } from '../tests/support/sim-run.ts';

const root = join(import.meta.dirname, '..');

function ended(program: string, ...args: string[]): readonly [number | null, string, string] {
  const ran = spawnSync(process.execPath, [join(root, program), ...args], { encoding: 'utf8', cwd: root });
  return [ran.status, ran.stdout, ran.stderr];
}

const programs = [
  'tools/start.ts',
  'tools/verdicts.ts',
  'tools/check.ts',
  'tools/update.ts',
  'tools/test-external.ts',
  'tools/mutants.ts',
  'tools/crash-images.ts',
  'tests/crash/crash-points.ts',
  'tests/bad-input/inspections.ts',
  'docs/build.ts',
  'tools/archive.ts',
];

describe.each(everyNth(3, programs))('%s', (program) => {
  test('refuses an unknown flag', () => {
    const [status, , said] = ended(program, '--bogus');
    expect([status, said]).toEqual([64, expect.stringContaining("Unknown option '--bogus'")]);
    expect(said).toContain('npm ');
    expect(said).not.toMatch(/^\s+at /m);
  });

  test('has a help', () => {
    const [status, told] = ended(program, '--help');
    expect([status, told]).toEqual([0, expect.stringContaining('npm ')]);
  });
});

test.each<[string, string[], string]>([
  ['spec/fixtures/generator/generate.ts', ['--bogus'], "Unknown option '--bogus'"],
  ['conformance/inspect/bit-flips.ts', ['--bogus'], 'no --bogus'],
  ['tools/mutants.ts', ['--wirte'], 'did you mean --write?'],
  ['tools/mutants.ts', ['--jobs', 'many'], '--jobs takes a whole number of at least 1'],
  ['tools/mutants.ts', ['--share', '5/4'], '--share takes one like 2/4'],
  ['tools/mutants.ts', ['--write', '--changed'], '--write records a subset of the mutants only with --own'],
  ['tools/mutants.ts', ['--alone'], '--alone needs --limited'],
  ['tools/mutants.ts', ['--bugs', 'planted', '--write'], '--write does not go with --bugs planted'],
  ['tools/verdicts.ts', ['--pages', '--all'], 'takes no other flag'],
  ['bench/bench.ts', ['storag'], 'did you mean storage?'],
  ['bench/bench.ts', ['runs', '--bogus'], 'npm run bench -- runs'],
  ['tools/update.ts', ['PRD-002'], 'without --relock'],
  ['tools/update.ts', ['--relock'], 'needs the ids'],
  ['tools/test-external.ts', ['--only', 'nobody'], "contains 'nobody'"],
  ['tools/test-external.ts', ['--quick', '--write'], 'cannot be used with --quick'],
  ['tools/test-external.ts', ['--brief', '--continue'], 'cannot be used with --quick, --brief'],
  ['tests/crash/crash-points.ts', ['--histories', '1e3'], '--histories takes a whole number'],
  ['tests/crash/crash-points.ts', ['--workers', '0'], '--workers takes a whole number of at least 1'],
  ['tests/bad-input/inspections.ts', ['--rounds', '0'], '--rounds takes a whole number of at least 1'],
])('%s rejects %j', (program, args, sentence) => {
  const [status, , said] = ended(program, ...args);
  expect([status, said]).toEqual([64, expect.stringContaining(sentence)]);
});
