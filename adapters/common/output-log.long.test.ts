import { expect, test } from 'vitest';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { withDiagnosticsAsOutput } from './diagnostics-output.ts';
import { OutputLog } from './output-log.ts';

test('joins lines by stream, hides a secret that spans chunks, and removes colours', () => {
  keepSecret('split-in-two');
  const log = new OutputLog();
  log.add('before the case\npassword=split-', 'out', 1);
  log.add('\u001b[31mred\u001b[0m\r\n', 'err', 2);
  log.add('in-two\nno end', 'out', 3);
  expect(log.linesSince(2)).toEqual([
    { atMs: 2, text: 'red' },
    { atMs: 3, text: 'password=************' },
    { atMs: 3, text: 'no end' },
  ]);
});

test('keeps a MiB of a GiB', () => {
  const log = new OutputLog();
  const chunk = `${'x'.repeat(63)}\n`.repeat(1024);
  for (let ms = 0; ms < 16 * 1024; ms++) log.add(chunk, 'out', ms);
  const lines = log.linesSince(0);
  expect(lines.length).toBeLessThanOrEqual(16 * 1024);
  expect(lines[0]!.text).toBe('[earlier output was dropped]');
});

test('the diagnostics of an adapter are there for each case that was running', () => {
  const pending = ['a line\n'];
  const { outputs } = withDiagnosticsAsOutput({ diagnostics: () => pending.pop() ?? '' } as Subject);
  for (const output of [outputs!(0), outputs!(0)])
    expect(output).toMatchObject([{ lines: [{ text: 'a line' }] }]);
});

test.each([
  ['made&up/pass+1', String.raw`made\u0026up/pass+1`],
  ['made&up/pass+1', String.raw`made&up\/pass+1`],
  ['made&up/pass+1', 'made%26up%2Fpass%2B1'],
  ['made&up/pass+1', 'made%26up/pass%2b1'],
  ['made&up/pass+1', 'made&amp;up&#x2F;pass&#43;1'],
  ['made "up" \\ é😀', String.raw`made \"up\" \\ \u00E9\ud83d\ude00`],
  ['made up é', 'made+up+%C3%A9'],
  ['made-up??>>>', Buffer.from('made-up??>>>').toString('base64url')],
  ['made/up\n'.repeat(40), String.raw`made/up\n`.repeat(40)],
])('hides a secret in its usual encodings: %#', (secret, printed) => {
  keepSecret(secret);
  const log = new OutputLog();
  log.add(`is ${printed}.\n`, 'out', 1);
  expect(log.linesSince(0)[0].text).toBe(`is ${'*'.repeat(printed.length)}.`);
});
