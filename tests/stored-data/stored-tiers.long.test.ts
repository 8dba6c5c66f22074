/**
 * The reference opens a data directory and a remote directory that Apache Kafka 4.3.1 wrote, and answers as
 * Apache Kafka does on them.
 */
import { expect, test } from 'vitest';
import { imageFacts, tieredFiles } from '../../conformance/inspect/archive.ts';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import { memoryTree } from '../../conformance/inspect/source.ts';
import { folderOfTest } from '../support/temporary-folder.ts';
import { filesOf, openTiered, startOn, viewsOf } from './tiered-directories.ts';

const objectsOf = (files) => [...files.keys()].filter((path) => path.startsWith('remote/')).sort();

test('the reference serves both tiers of Apache Kafka, and leaves them sound', async ({ onTestFinished }) => {
  const workDirectory = folderOfTest('ktck-stored-');
  const broker = await openTiered('builtin:reference', { workDirectory, progress: () => {} });
  onTestFinished(async () => await broker.close());
  await startOn(broker, tieredFiles());

  const views = await viewsOf(broker.client);
  const boundaries = Object.entries(views).map(
    ([name, view]) =>
      `${name} ${view.logStartOffset} ${view.localLogStartOffset} ${view.lastTieredOffset} ${view.highWatermark}`,
  );
  expect(boundaries).toEqual([
    'plain-0 0 20 19 23',
    'plain-1 0 10 9 12',
    'txn-0 0 25 24 28',
    'both-0 0 10 19 23',
    'trimmed-0 7 20 19 23',
    'all-remote-0 0 8 7 8',
  ]);
  expect(views).toEqual(imageFacts('4.3.1-tiered').live.topics);

  // Several rounds of copying and retention, on the simulated clock.
  await broker.client.sleep(2_000);
  await broker.down('clean');
  const left = await filesOf(broker);
  expect(objectsOf(left)).toEqual(objectsOf(tieredFiles()));
  expect(inspectDirectory(memoryTree(left)).findings).toEqual([]);
});
