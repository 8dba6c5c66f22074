/**
 * Goal    `ktck check` and `ktck dump` as commands: codes, sentences, formats; nothing is written to the
 *         directory.
 * Method  real processes over unpacked images of real brokers.
 */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { imageFiles } from '../conformance/inspect/archive.ts';
import { textBatch } from '../conformance/testkit/records/batches.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';

const folder = folderOfFile('ktck-inspect-');

function unpacked(image: string, name = image): string {
  const root = join(folder, name);
  for (const [path, bytes] of imageFiles(image)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), bytes);
  }
  return root;
}

const clean = unpacked('4.3.1-clean');
const killed = unpacked('3.9.2-killed');
const torn = unpacked('3.9.2-killed', 'torn');
const damaged = unpacked('4.3.1-clean', 'damaged');
const tornLog = join(torn, 'plain-0/00000000000000000061.log');
appendFileSync(tornLog, readFileSync(tornLog).subarray(0, 30));

/** Changes the last segment of a killed broker, whose high watermark is at the end of the log. */
function withLastSegment(name: string, change: (bytes: Buffer) => Uint8Array): string {
  const path = join(unpacked('4.3.1-killed', name), 'plain-0/00000000000000000061.log');
  writeFileSync(path, change(readFileSync(path)));
  return join(folder, name);
}
const flipped = withLastSegment('flipped', (bytes) => bytes.with(-3, bytes.at(-3)! ^ 1));
const emptied = withLastSegment('emptied', () => new Uint8Array(0));

const large = join(folder, 'large-0');
mkdirSync(large);
const zeros = { key: null, value: new Uint8Array(257 * 2 ** 20), timestamp: 0n };
writeFileSync(join(large, '00000000000000000000.log'), textBatch([zeros], { codec: 'gzip' }));
truncateSync(join(damaged, 'plain-0/00000000000000000017.index'), 13);
const copy = join(folder, 'segment.log');
copyFileSync(join(clean, '__transaction_state-0/00000000000000000000.log'), copy);
const nothing = join(folder, 'nothing');
mkdirSync(nothing);
writeFileSync(join(nothing, 'notes.txt'), 'hello');

const cluster = join(folder, 'a cluster');
for (const node of ['node-1', 'node-2']) {
  mkdirSync(join(cluster, node), { recursive: true });
  copyFileSync(join(clean, 'meta.properties'), join(cluster, node, 'meta.properties'));
}

function ktck(...args: string[]): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [join(import.meta.dirname, 'ktck.ts'), ...args], {
    encoding: 'utf8',
    maxBuffer: 1 << 28,
    env: { ...process.env, NO_COLOR: '1' },
  });
}

describe('ktck check', () => {
  test.each<[number, string, string[]]>([
    [0, 'Sound: 9 partitions, 0 notes.', [clean]],
    [0, 'Sound: 9 partitions, 1 note.', [killed]],
    [0, 'The tail is torn', [torn]],
    [1, 'The tail is torn', [torn, '--strict']],
    [1, 'loses the offsets 66 to 68, which are below the high watermark', [flipped]],
    [2, 'Undecided: 9 partitions', [emptied]],
    [2, 'Not checked: the records of a batch.', [large]],
    [1, 'The file ends inside an entry of 8 bytes', [damaged]],
    [0, 'Sound: 1 partition, 0 notes.', [join(clean, 'txn-0')]],
    [64, 'Allowed choices', [clean, '--format', 'xml']],
    [64, 'missing required argument', []],
    [64, 'cannot be written', [clean, '--out', join(folder, 'no/such/file')]],
    [64, 'to which nothing is written', [clean, '--out', join(clean, 'findings.txt')]],
    [64, 'holds 2 nodes of a cluster', [cluster]],
    [64, `ktck -- check '${cluster}/`, [cluster]],

    [65, 'no such file', [join(folder, 'absent')]],
    [65, 'It has no Kafka files', [nothing]],
    [65, 'is a file', [join(clean, 'meta.properties')]],
  ])('%i: %s', (status, sentence, args) => {
    const ran = ktck('check', ...args);
    expect(ran.stdout + ran.stderr).toContain(sentence);
    expect(ran.status).toBe(status);
    expect(ran.stderr).not.toMatch(/^\s+at /m);
  });

  test('writes valid JSON to a file', () => {
    const out = join(folder, 'findings.json');
    expect(ktck('check', damaged, '--format', 'json', '--out', out)).toMatchObject({ status: 1, stdout: '' });
    const schema = JSON.parse(
      readFileSync(join(import.meta.dirname, '../spec/schemas/inspection.schema.json'), 'utf8'),
    ) as object;
    const validate = new Ajv2020({ strict: true }).compile(schema);
    const report: unknown = JSON.parse(readFileSync(out, 'utf8'));
    expect(validate(report), JSON.stringify(validate.errors)).toBe(true);
    expect(report).toMatchObject({
      partitions: 9,
      findings: [
        {
          requirement: 'LOG-007',
          severity: 'error',
          file: 'plain-0/00000000000000000017.index',
          start: 8,
          end: 13,
        },
      ],
    });
  });

  test('SARIF contains the file and the byte range', () => {
    const { stdout } = ktck('check', damaged, '--format', 'sarif');
    const sarif = JSON.parse(stdout) as { runs: { results: unknown[]; originalUriBaseIds: unknown }[] };
    expect(sarif.runs[0]?.results).toHaveLength(1);
    expect(sarif.runs[0]?.originalUriBaseIds).toEqual({
      DIRECTORY: { uri: expect.stringMatching(/^file:\/\/\/.*\/damaged\/$/) },
    });
  });

  test('does not change the directory', () => {
    const before = readdirSync(killed, { recursive: true }).sort();
    const modified = statSync(join(killed, 'plain-0')).mtimeMs;
    ktck('check', killed);
    expect(readdirSync(killed, { recursive: true }).sort()).toEqual(before);
    expect(statSync(join(killed, 'plain-0')).mtimeMs).toBe(modified);
  });
});

describe('ktck dump', () => {
  test.each<[number, string, string[]]>([
    [0, '| offset 4 time 1795270421070 ABORT', [join(clean, 'txn-0/00000000000000000003.log')]],
    [0, 'OffsetCommit key v0 {"group":"admin-group-0"', [join(clean, '__consumer_offsets-0')]],
    [0, 'lastStableOffset = "5"', [join(clean, 'txn-0/00000000000000000003.txnindex'), '--hex']],
    [0, 'node.id=1', [join(clean, 'meta.properties')]],
    [0, '{"transactionalId":"tx-a"}', [copy, '--topic', '__transaction_state']],
    [64, 'The range ends before it begins', [clean, '--offset', '5..3']],
    [64, 'An offset range is', [clean, '--offset', 'all']],
    [65, 'no such file', [join(folder, 'absent')]],
  ])('%i: %s', (status, sentence, args) => {
    const ran = ktck('dump', ...args);
    expect(ran.stdout + ran.stderr).toContain(sentence);
    expect(ran.status).toBe(status);
  });

  test('prints one JSON object per line for the requested offsets only', () => {
    const { stdout } = ktck('dump', join(clean, 'plain-0'), '--json', '--offset', '20..21', '--no-records');
    const items = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    const batches = items.filter(({ kind }) => kind === 'batch');
    expect(batches.length).toBeGreaterThan(0);
    for (const { baseOffset, lastOffset } of batches) {
      expect(Number(baseOffset)).toBeLessThanOrEqual(21);
      expect(Number(lastOffset)).toBeGreaterThanOrEqual(20);
    }
    expect(items.some(({ kind }) => kind === 'record')).toBe(false);
  });
});
