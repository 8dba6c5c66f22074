/**
 * Goal: the command line ends with the documented exit code and a message. Method: real processes; no subject
 * needs another tool.
 */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { folderOfFile } from '../tests/support/temporary-folder.ts';
import { explanationOf } from './commands/explain.ts';
import { parseSubjectFile } from './subjects/subject-file.ts';

const folder = folderOfFile('ktck-cli-');
const out = join(folder, 'report');

function ktck(
  args: readonly string[],
  input = '',
  cwd = '.',
): { status: number | null; stdout: string; stderr: string } {
  const command = join(import.meta.dirname, 'ktck.ts');
  return spawnSync(process.execPath, [command, ...args], {
    encoding: 'utf8',
    input,
    cwd,
    env: { ...process.env, NO_COLOR: '1' },
  });
}

describe('a pattern file without patterns', () => {
  const fileWith = (text: string): string => {
    const path = join(folder, 'patterns.txt');
    writeFileSync(path, text);
    return `@${path}`;
  };

  test.each([
    [['list', 'cases'], ''],
    [['run', 'builtin:self/null'], '# nothing has failed\n\n'],
  ])('is refused by %j --select', (command, text) => {
    const { status, stderr } = ktck([...command, '--select', fileWith(text)]);
    expect([status, stderr]).toEqual([64, expect.stringContaining('The file of --select has no pattern')]);
  });

  test('changes nothing beside another pattern, or for --skip', () => {
    const file = fileWith('');
    const { stdout } = ktck(['list', '--select', file, '--select', 'produce/invalid-acks', '--skip', file]);
    expect(stdout.trim().split('\n')).toHaveLength(1);
  });
});

describe('exit codes', () => {
  test.each<[number, string[], string]>([
    [64, ['run', 'no:such'], 'not a subject address'],
    [64, ['run', 'my/ktck.subject.yaml'], 'write file:my/ktck.subject.yaml'],
    [64, ['run', 'builtin:self/null', '--select', 'nothing/*'], 'matches no case'],
    [64, ['run', 'builtin:self/null', '--level', 'ought'], 'Allowed'],
    [64, ['run', 'builtin:self/null', '--jobs', '0'], 'At least 1'],
    [64, ['explain', 'PRD-999'], 'no requirement'],
    [64, ['list', 'requirements', '--req', 'PRD-999'], 'no requirement'],
    [65, ['run', 'builtin:self/null', '--skip', '@no-such-file'], 'cannot be read'],
    [65, ['decode', 'request', '0', 'zz!'], 'hex or base64'],
    [0, ['decode', 'request', '0', '0x0012000000000001ffff'], ''],
    [0, ['decode', 'request', '0012000000000001ffff'], ''],
    [0, ['encode', 'batch', '[{"records":[{"value":"aGk="}]}]'], ''],
    [
      64,
      ['decode', 'ProduceResponse', '0012000000000001ffff'],
      'ProduceResponse needs a version after its name: 0-13',
    ],
    [65, ['encode', 'MetadataRequest', '{}'], 'MetadataRequest needs a version after its name: 0-13'],
    [65, ['encode', 'batch'], 'The input is empty'],
    [69, ['run', 'tcp:127.0.0.1:1'], '(ECONNREFUSED): start it first'],
    [69, ['run', 'tcp:broker.example:9092'], '--allow-remote'],
    [69, ['run', 'builtin:self/mute', '--out', out], 'did not answer ApiVersions'],
    [64, ['run', 'apache-kafka@four'], 'apache-kafka@4.3.1'],
    [64, ['run', 'apache-kafka@9.9.9'], 'not a known release'],
    [64, ['run', 'builtin:reference', '--derived-from', '4.3'], 'three numbers'],
    [64, ['run', 'tcp:127.0.0.1'], 'has no port: write it like tcp:127.0.0.1:9092'],
    [64, ['run', '127.0.0.1:9092'], 'write it like tcp:127.0.0.1:9092'],
    [64, ['run', 'builtin:self/null', '--release', '5.0'], 'not a known release'],
    [
      1,
      ['run', 'builtin:self/out-of-order', '--select', 'protocol/answers-in-order', '--out', out],
      'report.html',
    ],
    [0, ['list', '--select', 'protocol/*'], ''],
    [0, ['--help'], ''],
    [1, ['model', 'no-truncation'], ''],
    [1, ['model', 'early-read'], ''],
    [64, ['model', 'reference', '--epochs', '2'], 'takes --records and --changes'],
    [64, ['model', 'kip-1'], 'only kip-320, before-kip-101'],
  ])('%i: ktck %j', (status, args, sentence) => {
    const ran = ktck(args);
    expect([ran.status, status < 64 ? ran.stdout : ran.stderr]).toEqual([
      status,
      expect.stringContaining(sentence),
    ]);
    expect(ran.stderr).not.toMatch(/^\s+at /m);
  });

  test('prints the result and the path of the report last', () => {
    const ran = ktck([
      'run',
      'builtin:self/out-of-order',
      '--select',
      'protocol/answers-in-order',
      '--out',
      out,
    ]);
    expect(ran.stdout).toMatch(/Failed \(exit code 1\).*\n +Tests +\d+ failed\n.*Report .*\n$/s);
  });
});

test('explain shows the code, the cases and the mutants of a requirement', () => {
  const { stdout } = ktck(['explain', 'PRD-002']);
  expect(stdout).toMatch(/^Cases:\n {2}produce\/invalid-acks — /m);
  expect(stdout).toMatch(/^Implemented in:\n {2}reference\/partitions\/produce\/produce\.ts:\d+$/m);
  expect(stdout).toMatch(
    /^Mutants:\n {2}PRD-002-a in reference\/partitions\/produce\/produce\.ts, killed by /m,
  );
});

