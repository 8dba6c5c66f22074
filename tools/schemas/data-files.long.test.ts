/** Tests the check of data files on a copy of the schemas with a few files. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfFile } from '../../tests/support/temporary-folder.ts';
import { faultsOfDataFiles } from './data-files.ts';

const project = join(import.meta.dirname, '../..');
const root = folderOfFile('ktck-data-');

const read = (path: string): string => readFileSync(join(project, path), 'utf8');

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

const change = (path: string, from: string | RegExp, to: string): void =>
  write(path, read(path).replace(from, to));

test('names each file that is invalid or has no schema, and no other', () => {
  cpSync(join(project, 'spec/schemas'), join(root, 'spec/schemas'), { recursive: true });
  change('conformance/mutants/source/bugs/planted-bugs.json', '"crash"', '"crush"');
  change('conformance/mutants/source/chapters/fetch.json', '"file"', '"axes": "", "file"');
  change('conformance/mutants/source/chapters/log.json', '"killedBy"', '"secondCase"');
  change('docs/generated/recordings/acks-all.json', /"from": ?"broker \d"/, '"from": 3');
  write('spec/fixtures/data-dirs/alone.tar.gz', '');
  change('spec/vectors/decisions/isr.json', /"confirmedBy":\{[^}]*\}/, '"confirmedBy":{}');
  change('spec/vectors/decisions/votes.json', '"epoch":5', '"epoch":"banana"');
  write('spec/vectors/decisions/truncation.json', read('spec/vectors/decisions/truncation.json'));
  write('spec/vectors/hashes/new.json', read('spec/vectors/hashes/uuids.json'));
  write('spec/vectors/index/lookup.json', '{');
  write('spec/vectors/library.ndjson', `${read('spec/vectors/library.ndjson').split('\n')[0]}\n{}\n`);
  write('spec/vectors/other/rows.csv', '');
  write('spec/vectors/README.md', '');
  change('spec/vectors/zookeeper/znodes.json', '"session"', '"more": 1, "session"');
  expect(faultsOfDataFiles(root)).toEqual([
    expect.stringMatching(/planted-bugs.json: .mutants.0.simulation.kinds.0 must be equal to one/),
    expect.stringMatching(/fetch.json: .mutants.0 must NOT have additional properties .axes/),
    expect.stringMatching(/log.json: .mutants.0 must have required property 'killedBy'/),
    'docs/generated/recordings/acks-all.json: /apache/0/events/0/from must be string',
    expect.stringMatching(/^spec.fixtures.data-dirs.alone.tar.gz has no schema/),
    "spec/vectors/decisions/isr.json: /rows/0/confirmedBy must have required property 'release'",
    'spec/vectors/decisions/votes.json: /rows/0/state/epoch must be integer',
    expect.stringMatching(/^spec.vectors.hashes.new.json has no schema/),
    expect.stringMatching(/^spec.vectors.index.lookup.json: .*JSON/),
    expect.stringMatching(/^spec.vectors.library.ndjson:2: the value must have required property/),
    expect.stringMatching(/^spec.vectors.other.rows.csv has no schema/),
    'spec/vectors/zookeeper/znodes.json: /rows/0/steps/0 must NOT have additional properties (more)',
  ]);
});
