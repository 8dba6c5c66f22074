import { defineCase } from '../../case.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { encodeSubscription } from '../../testkit/groups/classic-requests.ts';
import { fetchOffset, offsetApis, storeOffsets } from '../../testkit/groups/committed-offsets.ts';

/** The last version of OffsetCommit that has retention_time_ms. */
const lastWithRetentionTime = 4;
const severalChecksMs = 2_000;

export default defineCase({
  id: 'committed-offsets/expiry',
  why: 'Offsets of groups that are no longer used must expire; those of an active group must not.',
  checks: ['GOF-010', 'GOF-011', 'GOF-023'],
  apis: { ...groupApis, ...offsetApis, DescribeGroups: 0 },
  needs: ['config'],
  config: { 'offsets.retention.minutes': '1', 'offsets.retention.check.interval.ms': '500' },
  minEvidence: { expired: 2, kept: 1 },

  async run(context) {
    // Offsets are kept for a minute. They expire in the group whose member has left (`left`), in one that
    // never had members (`simple`), and after 5 seconds in one that asks for that (`short`). They stay while
    // a member subscribes (`read`), or if they are committed again (`renewed`). A group without members and
    // offsets is removed.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const other = topicName('other');
    await client.createTopic(topic);
    await client.createTopic(other, { partitions: 2 });
    const read = await findGroup(context, 'read');
    const protocols = [{ name: 'range', metadata: encodeSubscription(topic) }];
    const [staying] = await read.stable({ protocols, sessionTimeoutMs: 600_000 });
    await staying!.storeOffset(topic, 2n);
    const [simple, renewed] = [await findGroup(context, 'simple'), await findGroup(context, 'renewed')];
    const seconds = async (): Promise<number> => (await client.now()).monotonicMs / 1_000;
    const simpleAt = await seconds();
    const both = [topic, other].map((name) => ({ topic: name, offset: 4n }));
    for (const { id } of [renewed, simple]) await storeOffsets(client, id, both);
    const left = await findGroup(context, 'left');
    const [leaving] = await left.stable({});
    await leaving!.storeOffset(topic, 1n);
    const leftAt = await seconds();
    await leaving!.mustLeave();

    const unused = await findGroup(context, 'unused');
    const [visitor] = await unused.stable({});
    await visitor!.mustLeave();

    const version = client.version('OffsetCommit', lastWithRetentionTime);
    const short = await findGroup(context, 'short');
    const committedAt = await seconds();
    // The retention time holds for each entry of the request.
    const entries = [
      { topic: other, partition: 0, offset: 3n },
      { topic: other, partition: 1, offset: 3n },
      { topic, partition: 0, offset: 3n },
    ];
    await storeOffsets(client, short.id, entries, version, { retentionTimeMs: 5_000n });
    const offsetOf = async (group: string) => (await fetchOffset(client, group, topic)).committedOffset;
    expect('GOF-010', await offsetOf(short.id), 'offset with a retention time of 5 seconds').equals(3n);

    const hasExpired = async (group: string): Promise<boolean> => {
      for (const { topic: name, partition } of entries)
        if ((await fetchOffset(client, group, name, { partition })).committedOffset !== -1n) return false;
      return true;
    };
    const gone = new Map<string, number>();
    const since = [
      [left.id, leftAt],
      [short.id, committedAt],
      [simple.id, simpleAt],
    ] as const;
    let isRenewed = false;
    while (gone.size < since.length && (await seconds()) < committedAt + 90) {
      await client.sleep(1_000);
      if (!isRenewed && (await seconds()) > simpleAt + 40) {
        await storeOffsets(client, renewed.id, [{ topic, offset: 5n }]);
        isRenewed = true;
      }
      for (const [id, began] of since)
        if (!gone.has(id) && (await hasExpired(id))) gone.set(id, (await seconds()) - began);
    }
    expect('GOF-010', gone.get(short.id), 'seconds until this offset had expired', 'duration').holds(
      (after: number | undefined) => after !== undefined && after >= 3 && after < 50,
      'about 5',
    );
    expect(
      'GOF-010',
      gone.get(left.id),
      'seconds until the offset of the group without members had expired',
      'duration',
    ).holds((after: number | undefined) => after !== undefined && after >= 50, 'about 60');
    expect(
      'GOF-023',
      gone.get(simple.id),
      'seconds until the offset of a group that never had members had expired',
      'duration',
    ).holds((after: number | undefined) => after !== undefined && after >= 50, 'about 60');
    evidence('expired', gone.size);
    expect('GOF-010', await offsetOf(read.id), 'offset of the group that reads the topic').equals(2n);
    evidence('kept');
    await staying!.mustLeave();
    await client.sleep(severalChecksMs);
    const again = await offsetOf(renewed.id);
    // The second commit came at least 40 seconds after the first one, and is kept for 60.
    if (isRenewed && (await seconds()) < simpleAt + 95)
      expect('GOF-023', again, 'offset that was committed again').equals(5n);
    if (isRenewed && gone.has(simple.id)) {
      const { committedOffset } = await client.eventually(
        () => fetchOffset(client, renewed.id, other),
        (found) => found.committedOffset === -1n,
        { timeoutMs: 10_000 },
      );
      expect('GOF-023.2', committedOffset, 'offset of the same group that was not committed again').equals(
        -1n,
      );
    }
    const { groupState: state, protocolType } = await read.describe();
    expect(
      'GOF-023',
      { state, protocolType, offset: await offsetOf(read.id) },
      'state, protocol type and old offset of a group whose member has just left',
    ).equals({ state: 'Empty', protocolType: 'consumer', offset: 2n });
    await context.eachRequiredExample([left, short, unused], async (group) => {
      const { groupState } = await client.eventually(
        async () => await group.describe(),
        (row) => row.groupState === 'Dead',
        { timeoutMs: 5_000 },
      );
      expect('GOF-011', groupState, 'state of a group without members and offsets', 'cluster-state').equals(
        'Dead',
      );
    });
  },
});
