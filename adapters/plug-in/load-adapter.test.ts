import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfTest } from '../../tests/support/temporary-folder.ts';
import { loadAdapter } from './load-adapter.ts';

test('an adapter may name its capabilities as earlier releases did', async () => {
  const folder = folderOfTest('ktck-adapter-');
  const file = join(folder, 'adapter.mjs');
  writeFileSync(
    file,
    `import { defineAdapter, subjectOf } from 'kafka-tck';
    const capabilities = ['wire', 'restart', 'kill', 'partition', 'dataDir'];
    const facts = { name: 'a', version: '1', clock: 'virtual', diagnostics: () => '', stop: async () => {} };
    export default defineAdapter({ scheme: 'a', open: async () => subjectOf({ ...facts, capabilities, handlers: {} }) });`,
  );

  const subject = await (await loadAdapter(file)).open('a:', {});
  expect([...subject.capabilities]).toEqual(['wire', 'restart', 'kill', 'partition', 'dataDir']);
});
