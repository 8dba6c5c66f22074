/**
 * Tests that the inspector finds the damage of every crash image, at the damaged bytes. The simulated
 * reference broker writes the log; each image damages a copy in memory. Images whose damage cannot be found
 * are listed with the reason.
 */
import { beforeAll, expect, test } from 'vitest';
import { Partner, type Stop } from '../../cli/exchange/partner.ts';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import type { Finding } from '../../conformance/inspect/finding.ts';
import { BaseLog } from '../../conformance/testkit/corruption/base.ts';
import { catalogue } from '../../conformance/testkit/corruption/catalogue.ts';
import type { Image } from '../../conformance/testkit/corruption/image.ts';
import { MemoryDisk } from '../../conformance/testkit/corruption/memory-disk.ts';
import { type Damage, PartitionFiles } from '../../conformance/testkit/corruption/partition-files.ts';

/** Images whose damage the files do not show. */
const invisible: Readonly<Record<string, string>> = {
  'another-node': 'Only meta.properties contains the node id.',
  'another-cluster': 'Only meta.properties contains the cluster id.',
  'identity-version-0': 'Version 0 is valid too.',
  'identity-escaped': 'The file has the same meaning.',
  'metadata-missing': 'A second directory has no metadata log, nor has any of a node with ZooKeeper.',
  'index-empty':
    'An empty offset index is valid if index.interval.bytes is large, and no file contains that value.',
  'index-empty-marked': 'The same.',
  'index-zeros': 'Zeros behind the entries are what a killed broker leaves of a preallocated index.',
  'snapshots-missing': 'A killed broker may not have written any.',
  'recovery-points-missing': 'A killed broker may not have written any.',
  'watermarks-missing': 'A killed broker may not have written any.',
  'log-starts-missing': 'Only a log that does not start with its first segment has an entry.',
  'log-starts-missing-marked': 'The same.',
  'log-start-inside': 'It is what DeleteRecords leaves.',
  'log-start-inside-marked': 'The same.',
  'recovery-point-stale': 'A low recovery point is valid.',
  'watermark-stale': 'The checkpoint may lag behind the high watermark.',
  'snapshot-alone': 'A snapshot may replace the log before it.',
  'snapshot-ahead': 'A snapshot that was fetched may replace the log before it.',
  'feature-out-of-range': 'Which levels a feature has depends on the release that opens the directory.',
};

const topic = 'damaged';
const bases = new Map<Stop, MemoryDisk>();

beforeAll(async () => {
  const untestable = (reason: string): never => {
    throw new Error(reason);
  };
  for (const stop of ['clean', 'kill'] as const) {
    const partner = await Partner.open('builtin:reference', { workDirectory: '', progress: () => undefined });
    await BaseLog.write({ client: partner.client, untestable }, topic);
    await partner.client.sleep(70_000); // Until every checkpoint has been written once.
    await partner.down(stop);
    bases.set(stop, await MemoryDisk.of(partner.disk));
    await partner.close();
  }
}, 60_000);

/**
 * Whether the finding is about these bytes. A removed file may be reported at any file that depends on it.
 */
const touches = (finding: Finding, { file, from, to, lost }: Damage): boolean => {
  if (lost === true) return true;
  if (finding.file !== file) return false;
  const { start = 0, end = Number.MAX_SAFE_INTEGER } = finding;
  return start <= to && end >= from;
};

const key = ({ requirement, file, start, end, message }: Finding): string =>
  [requirement, file, start, end, message].join(' ');

async function found(image: Image): Promise<{ damages: readonly Damage[]; fresh: Finding[] }> {
  const base = bases.get(image.after === 'kill' ? 'kill' : 'clean')!;
  const before = new Set(inspectDirectory(base.tree()).findings.map(key));
  const disk = base.copy();
  const files = await PartitionFiles.open(disk, topic);
  await image.damage(files);
  const { findings } = inspectDirectory(disk.tree());
  return { damages: files.damages, fresh: findings.filter((finding) => !before.has(key(finding))) };
}

test.each(catalogue.map((image) => [image.id, image] as const))('%s', async (id, image) => {
  const { damages, fresh } = await found(image);
  if (invisible[id] === undefined) expect(damages.length).toBeGreaterThan(0);
  const isSeen = fresh.some((finding) => damages.some((damage) => touches(finding, damage)));
  expect({ isSeen, damages: isSeen ? [] : damages, fresh: isSeen ? [] : fresh }).toMatchObject({
    isSeen: invisible[id] === undefined,
  });
});

test('the damage that ktck check cannot find is listed', () => {
  const ids = catalogue.map((image) => image.id);
  expect(new Set(ids).size).toBe(ids.length);
  expect(Object.keys(invisible).filter((id) => !ids.includes(id))).toEqual([]);
});
