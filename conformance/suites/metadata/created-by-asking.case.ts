import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { leaderErrors } from '../../driver/client/retriable-errors.ts';
import { brokerSetting, requireAutoCreation } from '../../testkit/admin/broker-settings.ts';
import { listsEveryNode } from '../../testkit/cluster/listed-replicas.ts';
import { metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import { readUpTo, recordValues } from '../../testkit/cluster/replicas.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

export default defineCase({
  id: 'metadata/created-by-asking',
  why: 'Many applications rely on topics being created on first use.',
  checks: ['META-015'],
  axes: { version: { api: 'Metadata' } },
  optionalConfig: { 'auto.create.topics.enable': 'true', 'num.partitions': '3' },

  async run(context) {
    // Ask for Metadata of a topic that does not exist. It must be created with the broker's default numbers
    // of partitions and replicas, and accept a record.
    const { client, expect, axis, topicName } = context;
    await requireAutoCreation(context);
    const version = Number(axis.version);
    const name = topicName();
    const topics = [{ name }];
    const body = version >= 4 ? { topics, allowAutoTopicCreation: true } : { topics };
    const first = topicNamed(await client.call('Metadata', version, body), name);
    const atOnce = ['NONE', 'UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'];
    expect('META-015.2', first?.errorCode, 'error code of the first response').isOneOfErrors(
      atOnce,
      'AMB-META-2',
    );

    const led = (answer: MetadataResponse): boolean => {
      const topic = topicNamed(answer, name);
      return topic?.errorCode === NONE && topic.partitions.every((row) => row.errorCode === NONE);
    };
    const later = topicNamed(await metadataUntil(client, version, body, led), name);
    expect('META-015.1', later?.errorCode, 'error code of a repeated request').isError('NONE');
    const indexes = (later?.partitions ?? []).map((row) => row.partitionIndex as number);
    const count = Number((await brokerSetting(context, 'num.partitions')) ?? Math.max(1, indexes.length));
    expect(
      'META-015.1',
      indexes.sort((a, b) => a - b),
      'partitions',
    ).equals(Array.from({ length: count }, (_, at) => at));
    const factor = await brokerSetting(context, 'default.replication.factor');
    if (factor !== undefined && !(await listsEveryNode(context)))
      expect('META-015.1', later?.partitions[0]?.replicaNodes.length, 'number of replicas').equals(
        Number(factor),
      );

    const bytes = await oneRecordBatch(client, 'first');
    const written = await client.eventually(
      async () => await client.produce(name, 0, bytes),
      // After other errors the record may have been appended.
      ({ errorCode }) => !leaderErrors.has(errorCode),
    );
    expect('META-015.1', written.errorCode, 'error code of a Produce to the new topic')
      .isError('NONE')
      .orStop();
    expect(
      'META-015.1',
      recordValues(await readUpTo(client, name, 1n)),
      'records of the new topic',
      'records',
    ).equals(['first']);
  },
});
