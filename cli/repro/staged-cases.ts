/**
 * Some known bugs of Apache Kafka need a rare race. The cases in this file arrange that race, so that `ktck
 * repro` shows the bug in each run.
 *
 * Shape   they are not part of the suite, because they rely on how Apache Kafka works. For example, a broker
 *         that flushes a segment before it rolls never has the files that `emptySegment` makes.
 */
import { type CaseDefinition, defineCase } from '../../conformance/case.ts';
import { preparation } from '../../conformance/driver/waits.ts';
import { electingApis, moveLeader } from '../../conformance/testkit/admin/move-leader.ts';
import { readUpTo, untilInSync } from '../../conformance/testkit/cluster/replicas.ts';
import { partitionFiles } from '../../conformance/testkit/files/partition-directory.ts';
import { ClassicRequests } from '../../conformance/testkit/groups/classic-requests.ts';
import { offsetApis, storeOffsets } from '../../conformance/testkit/groups/committed-offsets.ts';
import { wallClock } from '../../conformance/testkit/records/appends.ts';
import { batch } from '../../conformance/testkit/records/batches.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { faultErrors } from '../../spec/protocol/fault-errors.ts';
import { UNKNOWN_MEMBER_ID } from '../../spec/protocol/generated/error-codes.ts';

const segmentBytes = 1024 * 1024;

const emptySegment = defineCase({
  id: 'known-bugs/empty-segment',
  why: 'A power loss just after a roll can leave an empty segment before a later one.',
  checks: ['GUA-085'],
  nodes: 3,
  needs: ['dataDir', 'restart', 'kill'],
  apis: electingApis,
  // The recovery point on the disk must not say that the segments were flushed.
  config: { 'log.initial.task.delay.ms': '3600000' },
  destructive: true,

  async run(context) {
    // Write three large records, each of which gets its own segment. Kill a follower, and empty its last two
    // segments. After it has rejoined the ISR and become leader, it must have all three records.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const replicas = cluster.nodes.slice(0, 3);
    const follower = replicas[2]!;
    await client.createTopic(topic, { replicas, configs: { 'segment.bytes': String(segmentBytes) } });
    await untilInSync(client, topic, replicas);

    const written: bigint[] = [];
    for (const letter of 'abc') {
      const record = {
        key: null,
        value: letter.repeat(segmentBytes / 2),
        timestamp: await wallClock(client),
      };
      written.push((await client.store(topic, 0, batch([record]))).baseOffset);
    }

    await cluster.restart(follower, 'kill', async (disk) => {
      const segments = (await partitionFiles(disk, topic)).filter((name) => name.endsWith('.log')).sort();
      for (const name of segments.slice(-2)) await disk.truncate(`${topic}-0/${name}`, 0);
    });
    await untilInSync(client, topic, replicas);
    await moveLeader(context, topic, follower);

    const read = (await readUpTo(client, topic, written.at(-1)! + 1n)).map(({ baseOffset }) => baseOffset);
    const lost = written.filter((offset) => !read.includes(offset));
    expect('GUA-085', lost, 'offsets that the new leader lacks', {
      key: 'empty-segment',
      compares: 'lost-records',
    }).equals([]);
  },
});

/** `commits` times `offsetsInCommit` is the number of records that the coordinator loads. */
const commits = 100;
const offsetsInCommit = 3_000;

const loadingCoordinator = defineCase({
  id: 'known-bugs/loading-coordinator',
  why: 'A coordinator with many offsets loads long enough for a SyncGroup request to arrive meanwhile.',
  checks: ['GUA-094'],
  needs: ['restart'],
  apis: { ...offsetApis, SyncGroup: 0 },
  destructive: true,

  // Commit many offsets and restart the coordinator. While it loads them, send SyncGroup for an unknown
  // member again and again. Until UNKNOWN_MEMBER_ID comes, each error must be one that clients expect during
  // a fault.
  async run({ client, cluster, expect, topicName }) {
    const topic = topicName();
    const group = topicName('group');
    const node = cluster.nodes[0]!;
    await client.createTopic(topic);
    const offsets = Array.from({ length: offsetsInCommit }, () => ({ topic, offset: 0n }));
    for (let commit = 0; commit < commits; commit++) await storeOffsets(client, group, offsets);

    await cluster.restart(node, 'clean');
    const connection = await client.connect(node);
    const member = Object.assign(new ClassicRequests(group), { id: 'removed', generation: 1 });
    const [api, version, body] = member.syncRequest(client.version('SyncGroup', 5), 'range');
    const hasLoaded = async (): Promise<boolean> => {
      await connection.send(api, version, body as Tree);
      const reply = await connection.receive();
      if (reply.kind !== 'answer') return false;
      if (reply.body.errorCode === UNKNOWN_MEMBER_ID) return true;

      expect('GUA-094', reply.body.errorCode, 'error code of SyncGroup during a fault', { api, key: api })
        .isOneOfErrors([...faultErrors.SyncGroup, 'REBALANCE_IN_PROGRESS'])
        .orStop();
      return false;
    };
    await client.waitFor(preparation('the coordinator to load'), hasLoaded, Boolean, { intervalMs: 5 });
  },
});

export const stagedCases: readonly CaseDefinition[] = [emptySegment, loadingCoordinator];
