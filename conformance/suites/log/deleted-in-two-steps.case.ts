import { defineCase } from '../../case.ts';
import { partitionFiles } from '../../testkit/files/partition-directory.ts';
import { afterRetention, createForRetention, dayMs, produceAged } from '../../testkit/records/retention.ts';

const [soonMs, lateMs] = ['1000', '3600000'];

export default defineCase({
  id: 'log/deleted-in-two-steps',
  why: 'Reads in progress can finish before the files of a deleted segment are removed.',
  checks: ['LOG-010'],
  needs: ['dataDir'],
  waitsFor: ['retention'],
  minEvidence: { renamed: 2 },

  async run(context) {
    // Retention deletes the segments 0 and 1 of two topics. Their files must be renamed to *.deleted, and
    // removed only after file.delete.delay.ms, which is a second in one topic and an hour in the other.
    const { client, cluster, expect, evidence, topicName } = context;
    const disk = cluster.disk(cluster.nodes[0]!);
    const files = async (name: string): Promise<string[]> =>
      (await partitionFiles(disk, topicName(name))).filter((file) => /^0{19}[01]\./.test(file));
    for (const [name, delayMs] of [
      ['late', lateMs],
      ['soon', soonMs],
    ] as const) {
      const configs = { 'retention.ms': String(dayMs), 'file.delete.delay.ms': delayMs };
      await createForRetention(context, topicName(name), configs);
      await produceAged(context, topicName(name), [2n * dayMs, 2n * dayMs, 0n]);
    }
    await afterRetention(context);
    // Release 2.8 renames no snapshot of producers, and deletes it with the segment.
    const renamed = (await files('late')).filter((file) => !file.includes('.snapshot'));
    expect(
      'LOG-010',
      renamed.filter((file) => !file.endsWith('.deleted')),
      'files that kept their names',
    ).equals([]);
    const logs = renamed.filter((file) => file.includes('.log'));
    expect('LOG-010', logs, 'logs of the deleted segments').equals([
      '00000000000000000000.log.deleted',
      '00000000000000000001.log.deleted',
    ]);
    evidence('renamed', logs.length);
    await client.within(
      60_000,
      () => files('soon'),
      ({ length }) => length === 0,
      { intervalMs: 200 },
    );
    expect('LOG-010', await files('soon'), `files at least ${soonMs} ms after their deletion`).equals([]);
    expect(
      'LOG-010',
      (await files('late')).includes(logs[0]!),
      'the files with the longer delay still exist',
    ).equals(true);
  },
});
