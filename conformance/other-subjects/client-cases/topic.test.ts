/** Tests which records a consumer has to deliver after the writes of the runner. */
import { expect, test } from 'vitest';
import { textBatch } from '../../testkit/records/batches.ts';
import { parseBatches } from '../../wire/batch.ts';
import { Topic } from './topic.ts';

test.each([
  ['a copy from a repeated write is due', (bytes) => bytes, [0, 1]],
  ['another batch before it is not', () => textBatch([{ value: 'aborted', timestamp: 1n }]), [1]],
])('%s', async (_, before, offsets) => {
  let log = [];
  const client = {
    createTopic: () => undefined,
    topicId: () => '',
    listOffset: () => ({ offset: 0n }),
    fetchAll: () => log,
    store(_topic, _partition, bytes) {
      log = [before(bytes), bytes].map((each, at) => ({ ...parseBatches(each)[0], baseOffset: BigInt(at) }));
      return log[1];
    },
  };
  const topic = await Topic.create({ client, topicName: () => 't', proxy: { nodes: [] } });
  await topic.write(1);
  expect(topic.records).toEqual(offsets.map((offset) => ({ partition: 0, offset, value: 'v0' })));
});
