/** Tests how a command line finds the subject file, and what it says about settings without effect. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { chosenAdapter } from './chosen-adapter.ts';
import { choiceOf } from './subject-flags.ts';

const folder = folderOfFile('ktck-flags-');
const [path, program] = [join(folder, 'ktck.subject.yaml'), join(folder, 'my-broker')];
writeFileSync(program, '');
writeFileSync(
  path,
  'schemaVersion: 1\nname: x\nversion: 1\nkind: broker\ncontrol: []\nwaits: {failoverMs: 7}\n',
);

test.each([`exec:${program} --listen x`, `exec:python3 "${program}"`, `file:${path}`])(
  'finds the subject file of %s',
  (address) => expect(choiceOf(address, {}).described?.path).toBe(path),
);

test('takes no subject file from the folder of an argument', () =>
  expect(choiceOf(`exec:broker --config ${program}`, {}).described).toBeUndefined());

test('a file that does not start its broker needs an address', async () =>
  await expect(chosenAdapter(choiceOf(undefined, { subject: path }))).rejects.toThrow(
    'add "launch" or "commands"',
  ));

test('any subject gets the waits of the file, and a note names what is not used', async () => {
  const plugIn = join(folder, 'adapter.mjs');
  const subject =
    "{ name: 'x', version: '1', capabilities: new Set(), call() {}, diagnostics() {}, stop() {} }";
  writeFileSync(
    plugIn,
    `export default { adapterVersion: 1, scheme: 'mine', open: async () => (${subject}) };`,
  );
  const { address, adapter } = await chosenAdapter(choiceOf(undefined, { subject: path, adapter: plugIn }));
  const notes: string[] = [];
  const progress = (line: string): void => void notes.push(line);
  const opened = await adapter.open(address, { seed: 1, allowRemote: [], workDirectory: folder, progress });
  expect(opened).toMatchObject({ waits: { failoverMs: 7 } });
  expect(notes).toEqual([`Not used from ${path} for the subject mine: control.`]);
});
