import { defineCase } from '../../case.ts';
import { leaderEpochFile } from '../../testkit/files/partition-directory.ts';
import { offsetSpec, untilServed } from '../../testkit/records/list-offsets.ts';
import { afterTiering, createMostlyRemote } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/lost-epochs',
  why: 'Remote segments are found by leader epoch, and no local batch has the epochs of remote offsets.',
  checks: ['TIR-062'],
  since: '3.9',
  needs: ['remote', 'dataDir', 'restart'],
  destructive: true,

  async run(context) {
    // Remove leader-epoch-checkpoint during a restart, when the first 20 records are only remote. The log
    // must still start at offset 0, and serve them.
    const { client, cluster, expect } = context;
    const replicas = cluster.nodes.slice(0, 1);
    const topic = await createMostlyRemote(context, { replicas });
    await cluster.restart(replicas[0]!, 'clean', async (disk) => {
      await disk.remove(`${topic.name}-0/${leaderEpochFile}`);
    });
    await untilServed(client, topic.name);
    await afterTiering(context);
    expect('TIR-062', await topic.offset(offsetSpec.earliest), 'log start offset', {
      compares: 'log-start',
      key: 'log-start',
    })
      .equals(0n)
      .orStop();
    expect('TIR-062', (await topic.fetch(0n)).errorCode, 'error code at offset 0', { key: 'fetch' })
      .isError('NONE')
      .orStop();
    await topic.expectRead('TIR-062', 'the records');
  },
});
