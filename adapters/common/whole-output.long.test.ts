/** The file with the output of a node stays within its limits, and keeps the beginning and the end. */
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { WholeOutput } from './whole-output.ts';

const folder = folderOfFile('ktck-whole-output-');
const mebibyte = 2 ** 20;
const chunk = `${'x'.repeat(63)}\n`.repeat(1024);

function flooded(name: string, mebibytes: number): WholeOutput {
  const output = new WholeOutput(() => join(folder, name));
  output.add('the first line\n');
  for (let sent = 0; sent < mebibytes * mebibyte; sent += chunk.length) output.add(chunk);
  return output;
}

test('a file says how much is missing, and has the last lines at each flush, without secrets', () => {
  keepSecret('made-up-at-the-end');
  const output = flooded('one', 100);
  output.flush();
  output.add('panic: made-up-at');
  output.add('-the-end\n');

  const text = readFileSync(output.flush(), 'utf8');
  const [[note, missing], ...otherNotes] = text.matchAll(/\n\[ktck: ([\d,]*).*\n/g);
  const sentBytes = 100 * mebibyte + 'the first line\npanic: made-up-at-the-end\n'.length;
  expect([text.slice(0, 15), text.slice(-26), otherNotes]).toEqual([
    'the first line\n',
    `panic: ${'*'.repeat(18)}\n`,
    [],
  ]);
  expect(text.length - note.length).toBeLessThanOrEqual(16 * mebibyte);
  expect(text.length - note.length + Number(missing.replaceAll(',', ''))).toBe(sentBytes);
});

test('the files of a process share their room', () => {
  const sizes = Array.from({ length: 20 }, (_, at) => statSync(flooded(`node-${at}`, 17).flush()).size);
  expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(256 * mebibyte);
});
