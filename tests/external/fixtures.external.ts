/**
 * Apache Kafka's classes make the committed fixtures and vectors, and pass the cases and models of decisions
 * and storage, with numbers of every magnitude.
 *
 * Shape   arguments go to generate.ts, so `--decisions` leaves out the other files.
 * Errors  the exit code of the first step that fails; 69 without Maven or a JDK.
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

const generator = 'spec/fixtures/generator';

function run(...args: readonly string[]): void {
  const { status } = spawnSync(process.execPath, args, {
    cwd: join(import.meta.dirname, '../..'),
    stdio: 'inherit',
  });
  if (status !== 0) process.exit(status ?? 1);
}

run(`${generator}/generate.ts`, '--check', ...process.argv.slice(2));
const storage = ['log/*', 'index/*', 'compaction/*', 'retention/*', 'markers/*', 'offsets/*', 'records/*'];
// Its late copy shows FAULT-34, which generate.ts has confirmed.
const withKnownBug = ['--skip', 'decisions/fencing-of-late-copies'];
for (const [release, adapter, patterns] of [
  ['4.3.1', 'decisions.Decisions43', ['decisions/*']],
  ['3.9.2', 'decisions.Decisions39', ['decisions/*']],
  ['4.3.1', 'Storage43', storage],
] as const) {
  const classPath = `${generator}/out/cls-${release}:${generator}/out/libs-${release}/*`;
  const address = `stdio:java -Xmx1g -cp '${classPath}' ${adapter}`;
  const selection = [...patterns, 'properties/*'].flatMap((pattern) => ['--select', pattern]);
  run(
    'cli/ktck.ts',
    'run',
    address,
    ...selection,
    ...withKnownBug,
    '--out',
    `${generator}/out/report-${adapter}`,
  );
}
