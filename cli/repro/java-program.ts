/**
 * Assembles and runs the Java programs that show known bugs of Apache Kafka without this kit, so that its
 * maintainers can reproduce them.
 *
 * Shape   `programs/Fault9.java` belongs to FAULT-9. The other classes of that folder are helpers. A program
 *         gets those that it uses as nested classes, so that it is one file, which `java` runs from source.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Toolchain } from '../../adapters/apache-kafka/toolchain.ts';

/** In the package, the build has copied the folder to its path below `dist`. */
const folder = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? 'programs/' : 'cli/repro/programs/', import.meta.url),
);

/** The releases on which `npm run test:external` checks each program. Older ones have other classes. */
export const programReleases: readonly string[] = ['4.3.1', '4.3.2', '4.4.0'];

export interface JavaProgram {
  readonly fileName: string;
  readonly source: string;
}

const importLine = /^import .*;\n/gm;
const read = (name: string): string => readFileSync(join(folder, `${name}.java`), 'utf8');

/** Returns the program of a known bug, if it has one. */
export function javaProgram(bugId: string): JavaProgram | undefined {
  const name = bugId.replace('FAULT-', 'Fault');
  const classes = readdirSync(folder).map((file) => basename(file, '.java'));
  if (!classes.includes(name)) return undefined;

  const main = read(name);
  const helpers = classes
    .filter((each) => each !== name && new RegExp(`\\b${each}\\b`).test(main))
    .sort()
    .map(read);
  const imports = new Set([main, ...helpers].flatMap((source) => source.match(importLine) ?? []).sort());
  const classOf = (source: string): string => source.replace(importLine, '').trim();
  const nested = helpers.map((source) =>
    classOf(source)
      .replace('public class', 'public static class')
      .replace(/^(?=.)/gm, '    '),
  );
  const members = [classOf(main).replace(/\n}$/, ''), ...nested];
  return { fileName: `${name}.java`, source: `${[...imports].join('')}\n${members.join('\n\n')}\n}\n` };
}

export interface ProgramRun {
  /**
   * `failed` means that the control experiment, which should not show the bug, had a wrong result, or that
   * the program did not reach its end.
   */
  readonly outcome: 'reproduced' | 'not reproduced' | 'failed';
  readonly output: string;
}

/** Runs a program that lies in `directory`, where it also leaves its data. */
export function runProgram(
  { fileName }: JavaProgram,
  directory: string,
  { java, classPath }: Toolchain,
): ProgramRun {
  const quickStart = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];
  const { status, stdout, stderr, error } = spawnSync(java, [...quickStart, '-cp', classPath, fileName], {
    cwd: directory,
    encoding: 'utf8',
    timeout: 300_000,
  });
  const output = error?.message ?? `${stdout}${stderr}`.trimEnd();
  // The launcher also exits with 1, if the program does not compile. It then prints nothing on standard
  // output.
  if (status === 1 && stdout !== '') return { outcome: 'reproduced', output };
  return { outcome: status === 0 ? 'not reproduced' : 'failed', output };
}