test.each([
  ['CTL-010', /control-fence\.ts:\d+\n +if .* \/\/ CTL-010$/m],
  ['log/flipped-bit', /RCV-003 .*\n +reference\/storage\/log\/.*Operations:\n {2}log\.open/s],
  ['compaction', /17-compaction\.md.*batch-filter\.ts.*repro compaction\/last-value-stays/s],
  ['hw', /^HW, high watermark: .*24-isr\.md/s],
  ['quotas', /44-quotas\.md.*quotas\/client-quotas\.ts {2}QTA-/s],
  ['LeaderAndIsr', /^LeaderAndIsr, API key 4.*31-leader-and-isr\.md/s],
])('explain %s leads to the code', async (word, text) => {
  expect(await explanationOf(word)).toMatch(text);
});

test('repro --no-frames shows the refusals of a case with their requirements, on one screen', () => {
  const { stdout } = ktck(['repro', 'leader-and-isr/stale-epochs', '--no-frames'], '', folder);
  expect(stdout).toMatch(/→ node 1: LeaderAndIsr v7 .*\n +← STALE_BROKER_EPOCH .*\n {2}✓ CTL-010 /);
  expect(stdout).toMatch(/← STALE_CONTROLLER_EPOCH .*\n {2}✓ CTL-011 /);
  expect(stdout.split('\n').length).toBeLessThan(40);
});

test('repro --no-frames shows a failed check below its exchange', () => {
  const { status, stdout } = ktck(
    ['repro', 'produce/invalid-acks[version=9]', 'builtin:mutant/PRD-002-a', '--no-frames'],
    '',
    folder,
  );
  expect(stdout).toMatch(/Produce v9 \{acks: -2,[^→✓]*✗ PRD-002 .*NONE, expected INVALID_REQUIRED_ACKS/);
  expect(status).toBe(1);
});

test('decode --ndjson answers every line', () => {
  const lines = ['{"message":"ApiVersionsRequest","version":0,"hex":"0012000000000001ffff"}', 'nonsense'];
  const answers = ktck(['decode', '--ndjson'], `${lines.join('\n')}\n`)
    .stdout.trimEnd()
    .split('\n');
  expect(JSON.parse(answers[0]!)).toMatchObject({
    header: { correlationId: 1 },
    hex: '0012000000000001ffff',
  });
  expect(Object.keys(JSON.parse(answers[1]!) as object)).toEqual(['error']);
});

test('names an advertised listener that cannot be reached', async () => {
  const server = createServer((socket) => {
    socket.on('data', (request) => socket.write(answerTo(request)));
    socket.on('error', () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { tcpAdapter } = await import('../adapters/tcp/tcp-adapter.ts');
  const { port } = server.address() as { port: number };
  const options = { seed: 1, allowRemote: [], workDirectory: '', progress: () => undefined };
  await expect(tcpAdapter.open(`tcp:127.0.0.1:${port}`, options)).rejects.toThrow(
    'advertises node 7 as 127.0.0.1:1, which cannot be reached',
  );
  await new Promise((resolve) => server.close(resolve));
});

/** ApiVersions v0 with Metadata v1 alone, then a Metadata that names a port nobody listens on. */
function answerTo(request: Buffer): Buffer {
  const isApiVersions = request.readInt16BE(4) === 18;
  const body = isApiVersions
    ? Buffer.from('0000000100000000000100030000' + '0001', 'hex')
    : Buffer.from(
        `000000010000000100000007${'0009'}${Buffer.from('127.0.0.1').toString('hex')}00000001ffff0000000700000000`,
        'hex',
      );
  const length = Buffer.alloc(4);
  length.writeInt32BE(body.byteLength);
  return Buffer.concat([length, body]);
}

describe('reads subject files', () => {
  const good = 'schemaVersion: 1\nname: x\nversion: "1"\nkind: broker\n';
  test('are read', () =>
    expect(parseSubjectFile('f', `${good}claims:\n  profiles: [protocol]\n`).claims?.profiles).toEqual([
      'protocol',
    ]));
  test('an unknown key is refused with its line', () =>
    expect(() => parseSubjectFile('f', `${good}claimz: 1\n`)).toThrow('f:5: claimz'));
  test('invalid YAML is refused with its line', () =>
    expect(() => parseSubjectFile('f', 'schemaVersion: 1\nname: [x\n')).toThrow(/^f:[23]: /));
  test('a file on disk', () => {
    const file = join(folder, 'ktck.subject.yaml');
    writeFileSync(file, `${good}claims:\n  profiles: [everything]\n`);
    const ran = ktck(['run', 'tcp:127.0.0.1:1', '--subject', file]);
    expect([ran.status, ran.stderr]).toEqual([65, expect.stringContaining(`${file}:6`)]);
  });
});

test.each([
  ['max.message.bytes', /topic: int, default 1048588.*PRD-017/s],
  ['transaction.max.timeout.ms', /broker: int, default 900000.*TXN-024/s],
  ['indexing', /stage 2.*ListOffsets v1.*First test:\n {2}offsets\/by-time.*run --select indexing/s],
  ['OffsetFetch', /committed-offsets: v2\n {2}transactions: v7/],
])('explain %s knows settings and features', async (word, text) => {
  expect(await explanationOf(word)).toMatch(text);
});
