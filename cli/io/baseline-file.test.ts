import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { emptyBaseline, readBaseline } from './baseline-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'ktck-baseline-'));
afterAll(() => rmSync(folder, { recursive: true }));

function read(text: string) {
  writeFileSync(join(folder, 'baseline.yaml'), text);
  return readBaseline(join(folder, 'baseline.yaml'));
}

test.each(['', '# none yet\n', 'failures:\n', 'failures: []', 'schemaVersion: 1\nfailures:\n'])(
  '%j has no known failures',
  (text) => expect(read(text)).toEqual(emptyBaseline),
);

test.each(['failure:\n', 'schemaVersion: 9\nfailures:\n', 'text'])('%j is refused', (text) =>
  expect(() => read(text)).toThrow('is not a baseline'),
);

test('the row of a replaced case stands for the situation that has its cell', () => {
  const row = 'requirement: REP-018, diagnosis: equals value, reason: later';
  const text = `schemaVersion: 1\nfailures: [{ ${row}, cases: [replication/producers-after-truncation] }]`;
  expect(read(text).failures).toMatchObject([
    { diagnosis: 'equals lost', cases: ['situations/pause[situation=truncated-at-start]'] },
  ]);
});
