/**
 * Tests commands that break the contract of `stdio:`. Each gets a sentence that names the command and what
 * was expected, and none counts against the library.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { standardScreen } from '../../conformance/reports/terminal.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-adapters-');
const limits = { timeout: 60_000 };

/** A command that offers checksums; `answer` is the code that answers one of them. */
function command(
  name: string,
  answer: string,
  hello = '{"protocol":1,"name":"x","version":"1","operations":["checksum.crc32c"]}',
): string {
  const file = join(folder, `${name}.cjs`);
  writeFileSync(
    file,
    `require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, operation } = JSON.parse(line);
      const reply = (text) => process.stdout.write(text + '\\n');
      if (operation === 'hello') return reply('{"id":' + id + ',"ok":${hello}}');
      ${answer}
    });`,
  );
  return `stdio:"${process.execPath}" ${file}`;
}

const run = async (address: string, timeoutScale = 1): ReturnType<typeof runSubject> =>
  await runSubject({
    address,
    selection: { select: ['records/checksum'], skip: [], reqs: [], levels: [] },
    out: join(folder, 'report'),
    timeoutScale,
    progress: new Progress({ ...standardScreen(), write: () => undefined }),
    argv: [],
  });

test.each<[string, string, string]>([
  [
    'dies',
    'console.error("out of memory"); process.exit(3);',
    'ended with code 3 (out of memory); expected one JSON line',
  ],
  [
    'writes half a line',
    'process.stdout.write(\'{"id":\', () => process.exit(0));',
    'ended with code 0 in the middle of the line {"id":; expected one JSON line',
  ],
  [
    'logs to standard output',
    'reply("computing …");',
    'wrote computing … to standard output, which is only for answers',
  ],
  ['repeats an old answer', 'reply(\'{"id":1,"ok":{}}\');', 'with an id other than 2'],
  ['has no id', 'reply(\'{"ok":{}}\');', 'which has no "id"'],
  ['has no number', 'reply(JSON.stringify({ id, ok: { checksum: "1" } }));', '"ok".checksum must be integer'],
  [
    'has another field',
    'reply(JSON.stringify({ id, ok: { checksum: 1, crc: 1 } }));',
    'must NOT have additional properties (crc)',
  ],
  [
    'has two answers',
    'reply(JSON.stringify({ id, ok: { checksum: 1 }, error: {} }));',
    'expected one of {"ok": …}',
  ],
])('an adapter that %s is at fault, not the library', limits, async (name, answer, sentence) => {
  const { report, exitCode } = await run(command(name.replaceAll(' ', '-'), answer));
  const [result] = report!.cases;
  expect(result).toMatchObject({ verdict: 'harness-fault' });
  expect(result!.reason).toContain(sentence);
  expect(result!.reason).toContain(`${name.replaceAll(' ', '-')}.cjs`);
  expect(exitCode).toBe(2);
});

test('an adapter that does not answer is stopped', limits, async () => {
  const { report, exitCode } = await run(command('hangs', ''), 0.1);
  expect(report!.cases[0]!.reason).toContain(
    'wrote no line within 1 s; expected one JSON line that answers checksum.crc32c',
  );
  expect(exitCode).toBe(2);
});

test('an adapter that writes without an end is stopped', limits, async () => {
  const endless = 'const more = () => process.stdout.write("x".repeat(1 << 20), more); more();';
  const { report } = await run(command('floods', endless));
  expect(report!.cases[0]!.reason).toContain('wrote more than 64 MiB without a newline');
});

test('after ten faults the remaining cases are not tried', limits, async () => {
  const operations = [
    'checksum.crc32c',
    'varint.encode',
    'batch.decode',
    'log.open',
    'log.append',
    'log.read',
    'log.flush',
  ];
  const hello = JSON.stringify({ protocol: 1, name: 'x', version: '1', operations });
  const address = command('dies-always', 'process.exit(1);', hello);
  const { summary } = await runSubject({
    address,
    selection: { select: [], skip: [], reqs: [], levels: [] },
    out: join(folder, 'report'),
    progress: new Progress({ ...standardScreen(), write: () => undefined }),
    argv: [],
  });
  expect(summary.counts).toMatchObject({ 'harness-fault': 10, fail: 0 });
  expect(summary.counts.untestable).toBeGreaterThan(0);
  expect(summary.exitCode).toBe(2);
});

test.each([
  ['is not there', 'stdio:./no-such-adapter', 'not found'],
  [
    'speaks another version',
    command('old', '', '{"protocol":0,"name":"x","version":"1","operations":[]}'),
    '"ok".protocol must be equal to one of the allowed values: 1',
  ],
  [
    'lists nothing',
    command('lists-nothing', '', '{"protocol":1,"name":"x","version":"1"}'),
    "must have required property 'operations'",
  ],
])('a command that %s cannot be tested', limits, async (_, address, sentence) => {
  await expect(run(address)).rejects.toThrow(sentence);
  await expect(run(address)).rejects.toMatchObject({ name: 'SubjectUnavailable' });
});
