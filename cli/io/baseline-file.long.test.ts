import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { emptyBaseline } from '../../conformance/judging/baseline.ts';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { readBaseline, writeBaseline } from './baseline-file.ts';

const folder = folderOfFile('ktck-baseline-');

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
    { requirement: 'REP-018', cases: ['situations/pause[situation=truncated-at-start]'] },
  ]);
});

const commented = `# of the file
schemaVersion: 1
failures:
  # of the row
  - requirement: PRD-002
    issue: a
    reason: later # of the reason
    cases:
      - produce/invalid-acks # of the case
# at the end
`;

test.each([commented, '# none yet\n'])(
  'a baseline that is written twice keeps each comment once: %#',
  (text) => {
    const path = join(folder, 'baseline.yaml');
    const added = { requirement: 'FET-009', reason: 'new', cases: ['fetch/a'] };
    const recorded = { tested: ['a/b', 'a/c[x=1,y=a b]', 'b/c'], apiVersions: { Produce: '3-9' } };
    const baseline = { ...emptyBaseline, failures: [added, ...read(text).failures], ...recorded };
    writeBaseline(path, baseline);
    writeBaseline(path, baseline);
    const written = readFileSync(path, 'utf8');
    expect(written.match(/.*#.*/g).slice(1)).toEqual(text.match(/.*#.*/g));
    expect(written).not.toMatch(/of the row\n.*FET-009/);
    expect(readBaseline(path)).toEqual(baseline);
  },
);

test('the tests of a row share lines, and are read as they were written', () => {
  const path = join(folder, 'baseline.yaml');
  const cases = Array.from({ length: 12 }, (_, at) => `fetch/limits[size=${at},text=a, b]`);
  const baseline = {
    ...emptyBaseline,
    failures: [{ requirement: 'FET-009', reason: 'r', cases }],
    tested: [],
  };
  writeBaseline(path, baseline);
  expect(readFileSync(path, 'utf8').match(/.*fetch\/limits.*/g)).toHaveLength(4);
  expect(readBaseline(path)).toEqual(baseline);
});

test('rows for a whole requirement or API stay as they are written', () => {
  const rows =
    '  # why\n  - api: DeleteRecords\n    onPurpose: true\n    reason: a\n  - requirement: PRD-002\n    reason: b\n';
  const baseline = read(`schemaVersion: 1\nfailures:\n${rows}`);
  expect(baseline).toMatchObject({ failures: [{ api: 'DeleteRecords' }, { reason: 'b' }] });
  writeBaseline(join(folder, 'baseline.yaml'), baseline);
  expect(readFileSync(join(folder, 'baseline.yaml'), 'utf8')).toContain(rows);
});

test.each([
  ['api: DeleteRecord, reason: a', /no API "DeleteRecord".*DeleteRecords/],
  ['api: Fetch, requirement: FET-004, reason: a', /a row of its own/],
  ['api: Fetch', /required property 'reason'/],
  ['api: Fetch, reason: a, cases: [a/b]', /covers all tests/],
  ['outcome: crash, requirement: FET-004, reason: a', /a row of its own/],
  ['outcome: lost, reason: a', /crash/],
])('the row { %s } is refused', (row, why) =>
  expect(() => read(`schemaVersion: 1\nfailures: [{ ${row} }]`)).toThrow(why),
);

test.each([
  ['issue: a', 'issue:', ':6: issue is empty.'],
  ['produce/invalid-acks', '', ':9: an entry of cases is empty.'],
  ['    cases:', '    isue: a\n    cases:', ':8: failures.0 has the unknown key "isue"'],
  ['  # of the row', '  - {}', ":4: failures.0 must have required property 'requirement'"],
])('names the line if %j becomes %j', (right, wrong, message) =>
  expect(() => read(commented.replace(right, wrong))).toThrow(`baseline.yaml${message}`),
);
