/** Tests the records that a Fetch response has before the fetch offset. */
import { expect, test } from 'vitest';
import { buildBatch } from '../../../wire/batch.ts';
import { ScriptedCluster } from '../scripted-cluster.ts';

test.each([
  ['a', []],
  ['x', ['serves "x" at offset 0, not "a"']],
])('a batch that begins with %s before the fetch offset has the contradictions %j', (first, texts) => {
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  const records = buildBatch({ records: [first, 'b'].map((value) => ({ value: Buffer.from(value) })) });
  const request = { replicaId: -1, topics: [{ topic: 't', partitions: [{ fetchOffset: 1n }] }] };
  cluster.exchange(2, 'Fetch', request, {
    responses: [{ topic: 't', partitions: [{ highWatermark: 2n, records }] }],
  });

  const { contradictions, violations } = cluster.journal.scopes().topics.partition('t', 0);
  expect([contradictions.map(({ text }) => text), violations]).toEqual([texts, []]);
});
