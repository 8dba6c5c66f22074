import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { deleteTopics, existingTopics, waitForDeletion } from '../../testkit/admin/topics.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

const unusedTopicId = 'AAAAAAAAAAAAAAAAAAAnEA';
/**
 * Marks the checks of the partition as secondary: a topic that has left Metadata was deleted, whatever its
 * partitions still answer.
 */
const ofPartition = { compares: 'error', isSideIssue: true } as const;

export default defineCase({
  id: 'controller/deleted-is-gone',
  why: 'A deleted topic can no longer be found or read, and deleting it again is an error.',
  checks: ['TOP-010', 'WIRE-021'],
  axes: { version: { api: 'DeleteTopics' } },

  async run(context) {
    const { client, expect, axis, topicName, canCheck } = context;
    const version = Number(axis.version);
    const name = topicName();
    await client.createTopic(name);
    await client.store(name, 0, await oneRecordBatch(client));
    const codes = async (): Promise<readonly unknown[]> =>
      (await deleteTopics(client, version, [name])).map((row) => row.errorCode);
    expect('TOP-010.1', await codes(), 'error codes of the deletion', 'error').equals([NONE]);
    expect('TOP-010.2', await existingTopics(client, [name], 0), 'topics of that name').equals([]);

    const untilError = async <Result extends { errorCode: number }>(send: () => Promise<Result>) =>
      await client.eventually(send, ({ errorCode }) => errorCode !== NONE, {
        timeoutMs: 20_000,
        intervalMs: 50,
      });
    const deleteAgain = async (): Promise<void> => {
      expect('TOP-010.1', await codes(), 'error codes of a second deletion', 'error').equals([
        UNKNOWN_TOPIC_OR_PARTITION,
      ]);
    };
    const fetch = async (): Promise<void> => {
      const read = await untilError(async () => await client.fetch(name, 0, 0n, { maxWaitMs: 0 }));
      expect('TOP-010.2', read.errorCode, 'error code of a Fetch', ofPartition).notEquals(NONE);
      if (read.errorCode !== NONE)
        expect('WIRE-021', read.highWatermark, 'high watermark returned with the error').equals(-1n);
    };
    const produce = async (): Promise<void> => {
      const written = await client.produce(name, 0, await oneRecordBatch(client));
      expect('TOP-010.2', written.errorCode, 'error code of a Produce', ofPartition).notEquals(NONE);
    };
    const listOffsets = async (): Promise<void> => {
      // In ZooKeeper mode the replica answers ListOffsets until StopReplica arrives, which is after
      // UpdateMetadata.
      const listed = await untilError(async () => await client.listOffset(name, 0, -1n));
      expect('TOP-010.2', listed.errorCode, 'error code of ListOffsets', ofPartition).notEquals(NONE);
    };
    await independently(context, deleteAgain, fetch, produce, listOffsets);
    if (version < 6 || !canCheck({ Metadata: 10 })) return;

    const body = { topics: [{ name: null, topicId: unusedTopicId }], timeoutMs: 15_000 };
    const deleteUnusedId = async (): Promise<void> => {
      const [row] = (await client.call('DeleteTopics', version, body)).responses;
      expect('TOP-010', row?.errorCode, 'error code for an unused topic id').isError('UNKNOWN_TOPIC_ID');
    };
    const deleteById = async (): Promise<void> => {
      const other = topicName('by-id');
      const { topicId } = await client.createTopic(other);
      const byId = await client.call('DeleteTopics', version, { ...body, topics: [{ name: null, topicId }] });
      expect('TOP-010.1', byId.responses[0]?.errorCode, 'error code of a deletion by id')
        .isError('NONE')
        .orStop();
      await waitForDeletion(client, other);
    };
    await independently(context, deleteUnusedId, deleteById);
  },
});
