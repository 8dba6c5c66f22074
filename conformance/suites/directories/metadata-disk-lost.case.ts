import { defineCase } from '../../case.ts';
import { describeLogDirs, directoryNumber, threeDirectories } from '../../testkit/admin/log-dirs.ts';
import { createWithFourRecords, expectLogUnchanged } from '../../testkit/records/log-contents.ts';

export default defineCase({
  id: 'directories/metadata-disk-lost',
  why: 'A node cannot continue without its metadata log.',
  checks: ['DIR-004'],
  needs: ['dataDir', 'restart'],
  apis: { DescribeLogDirs: 0 },
  config: { ...threeDirectories, 'replica.high.watermark.checkpoint.interval.ms': '500' },
  destructive: true,
  minEvidence: { ended: 1 },

  async run(context) {
    const { client, cluster, expect, evidence } = context;
    const [node] = cluster.nodes;
    const { topic, before } = await createWithFourRecords(context, 3);
    const first = (await describeLogDirs(client, null)).find(({ path }) => directoryNumber(path) === 0);
    expect('DIR-004', first?.errorCode, 'error code of the first directory').isError('NONE');

    await cluster.failDirectory(node!, 0);
    await client.sleep(100);
    const alive = await client.eventually(
      () => cluster.isAlive(node!),
      (isAlive) => !isAlive,
      { timeoutMs: 60_000 },
    );
    expect('DIR-004', alive, 'whether the node still runs').equals(false);
    if (!alive) evidence('ended');
    await cluster.stop(node!, alive ? 'kill' : 'clean');
    await cluster.mendDirectory(node!, 0);
    await cluster.start(node!);
    await expectLogUnchanged(context, 'DIR-004', topic, before);
  },
});
