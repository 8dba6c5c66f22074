import { defineCase } from '../../case.ts';
import { setTopicConfigs } from '../../testkit/admin/configs.ts';
import {
  directoryNumber,
  hasMoved,
  logDirOf,
  moveToLogDir,
  otherLogDir,
  threeDirectories,
} from '../../testkit/admin/log-dirs.ts';
import { CompactedTopic, keyedRows } from '../../testkit/records/compacted-topic.ts';
import { firstDirtyOffset, untilDirtyOffset } from './cleaner-checkpoint.ts';

export default defineCase({
  id: 'compaction/checkpoint-moves',
  why: `The cleaner continues where it was after a replica moves to another log directory, and the old directory
    keeps no entry.`,
  checks: ['CMP-027', 'CMP-001', 'CMP-002'],
  needs: ['dataDir'],
  apis: { AlterReplicaLogDirs: 0, DescribeLogDirs: 0, IncrementalAlterConfigs: 0 },
  waitsFor: ['compaction'],
  config: { ...threeDirectories },

  async run(context) {
    // Clean a log, and move its replica to another log directory, twice. Its entry in
    // cleaner-offset-checkpoint moves with it, and cleaning goes on afterwards.
    const { client, expect, topicName } = context;
    const log = await CompactedTopic.create(context, topicName());
    for (let at = 0; at < 4; at++) await log.send(keyedRows(20, 4, at));
    await log.closeSegment();
    await log.expectCleaned('CMP-027', 'remaining offsets before the move');

    // From here on nothing is cleaned, so an entry in the checkpoint can only come from the other directory.
    await setTopicConfigs(context, log.topic, { 'min.compaction.lag.ms': '3600000' });
    for (const round of [1, 2]) {
      const from = await logDirOf(context, log.topic);
      const to = await otherLogDir(context, from.path);
      const [left, entered] = [directoryNumber(from.path), directoryNumber(to)];
      const before = await untilDirtyOffset(context, log.topic, left, (offset) => offset !== undefined);
      expect('CMP-027', before !== undefined, `the entry in cleaner-offset-checkpoint before move ${round}`)
        .equals(true)
        .orStop();
      await moveToLogDir(client, to, log.topic, [0]);
      if (!(await hasMoved(client, to, log.topic))) context.untestable(`the replica did not move to ${to}`);
      const after = await untilDirtyOffset(context, log.topic, entered, (offset) => offset === before);
      expect('CMP-027', after, `checkpoint offset in the new directory after move ${round}`).equals(before);
      await untilDirtyOffset(context, log.topic, left, (offset) => offset === undefined);
      const stale = await firstDirtyOffset(context, log.topic, left);
      expect('CMP-027', stale, `checkpoint offset in the old directory after move ${round}`).isAbsent();
    }
    await setTopicConfigs(context, log.topic, { 'min.compaction.lag.ms': '0' });
    log.expectWhole(
      await log.cleanRound('CMP-027', keyedRows(40, 4, 'again'), 'remaining offsets after the moves'),
      'after the moves',
    );
  },
});
