/** Tests which existing log a broker takes for a partition that it is assigned. */
import { expect, test } from 'vitest';
import { batchOf, logConfig, put, record } from '../../testing/disk-log.ts';
import { ReplicaRig } from '../../testing/replica-rig.ts';

const TOPIC = '0000000000000000000000000000000a';

test.each([
  ['an empty log of another topic id', 'b'.repeat(32), 0],
  ['records without a topic id', undefined, 1],
])('RCV-022: a partition does not continue %s', (_, topicId, records) => {
  const rig = new ReplicaRig();
  const { logs } = rig.replicas;
  const old = logs.getOrCreate('orders', 0, { topicId, config: logConfig() }, rig.now, true);
  if (records > 0) put(old, batchOf([record('old')]));

  rig.topic('orders', TOPIC);
  expect(logs.get('orders', 0)).toMatchObject({ topicId: TOPIC, logEndOffset: 0 });
});
