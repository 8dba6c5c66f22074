import { configDefinitions } from '../../../spec/protocol/configs.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Cluster } from '../../driver/subject/cluster.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';
import { fetchStableOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { CompactedTopic } from '../../testkit/records/compacted-topic.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

/**
 * The settings that only change when and how work is done. Timeouts and limits of clients are not among them.
 */
const kinds = {
  delays: /^(log|connection|replica)\..*(delay|backoff)\.ms$/,
  intervals: /\.(check|cleanup)\.interval\.(ms|seconds)$|^log\.(flush|index)\.interval\.|window\.(num|size)/,
  threads: /^(background|num\..*)\.threads|^queued\.max\.requests$|\.cache\.slots$/,
  buffers:
    /\.load\.buffer\.size$|^(replica\.)?fetch\..*max\.bytes$|^(offsets\.topic|transaction\.state\.log)\.num\.partitions$/,
};

/** The lowest value that the definition of each setting permits. */
const lowestOf = (names: RegExp): Record<string, string> =>
  Object.fromEntries(
    [...configDefinitions(newestRelease).scopes.broker!.values()].flatMap(({ name, valid = '' }) => {
      const lowest = /^\[(\d+),/.exec(valid)?.[1];
      return lowest !== undefined && names.test(name) ? [[name, lowest]] : [];
    }),
  );

const frequentRetention = { 'log.retention.check.interval.ms': '500', 'log.initial.task.delay.ms': '0' };

/**
 * Stops the node, and returns whether it ended in time. The runner itself reports a hung stop only if another
 * stop ends in time.
 */
async function stopsInTime(cluster: Cluster, node: number): Promise<boolean> {
  try {
    await cluster.stop(node, 'clean');
    return true;
  } catch (error) {
    const ending = error instanceof CaseEnded ? error.ending : undefined;
    if (ending?.kind === 'gone' && ending.how === 'timeout') return false;
    throw error;
  }
}

export default defineCase({
  id: 'config/lowest-values',
  why: 'A delay of 0 or a single thread is valid, and shows loops and deadlocks that the defaults hide.',
  checks: ['CFG-048'],
  apis: { ...offsetApis, ...transactionApis },
  needs: ['config', 'restart'],
  axes: { settings: Object.keys(kinds) },
  destructive: true,

  async run(context) {
    // Restart with one kind of settings at their lowest valid values. Offsets, transactions and retention
    // must work, the next clean stop must end, and the data must survive it.
    const { client, cluster, expect, axis, topicName } = context;
    const [node] = cluster.nodes as [number];
    const file = { ...frequentRetention, ...lowestOf(kinds[axis.settings as keyof typeof kinds]) };
    const restart = async (): Promise<void> => {
      expect('CFG-048', await stopsInTime(cluster, node), 'whether a clean stop ends', {
        consequence: 'stall',
        key: 'stop',
      })
        .equals(true)
        .orStop();
      expect('CFG-048', await refusesToStart(cluster, node, file), 'the start is refused')
        .equals(false)
        .orStop();
    };
    await restart();
    const [topic, group] = [topicName(), topicName('group')];
    await client.createTopic(topic);
    await storeOffsets(client, group, [{ topic, offset: 1n }]);
    const producer = await openProducer(context);
    await producer.add(topic);
    await producer.write(topic, 'kept');
    await producer.end(true);

    // With retention, the other background tasks have begun too.
    const old = await CompactedTopic.create(context, topicName('old'), {
      'cleanup.policy': 'delete',
      'retention.ms': '1',
    });
    await old.closeSegment();
    await old.closeSegment();
    const logStart = await client.eventually(
      async () => await earliestOffset(context, old.topic),
      (offset) => offset > 0n,
      { timeoutMs: 60_000, intervalMs: 200 },
    );
    expect('CFG-048', logStart, 'log start offset after retention', { consequence: 'kept' }).atLeast(1n);

    await restart();
    expect('CFG-048', await committedValues(client, topic, 1), 'committed records', 'records').equals([
      'kept0',
    ]);
    expect(
      'CFG-048',
      (await fetchStableOffset(client, group, topic)).committedOffset,
      'committed offset',
    ).equals(1n);
  },
});
