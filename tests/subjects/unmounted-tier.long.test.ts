/**
 * Goal    the reference does not copy segments to an empty mount point or below a wrong prefix, where the
 *         next mount or the corrected prefix would hide them.
 * Method  a broker tiers a segment; then its remote directory is moved away, or its prefix changed.
 */
import { globSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { askOnce } from '../../adapters/tcp/discover.ts';
import { buildBatch } from '../../conformance/wire/batch.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { imitateS3, imitateWebHdfs } from '../../reference/testing/object-servers.ts';
import { folderOfTest } from '../support/temporary-folder.ts';

const config = {
  'remote.log.manager.task.interval.ms': 50,
  'log.retention.check.interval.ms': 50,
  'log.initial.task.delay.ms': 0,
};
const tiered = { 'remote.storage.enable': true, 'local.retention.bytes': 1, 'segment.bytes': 2 ** 20 };
const topics = [{ name: 't', config: tiered }];

function newFolder() {
  const folder = folderOfTest('ktck-unmounted-');
  return folder;
}

/** Writes until the first segment is only in the remote tier, and stops the cluster. */
async function tierOneSegment(cluster, dataDirectory) {
  const [host, port] = cluster.bootstrap[0].split(':');
  const records = buildBatch({
    records: [{ value: new Uint8Array(700_000), timestamp: BigInt(Date.now()) }],
  });
  const body = {
    acks: -1,
    timeoutMs: 10_000,
    topicData: [{ name: 't', partitionData: [{ index: 0, records }] }],
  };
  for (let i = 0; i < 2; i++)
    await askOnce({ host, port: Number(port) }, 10_000, { api: 'Produce', version: 9, body });
  const firstSegment = () => globSync(`t-0/${'0'.repeat(20)}.log`, { cwd: dataDirectory });
  await vi.waitFor(() => expect(firstSegment()).toEqual([]), 30_000);
  await cluster.stop();
}

test.each([imitateS3, imitateWebHdfs])('another prefix is refused: $name', async (imitate) => {
  const server = await imitate();
  onTestFinished(() => server.close());
  const dataDirectory = newFolder();
  const url = server.settings['rsm.config.url'];
  const start = (remote) =>
    startCluster({ dataDirectory, remote, config: { ...config, ...server.settings }, topics });
  await tierOneSegment(await start(url), dataDirectory);

  await expect(start(`${url}x`)).rejects.toThrow(/lacks the remote segments of the topic t.*--remote/);

  // An earlier release has written no marker, and other nodes may have deleted all segments meanwhile.
  const written = [...server.objects];
  for (const keepsMarker of [false, true]) {
    server.objects.clear();
    for (const [key, bytes] of written)
      if (key.endsWith('/kafka-tiered-storage') === keepsMarker) server.objects.set(key, bytes);
    await (await start(url)).stop();
  }
});

test('a remote directory that is missing or empty is refused once a segment has been copied', async () => {
  const folder = newFolder();
  const [dataDirectory, remote, volume] = ['data', 'remote', 'volume'].map((name) => join(folder, name));
  const start = () => startCluster({ dataDirectory, remote, config, topics });
  await (await start()).stop();
  rmSync(remote, { recursive: true });
  await tierOneSegment(await start(), dataDirectory);

  const refusal = { kind: 'data', message: expect.stringMatching(/topic t has remote segments.*Mount/) };
  renameSync(remote, volume);
  await expect(start()).rejects.toMatchObject(refusal);
  mkdirSync(remote);
  await expect(start()).rejects.toMatchObject(refusal);
  expect(readdirSync(remote)).toEqual([]);
  mkdirSync(join(remote, 'kafka-tiered-storage'));
  await expect(start()).rejects.toMatchObject(refusal);

  rmSync(remote, { recursive: true });
  renameSync(volume, remote);
  await (await start()).stop();
}, 60_000);
