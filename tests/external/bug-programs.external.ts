/**
 * Goal    from an empty folder, the Java program of each known bug shows it on each release that has it, and
 *         its control does not.
 * Method  `node tests/external/bug-programs.external.ts [FAULT-9 …] [4.3.1 …]` checks only those bugs and
 *         releases. The folder of a program that fails is kept.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resolveToolchain } from '../../adapters/apache-kafka/toolchain.ts';
import { exitCodes } from '../../cli/exit.ts';
import { type JavaProgram, javaProgram, programReleases, runProgram } from '../../cli/repro/java-program.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { bugEntries } from '../../conformance/reports/bug-entries.ts';

/** Returns the values that the arguments name, or all if they name none. */
function chosen(all: readonly string[]): readonly string[] {
  const named = all.filter((each) => process.argv.includes(each));
  return named.length > 0 ? named : all;
}

function showsBug(program: JavaProgram, release: string): boolean {
  const toolchain = resolveToolchain(release, console.log);
  const directory = mkdtempSync(join(tmpdir(), 'ktck-program-'));
  writeFileSync(join(directory, program.fileName), program.source);

  const startedAt = performance.now();
  const { outcome, output } = runProgram(program, directory, toolchain);
  const seconds = Math.round((performance.now() - startedAt) / 1_000);
  console.log(`${program.fileName} on ${release}: ${outcome} after ${seconds} s\n${output}\n`);

  if (outcome === 'reproduced') rmSync(directory, { recursive: true });
  else console.log(`Its files are in ${directory}.\n`);
  return outcome === 'reproduced';
}

try {
  const programs = chosen(bugEntries.map(({ id }) => id)).flatMap((id) => javaProgram(id) ?? []);
  const results = chosen(programReleases).flatMap((release) =>
    programs.map((each) => showsBug(each, release)),
  );
  console.error(`${results.filter(Boolean).length} of ${results.length} runs showed their bug`);
  process.exitCode = results.length > 0 && results.every(Boolean) ? 0 : 1;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  console.error(error.message);
  process.exitCode = exitCodes.unavailable;
}
