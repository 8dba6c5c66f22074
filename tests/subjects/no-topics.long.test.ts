/**
 * Tests a run on a broker that refuses every CreateTopics: the report names this cause first, and `--topic`
 * gives cases their topic.
 */
import { afterAll, expect, test } from 'vitest';
import { endingText } from '../../cli/run/run-ending.ts';
import { runSubject } from '../../cli/run/run-subject.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import { startCluster } from '../../index.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const out = folderOfFile('ktck-no-topics-');
const screen = { columns: 120, isTTY: false, colour: false, write() {} };
const cluster = await startCluster();
afterAll(() => cluster.stop());

const owner = await RawClient.connect(cluster.bootstrap[0]);
await owner.createTopic('mine');
owner.close();
cluster.faults.failRequest('CreateTopics', 'UNKNOWN_SERVER_ERROR', { times: 1_000_000 });

const run = (select: string, topic: string[] = []) =>
  runSubject({
    address: `tcp:${cluster.bootstrap}`,
    out,
    topic,
    briefly: true,
    selection: { select: [select], skip: [], reqs: [], levels: [] },
    progress: new Progress(screen),
    argv: [],
  });

test('the first entry says that no topic can be created', async () => {
  const outcome = await run('offsets/*');
  expect(endingText(outcome, screen)).toMatch(
    /\n 1\) PIPE-011 CreateTopics is answered.*could not be created: UNKNOWN_SERVER_ERROR.*--topic/s,
  );
  expect(outcome.summary.leftovers).toEqual([]);
});

test('a case takes a topic that the user names, as long as it is empty', async () => {
  const [first] = (await run('produce/bad-checksum', ['mine'])).report.cases;
  expect(first.verdict).toBe('pass');
  const [second] = (await run('produce/bad-checksum', ['mine'])).report.cases;
  expect(second).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringContaining('is not an empty topic'),
  });
});
