/**
 * Goal    text from a subject or a file steers no terminal and no CI server, whichever command prints it.
 * Method  real commands on an adapter, a report and files that contain such text.
 */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { styleText } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { beforeAll, expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { program } from '../ktck.ts';
import { forTerminal } from './standard-streams.ts';

const text = 'MARK\u001b[2J\u009b\u202e\r\n::error::x ##[error]';
const json = JSON.stringify(text);
const cwd = folderOfFile('ktck-text-');

const adapter = `
import { defineAdapter } from '${new URL('../../conformance/driver/subject/plug-in.ts', import.meta.url)}';
import { faultyBroker } from '${new URL('../../tests/support/faulty-broker.ts', import.meta.url)}';
const fault = { api: 'CreateTopics', response: (row) => 'errorCode' in row && { errorCode: 17, errorMessage: ${json} } };
export default defineAdapter({
  scheme: 'mine',
  async open() {
    process.stdout.write(Buffer.from(${json}));
    return { ...(await faultyBroker([fault])), name: ${json}, version: ${json} };
  },
});`;

beforeAll(() => {
  const put = (name: string, content: string): void => writeFileSync(join(cwd, name), content);
  const poll = (value: string): string =>
    JSON.stringify({ op: 'poll', process: text, topic: text, partition: 0, records: [[0, value]] });
  put('adapter.mjs', adapter);
  put('text', text);
  put(
    'earlier.json',
    `${gunzipSync(readFileSync(new URL('../../tests/stored-data/report-2.json.gz', import.meta.url)))}`,
  );
  put('history', `${poll('a')}\n${poll('b')}\n`);
  put(
    'known.yaml',
    `schemaVersion: 1\nfailures: [{requirement: PRD-002, diagnosis: x, reason: ${json}, cases: [a/b]}]`,
  );
  mkdirSync(join(cwd, 't-0'));
  put('t-0/00000000000000000000.log', '');
  put(`t-0/${text}`, text);
});

const own = ['--adapter', './adapter.mjs'];
const dying = 'exec:cat text; exit 1';
const oneCase = 'produce/invalid-acks[version=9]';
const clientId = Buffer.concat([Uint8Array.of(0, Buffer.byteLength(text)), Buffer.from(text)]);

/** In this order: later commands read the reports of earlier ones. The last ones only repeat an argument. */
const commands: Readonly<Record<string, readonly string[]>> = {
  run: [...own, '--select', oneCase, '--shard', '1/1', '--out', 'a', '--format', 'markdown=-'],
  verify: ['--report', text, ...own],
  doctor: own,
  smoke: [dying],
  soak: [dying],
  fuzz: [dying],
  compare: [dying, 'builtin:reference'],
  repro: [oneCase, dying],
  baseline: ['show', '--baseline', 'known.yaml'],
  merge: ['a', '--format', 'ctrf=-'],
  recheck: ['a', '--format', 'junit=-'],
  diff: ['a', 'earlier.json'],
  decode: ['request', `0012000000000001${clientId.toString('hex')}`],
  encode: ['MetadataRequest', '1', `{"value":{${json}:1}}`],
  check: ['t-0', '--format', 'json'],
  dump: ['t-0', '--json'],
  history: ['check', 'history', '--json'],
  reference: ['--config', `num.partitions=${text}`],
  shell: [text],
  sim: ['--replay', text],
  record: [text, 'killed-leader'],
  exchange: ['--writers', text],
  init: ['--lang', text],
  list: ['--select', text],
  explain: [text],
  model: [text],
};

test('the table has every command', async () => {
  const names = (await program([])).commands.map((command) => command.name());
  expect(Object.keys(commands).sort()).toEqual(names.sort());
});

test.each(Object.entries(commands))('ktck %s prints it as text', (name, args) => {
  const words = [join(import.meta.dirname, '../ktck.ts'), name, ...args];
  const { stdout, stderr } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  const printed = `${stdout}\n${stderr}`;
  expect(printed).toContain('MARK');
  expect(printed).not.toMatch(/[^\P{Cc}\t\n]|\p{Bidi_Control}|^\s*::error|##\[/mu);
});

test('a terminal gets colours and the progress line, and no other sequence', () => {
  const styled = styleText(['bold', 'cyan'], 'note', { validateStream: false });
  for (const own of [styled, '\u001b[31mfail\u001b[0m', '\r\u001b[2K']) expect(forTerminal(own)).toBe(own);
  expect(forTerminal('a\r\u001b[2K\u001b[8m')).toBe('a\\u000d\\u001b[2K\\u001b[8m');
});
