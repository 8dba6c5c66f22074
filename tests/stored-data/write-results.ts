/**
 * Writes a report with a failure, the baseline of this report, and a history with its verdict. Run it once
 * for a release, with the `ktck` in a clone of that release; these files are never written again.
 *
 *     node tests/stored-data/write-results.ts 2 ../release/cli/ktck.ts
 */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';

const [version, ktck] = process.argv.slice(2);
if (!/^\d+$/.test(version ?? '') || ktck === undefined)
  throw new Error('Say the version and the ktck that writes it, for example: write-results.ts 3 cli/ktck.ts');

const cwd = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
const stored = (kind: string, ending: string): string =>
  join(import.meta.dirname, `${kind}-${version}.${ending}`);
const packed = (file: string): Uint8Array => gzipSync(readFileSync(join(cwd, file)));

function run(words: string, status = 0): string {
  const ran = spawnSync(process.execPath, [resolve(ktck!), ...words.split(' ')], { cwd, encoding: 'utf8' });
  if (ran.status !== status) throw new Error(`ktck ${words} ended with ${ran.status}: ${ran.stderr}`);
  return ran.stdout;
}

try {
  run('run builtin:mutant/PRD-002-a --select produce/* --seed 1 --out report', 1);
  writeFileSync(stored('report', 'json.gz'), packed('report/report.json'));
  run('baseline update report');
  copyFileSync(join(cwd, 'ktck.baseline.yaml'), stored('baseline', 'yaml'));
  run('soak reference-process --kills 1 --records 200 --seed 1 --timeout-scale 5 --history history.ndjson');
  writeFileSync(stored('history', 'ndjson.gz'), packed('history.ndjson'));
  writeFileSync(stored('history', 'txt'), run('history check --json history.ndjson'));
} finally {
  rmSync(cwd, { recursive: true, force: true });
}
