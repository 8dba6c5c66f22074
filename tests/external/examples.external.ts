/**
 * Runs the examples of adapters in Python, Go, Java and Rust as their first lines say, and again with a
 * planted bug, which the run must find.
 *
 * Errors  exit 1 with what differs, 69 if a language is not installed.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import type { Report } from '../../conformance/judging/report.ts';

const root = join(import.meta.dirname, '../..');
const longest = 150;

interface Example {
  readonly file: string;
  /** Tells whether the language is installed. */
  readonly tool: readonly [string, ...string[]];
  /** The cases that pass. */
  readonly passes: readonly string[];
  /** A piece of the library, what it is replaced by, and the case that fails then. */
  readonly bug: readonly [code: string, instead: string, found: string];
}

const lookups = ['index/offset-lookup', 'index/time-lookup', 'properties/indexes', 'records/checksum'];
const logs = [
  'append-and-read',
  ...['appended', 'damaged', 'killed', 'large', 'large-killed', 'reopened', 'timestamps', 'torn'].map(
    (state) => `every-offset-${state}`,
  ),
  'flipped-bit',
  'killed',
  'read-across-segments',
  'read-limits',
  'read-outside',
  'torn-tail',
  'torn-write',
];

const examples: readonly Example[] = [
  {
    file: 'python/adapter.py',
    tool: ['python3', '--version'],
    passes: [...lookups, 'produce/partition-of-a-key', 'records/decode-varints', 'records/encode-varints'],
    bug: ['entries[middle][0] <= target', 'entries[middle][0] < target', 'index/offset-lookup'],
  },
  {
    file: 'python/follower.py',
    tool: ['python3', '--version'],
    passes: ['decisions/high-watermark-of-follower', 'decisions/truncation', 'properties/cluster'],
    bug: [
      'end = min(end, int(diverging["endOffset"]))',
      'end = int(diverging["endOffset"])',
      'decisions/truncation',
    ],
  },
  {
    file: 'python/controller.py',
    tool: ['python3', '--version'],
    passes: [
      'decisions/election-after-loss',
      'decisions/session-expiry',
      'decisions/votes',
      'properties/cluster',
      'properties/quorum',
    ],
    bug: [
      'log_end >= (config["lastEpoch"], int(config["logEndOffset"]))',
      'log_end[1] >= int(config["logEndOffset"])',
      'decisions/votes',
    ],
  },
  {
    file: 'go/adapter.go',
    tool: ['go', 'version'],
    passes: [
      ...logs.map((name) => `log/${name}`),
      'properties/log',
      'properties/log-with-faults',
      'records/checksum',
    ],
    bug: ['size > len(rest) || ', 'size > len(rest) || false && ', 'log/flipped-bit'],
  },
  {
    file: 'java/Adapter.java',
    tool: ['java', '-version'],
    passes: lookups,
    bug: ['return low - 1;', 'return Math.max(0, low - 1);', 'index/time-lookup'],
  },
  {
    file: 'rust/adapter.rs',
    tool: ['rustc', '--version'],
    passes: lookups,
    bug: ['0x82f6_3b78', '0xedb8_8320', 'records/checksum'],
  },
];

const folder = mkdtempSync(join(tmpdir(), 'ktck-examples-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

/** Runs the command of the example's first comment in the folder with this text. */
function run(example: Example, text: string): Report {
  writeFileSync(join(folder, basename(example.file)), text);
  const [, address] = /ktck run '(stdio:[^']+)'/.exec(text) ?? [];
  if (address === undefined) throw new Error(`${example.file} does not say how it is run`);
  const words = [join(root, 'cli/ktck.ts'), 'run', address, '--out', 'report'];
  const ended = spawnSync(process.execPath, words, { cwd: folder, encoding: 'utf8' });
  if (ended.status !== 0 && ended.status !== 1) throw new Error(`${example.file}: ${ended.stderr}`);
  return JSON.parse(readFileSync(join(folder, 'report/report.json'), 'utf8')) as Report;
}

const idsWith = ({ cases }: Report, verdict: string): string[] => [
  ...new Set(cases.filter((each) => each.verdict === verdict).map(({ caseId }) => caseId)),
];

/** What is wrong with the example, or nothing. */
function faultOf(example: Example): string | undefined {
  const text = readFileSync(join(root, 'examples', example.file), 'utf8');
  const lines = text.trimEnd().split('\n').length;
  if (lines > longest) return `it has ${lines} lines, more than ${longest}`;
  const report = run(example, text);
  if (report.summary.exitCode !== 0) return `these cases fail: ${idsWith(report, 'fail').join(' ')}`;
  const passed = idsWith(report, 'pass').join(' ');
  if (passed !== [...example.passes].sort().join(' ')) return `these cases pass: ${passed}`;
  const [code, instead, found] = example.bug;
  if (!text.includes(code)) return `it has no "${code}", in whose place the bug is planted`;
  const failed = idsWith(run(example, text.replace(code, instead)), 'fail');
  return failed.includes(found)
    ? undefined
    : `${found} does not find the planted bug; ${failed.join(' ')} fail`;
}

const missing = examples.filter(({ tool: [command, ...args] }) => spawnSync(command, args).status !== 0);
const faults = examples
  .filter((example) => !missing.includes(example))
  .flatMap((example) => {
    const fault = faultOf(example);
    process.stdout.write(`${example.file}: ${fault ?? 'passes, and the planted bug is found'}\n`);
    return fault ?? [];
  });
if (faults.length > 0) process.exitCode = 1;
else if (missing.length > 0) {
  process.stderr.write(
    `These commands are not installed: ${missing.map(({ tool }) => tool[0]).join(', ')}\n`,
  );
  process.exitCode = 69;
}
