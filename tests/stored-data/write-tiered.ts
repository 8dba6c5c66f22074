/**
 * Writes `live` in spec/fixtures/data-dirs/4.3.1-tiered.json: what Apache Kafka 4.3.1 answers after a start
 * on the archive beside it.
 *
 * Errors  needs Java and Maven, like every subject `apache-kafka@…`.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { tieredFiles } from '../../conformance/inspect/archive.ts';
import { flagsOf } from '../../tools/flags.ts';
import { type Files, filesOf, openTiered, startOn, viewsOf } from './tiered-directories.ts';
import { writeTiered } from './tiered-workload.ts';

const { values: asked } = flagsOf(
  `Describes the tiered directories in spec/fixtures/data-dirs by the answers of Apache Kafka 4.3.1.

  node tests/stored-data/write-tiered.ts          describes the committed archive
  node tests/stored-data/write-tiered.ts --new    first lets Apache Kafka write a new one
`,
  { options: { new: { type: 'boolean', default: false } } },
);

const fixture = join(import.meta.dirname, '../../spec/fixtures/data-dirs/4.3.1-tiered');
const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-tiered-'));

function writeArchive(files: Files): void {
  const copy = join(workDirectory, 'copy');
  for (const [path, bytes] of files) {
    mkdirSync(dirname(join(copy, path)), { recursive: true });
    writeFileSync(join(copy, path), bytes);
  }
  const packed = spawnSync('tar', ['czf', `${fixture}.tar.gz`, '-C', copy, 'data', 'remote'], {
    encoding: 'utf8',
  });
  if (packed.status !== 0) throw new Error(`tar ended with ${packed.status}: ${packed.stderr}`);
}

/** One partition in each line, as in the other descriptions. */
function writeLive(views: Readonly<Record<string, object>>): void {
  const lines = Object.entries(views).map(([name, view]) => `      "${name}": ${JSON.stringify(view)}`);
  const live = `  "live": {\n    "topics": {\n${lines.join(',\n')}\n    }\n  },\n`;
  const before = readFileSync(`${fixture}.json`, 'utf8');
  writeFileSync(`${fixture}.json`, before.replace(/^ {2}"live":.*?(?=^ {2}"files")/ms, live));
}

const broker = await openTiered('apache-kafka@4.3.1', {
  workDirectory,
  progress: (line) => void process.stderr.write(`${line}\n`),
});
try {
  if (asked.new) {
    await writeTiered(broker);
    await broker.down('clean');
    writeArchive(await filesOf(broker));
  }
  await startOn(broker, tieredFiles());
  writeLive(await viewsOf(broker.client));
} finally {
  await broker.close();
  rmSync(workDirectory, { recursive: true, force: true });
}
