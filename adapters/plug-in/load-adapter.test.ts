import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { loadAdapter } from './load-adapter.ts';

test('an adapter may name its capabilities as earlier releases did', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-adapter-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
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
