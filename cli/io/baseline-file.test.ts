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
