/**
 * Writes the fixtures of a format version: a data directory after a clean stop and one after a kill, each
 * with what its own version serves from it after a restart, and a report. Run it once when a format version
 * is added; fixtures of earlier versions are never written again.
 *
 *     node tests/stored-data/write.ts 1
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { writeAll } from '../../cli/exchange/exchanged-topic.ts';
import { createPortable } from '../../cli/exchange/load.ts';
import { Partner, type Stop } from '../../cli/exchange/partner.ts';
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { MemoryDisk } from '../../conformance/testkit/corruption/memory-disk.ts';
import { untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import { contentsOf } from './contents.ts';

const here = import.meta.dirname;
const root = join(here, '../..');
const version = process.argv[2];
if (!/^\d+$/.test(version ?? '')) throw new Error('Say the format version, for example: write.ts 2');

/**
 * Stored configurations: a cluster-wide default and one of a topic. Retention is disabled, so that the
 * fixture never expires.
 */
async function storeSettings(client: KafkaClient, topic: string): Promise<void> {
  const operation = (name: string, value: string) => ({ name, configOperation: 0, value });
  const resources = [
    { resourceType: 4, resourceName: '', configs: [operation('log.retention.ms', '-1')] },
    { resourceType: 2, resourceName: topic, configs: [operation('max.message.bytes', '2000000')] },
  ];
  const body = { resources, validateOnly: false };
  const version = client.version('IncrementalAlterConfigs');
  const { responses } = await client.request('IncrementalAlterConfigs', version, body);
  const refused = (responses as readonly { errorCode: number }[]).find(({ errorCode }) => errorCode !== 0);
  if (refused !== undefined) throw new Error(`A setting is answered with error ${refused.errorCode}`);
}

async function writeDirectory(stop: Stop, workDirectory: string): Promise<void> {
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  const partner = await Partner.open('reference-process', { workDirectory, progress });
  try {
    const topics = (await writeAll(partner, (kind) => `stored-${kind}`, createPortable)).map(
      ({ topic }) => topic,
    );
    await storeSettings(partner.client, topics[0]!);
    await partner.down(stop);
    const name = `directory-${version}-${stop}`;
    const copy = join(workDirectory, name);
    for (const [path, bytes] of (await MemoryDisk.of(partner.disk)).entries()) {
      mkdirSync(dirname(join(copy, path)), { recursive: true });
      writeFileSync(join(copy, path), bytes);
    }
    const packed = spawnSync('tar', ['czf', join(here, `${name}.tar.gz`), '-C', copy, '.'], {
      encoding: 'utf8',
    });
    if (packed.status !== 0) throw new Error(`tar ended with ${packed.status}: ${packed.stderr}`);
    await partner.up();
    for (const topic of topics) await untilServed(partner.client, topic);
    const lines = await contentsOf(partner.client, topics);
    writeFileSync(join(here, `${name}.txt`), `${lines.join('\n')}\n`);
  } finally {
    await partner.close();
  }
}

/** A run with a failure, so that the report contains evidence. */
function writeReport(workDirectory: string): void {
  const out = join(workDirectory, 'report');
  const args = ['run', 'builtin:mutant/PRD-001-a', '--select', 'produce/*', '--seed', '1', '--out', out];
  const ran = spawnSync(process.execPath, [join(root, 'cli/ktck.ts'), ...args], {
    cwd: root,
    encoding: 'utf8',
  });
  if (ran.status !== 1) throw new Error(`ktck run ended with ${ran.status}: ${ran.stderr}`);
  writeFileSync(join(here, `report-${version}.json.gz`), gzipSync(readFileSync(join(out, 'report.json'))));
}

const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
try {
  for (const stop of ['clean', 'kill'] as const) await writeDirectory(stop, join(workDirectory, stop));
  writeReport(workDirectory);
} finally {
  rmSync(workDirectory, { recursive: true, force: true });
}
