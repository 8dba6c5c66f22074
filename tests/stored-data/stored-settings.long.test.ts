/**
 * Tests that a directory with a stored configuration that is now invalid can still be opened, and that the
 * broker names the ignored configuration. Format version 1, which wrote `settings-1.tar.gz`, accepted
 * log.cleaner.dedupe.buffer.size=10 for all brokers.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { filesOfArchive } from '../../conformance/inspect/archive.ts';
import { batchOf, record } from '../../reference/testing/disk-log.ts';
import { WireClient } from '../../reference/testing/wire-client.ts';
import { end, endAll, startReference } from '../support/children.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const data = folderOfFile('ktck-settings-');
afterAll(endAll);

test('CFG-032: a cleaner buffer that is too small is ignored, and told', { timeout: 120_000 }, async () => {
  for (const [path, bytes] of filesOfArchive(readFileSync(join(import.meta.dirname, 'settings-1.tar.gz')))) {
    mkdirSync(dirname(join(data, path)), { recursive: true });
    writeFileSync(join(data, path), bytes);
  }
  const { child, port } = await startReference(data);
  const stderr = text(child.stderr!);
  const client = await WireClient.connect(port);
  const records = batchOf([record('value', Date.now(), 'key')]);
  const topicData = [{ name: 'orders', partitionData: [{ index: 0, records }] }];
  const produced = await client.call('Produce', 7, { acks: -1, timeoutMs: 5_000, topicData });
  expect(produced.responses[0]?.partitionResponses[0]?.errorCode).toBe(0);
  const names = ['log.cleaner.dedupe.buffer.size', 'log.retention.ms'];
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: names }];
  const { results } = await client.call('DescribeConfigs', 1, { resources });
  expect(results[0]?.configs.map(({ name, value }) => `${name}=${value}`).sort()).toEqual([
    'log.cleaner.dedupe.buffer.size=134217728',
    'log.retention.ms=-1',
  ]);
  client.close();
  await end(child, 'SIGTERM');
  expect(await stderr).toContain(
    'Warning: The stored setting log.cleaner.dedupe.buffer.size of all brokers is ignored: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.\n',
  );
});
