import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'metadata/across-a-restart',
  why: 'After a restart a client finds the same cluster id, topic id and no lower leader epoch.',
  checks: ['META-008', 'META-014'],
  apis: { Metadata: 2 },
  needs: ['restart'],
  destructive: true,
  sharesFaults: true,
  axes: { how: ['clean', 'kill'] },

  async run({ client, cluster, expect, axis, topicName, canCheck }) {
    const version = client.version('Metadata', 12);
    const name = topicName();
    await client.createTopic(name);
    const led = (answer: MetadataResponse): boolean => {
      const [partition] = topicNamed(answer, name)?.partitions ?? [];
      return partition?.errorCode === NONE && (partition.leaderId as number) >= 0;
    };
    const epochOf = (answer: MetadataResponse): unknown =>
      (topicNamed(answer, name)?.partitions ?? [])[0]?.leaderEpoch;
    const before = await metadataUntil(client, version, metadataRequest(version, [name]), led);
    await cluster.restart(await client.leaderOf(name), axis.how === 'kill' ? 'kill' : 'clean');
    const after = await metadataUntil(client, version, metadataRequest(version, [name]), led);
    expect('META-014', after.clusterId, 'cluster id after the restart').equals(before.clusterId);
    if (!canCheck({ Metadata: 7 }, 'META-008')) return;
    expect('META-008.1', led(after), 'the partition has a leader again', 'cluster-state')
      .equals(true)
      .orStop();
    expect('META-008.2', epochOf(after), 'leader epoch after the restart', 'cluster-state').atLeast(
      epochOf(before) as number,
    );
    // Metadata may name the leader shortly before it takes over.
    await untilServed(client, name);
    const listed = await client.listOffset(name, 0, -1n, { currentLeaderEpoch: epochOf(after) as number });
    expect('META-008.1', listed.errorCode, 'ListOffsets with the epoch of Metadata').isError('NONE');
  },
});
