import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import type { MetadataPartition } from '../../testkit/cluster/metadata.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'metadata/leader-epoch',
  why: 'The leader has to accept the leader epoch that Metadata returned.',
  checks: ['META-008'],
  apis: { Fetch: 9, ListOffsets: 4, OffsetForLeaderEpoch: 2 },
  axes: { version: { api: 'Metadata', from: 7 }, by: [0, 1] },

  async run({ client, expect, axis, topicName }) {
    // Send the leader epoch from Metadata, plus `by`, in ListOffsets, Fetch and OffsetForLeaderEpoch. The
    // leader accepts the epoch itself, and does not know the next one.
    const version = Number(axis.version);
    const by = Number(axis.by);
    const name = topicName();
    await client.createTopic(name);
    const partitionOf = (answer: MetadataResponse): MetadataPartition | undefined =>
      topicNamed(answer, name)?.partitions?.[0];
    // Metadata may lag behind the leader.
    const isLed = (answer: MetadataResponse): boolean => Number(partitionOf(answer)?.leaderId ?? -1) >= 0;
    const partition = partitionOf(
      await metadataUntil(client, version, metadataRequest(version, [name]), isLed),
    );
    expect('META-008.1', partition?.leaderEpoch, 'leader epoch', 'cluster-state').atLeast(0).orStop();
    const currentLeaderEpoch = (partition?.leaderEpoch as number) + by;
    const wanted = by === 0 ? 'NONE' : 'UNKNOWN_LEADER_EPOCH';

    const listed = await client.listOffset(name, 0, -1n, { currentLeaderEpoch });
    expect('META-008.1', listed.errorCode, `ListOffsets, epoch + ${by}`).isError(wanted);
    const fetched = await client.fetch(name, 0, 0n, { currentLeaderEpoch, maxWaitMs: 0 });
    expect('META-008.1', fetched.errorCode, `Fetch, epoch + ${by}`).isError(wanted);
    const asked = { partition: 0, currentLeaderEpoch, leaderEpoch: 0 };
    const api = client.version('OffsetForLeaderEpoch');
    const body = { ...(api >= 3 ? { replicaId: -1 } : {}), topics: [{ topic: name, partitions: [asked] }] };
    const answer = await client.call('OffsetForLeaderEpoch', api, body);
    const [row] = answer.topics[0]?.partitions ?? [];
    expect('META-008.1', row?.errorCode, `OffsetForLeaderEpoch, epoch + ${by}`).isError(wanted);
  },
});
