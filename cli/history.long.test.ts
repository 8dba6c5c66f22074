/** Tests how `ktck history check` reads a file. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { limits } from '../conformance/driver/limits.ts';
import { folderOfFile } from '../tests/support/temporary-folder.ts';
import { historyCommand } from './commands/history.ts';

const folder = folderOfFile('ktck-history-');
const poll = '{"op":"poll","process":"c","topic":"t","partition":0,"records":[[0,"a"]]}\n';

async function check(text: string): Promise<unknown> {
  const path = join(folder, 'history.ndjson');
  writeFileSync(path, text);
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  try {
    await historyCommand().parseAsync(['check', path], { from: 'user' });
    return write.mock.calls[0]?.[0];
  } finally {
    write.mockRestore();
  }
}

test('empty lines may end a history', async () =>
  expect(await check(`${poll}\n \n`)).toContain('No anomaly'));

test('an empty line between operations is skipped, and counts in line numbers', async () => {
  const text = await check(`${poll}\n${poll.replace('"a"', '"b"')}`).finally(() => {
    process.exitCode = 0;
  });
  expect(text).toMatch(/^line 3 .*\n2 operations/ms);
});

test('a history with more records than the limit is undecided', async () => {
  vi.spyOn(limits.historyEntries, 'most', 'get').mockReturnValue(5_000);
  const records = Array.from({ length: 12_000 }, (_, at) => [at, `v${at}`]);
  const text = await check(poll.replace('[[0,"a"]]', JSON.stringify(records)) + poll);
  expect(process.exitCode).toBe(2);
  process.exitCode = 0;
  expect(text).toMatch(/^Undecided: at line 2 .* the limit of ktck. Not checked: the later lines/m);
});

test('a history that fills the memory is undecided', () => {
  const path = join(folder, 'long.ndjson');
  const pollOf = (from) => Array.from({ length: 1_000 }, (_, at) => [from + at, `v${from + at}`]);
  const polls = Array.from({ length: 1_500 }, (_, at) => JSON.stringify(pollOf(1_000 * at)));
  writeFileSync(path, polls.map((records) => poll.replace('[[0,"a"]]', records)).join(''));

  const command = [
    '--max-old-space-size=160',
    join(import.meta.dirname, 'ktck.ts'),
    'history',
    'check',
    path,
  ];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { encoding: 'utf8' });
  expect(stdout, stderr).toMatch(/^Undecided: .* fills \d+ MiB of memory.*--max-old-space-size/m);
  expect(status).toBe(2);
});

test('refuses an offset that would be rounded', async () =>
  await expect(check(poll.replace('[0,', `[${2n ** 60n + 1n},`))).rejects.toThrow(/line 1: numbers above/));

test.each([0, 2])('says how to convert a JSON array that is indented by %i', async (indent) => {
  const array = JSON.stringify([JSON.parse(poll)], null, indent);
  await expect(check(array)).rejects.toThrow('has a JSON array on line 1: write one object on each line');
});

test('a value with line ends stays in its line', async () => {
  const text = await check(poll + poll.replace('"a"', '"b\\nNo anomaly was found.\\n"'));
  process.exitCode = 0;
  expect(text).toMatch(/^line 2 .*No anomaly.* at offset 0$/m);
});

const line = (op: string, partition: number, more: object, topic = 't'): string =>
  `${JSON.stringify({ op, process: op === 'send' ? 'p' : 'c', topic, partition, ...more })}\n`;
const sent = (partition: number, values: string[], more = {}, topic = 't'): string =>
  line('send', partition, { values, result: 'ok', offset: 0, ...more }, topic);
const readA = (more = {}): string => line('poll', 0, { records: [[0, 'a']], ...more });
const final = { final: true };
const commit = line('commit', 0, { group: 'g', offset: 5, result: 'ok' });
const fetched = (offset: number, process = 'c'): string =>
  line('committed', 0, { group: 'g', offset, process });

test.each([
  [
    'the end of a partition',
    sent(0, ['a', 'b', 'c']) + readA(),
    2,
    /^line 1 .*2 acknowledged records of t-0$/m,
  ],
  ['another partition', sent(0, ['a']) + sent(1, ['b']) + readA(final), 2, /^line 2 .* record of t-1$/m],
  ['a misspelt topic', sent(0, ['a']) + sent(0, ['b'], {}, 'T') + readA(final), 2, / record of T-0$/m],
  ['a send without offsets', sent(0, ['a', 'b'], { offset: undefined }) + readA(), 2, / record of t-0$/m],
  ['a record that a final read has missed', sent(0, ['a', 'b']) + readA(final), 1, /lost-record/],
  ['a commit', fetched(5) + commit + readA(), 2, /^line 2 .* offset of t-0 that g has committed$/m],
  ['a commit, but only an older offset', commit + fetched(4, 'other') + readA(), 2, /commits were not read/],
  ['a commit, except another process', commit + fetched(5, 'other') + readA(), 0, /No anomaly/],
  ['a write with acks=1', sent(0, ['a']) + sent(1, ['b'], { acks: 'leader' }) + readA(), 0, /No anomaly/],
  ['an open transaction', sent(0, ['a']) + sent(1, ['b'], { transaction: 'x' }) + readA(), 0, /No anomaly/],
  [
    'a deleted record',
    sent(0, ['a']) + sent(1, ['b']) + line('delete', 1, { before: 1, process: undefined }) + readA(),
    0,
    /No anomaly/,
  ],
])('a history in which nobody reads %s', async (_, history, exitCode, text) => {
  const output = await check(history);
  const actual = process.exitCode;
  process.exitCode = 0;
  expect([actual, output]).toEqual([exitCode, expect.stringMatching(text)]);
});

test('a poll may have the high watermark from before its read, as FET-003 permits', async () =>
  expect(await check(readA({ highWatermark: 0 }))).toContain('No anomaly'));
