import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { assignedTo } from '../../driver/topics/leaders.ts';
import { promised } from '../../driver/waits.ts';
import { contents } from '../../testkit/records/batches.ts';
import { messageSet, recordsOfMessages, threeMessages } from '../../testkit/records/legacy-messages.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';

const anywhere = { numPartitions: 1, replicationFactor: 1, assignments: [] };

/** The first element of an array in a response, or an empty tree. */
const first = (list: unknown): Tree => ((list ?? []) as readonly Tree[])[0] ?? {};

export default defineCase({
  id: 'legacy/old-client',
  why: 'A client that supports only version 0 of every API can produce and consume.',
  checks: ['OLD-001', 'OLD-012', 'OLD-028'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 0 } },
  minEvidence: { lived: 1 },

  async run({ client, cluster, expect, evidence, topicName, untestable }) {
    for (const api of ['CreateTopics', 'Metadata', 'ListOffsets', 'Fetch', 'DeleteTopics'])
      if ((client.versions(api)?.min ?? 1) > 0) untestable(`the subject does not offer ${api} v0`);
    const topic = topicName();
    const connection = await client.connect();
    const ask = (api: string, body: Tree) => connection.request(api, 0, body);
    // The node that the case is connected to must be the leader.
    const [node, ...others] = cluster.nodes;
    const placed = others.length > 0 ? assignedTo([node!], 1) : anywhere;
    // A compacted topic would refuse the message without a key.
    const configs = [{ name: 'cleanup.policy', value: 'delete' }];
    await ask('CreateTopics', { topics: [{ name: topic, ...placed, configs }], timeoutMs: 30_000 });
    const question = [{ partitionIndex: 0, timestamp: -1n, maxNumOffsets: 1 }];
    const latest = async (): Promise<Tree> => {
      const topics = [{ name: topic, partitions: question }];
      return first(first((await ask('ListOffsets', { replicaId: -1, topics })).topics).partitions);
    };
    // Metadata may name a leader that has not yet taken over.
    const isLed = async (): Promise<boolean> => {
      const metadata = first((await ask('Metadata', { topics: [{ name: topic }] })).topics);
      return Number(first(metadata.partitions).leaderId ?? -1) >= 0 && (await latest()).errorCode === NONE;
    };
    await client.waitFor(promised('TOP-007', 'a leader for the new topic'), isLed, Boolean, {
      timeoutMs: 20_000,
      intervalMs: 50,
    });
    const set = threeMessages(0n);
    const partitionData = [{ index: 0, records: messageSet(0, set) }];
    const produce = { acks: 1, timeoutMs: 15_000, topicData: [{ name: topic, partitionData }] };
    const appended = first(first((await ask('Produce', produce)).responses).partitionResponses);
    expect('OLD-001', [appended.errorCode, appended.baseOffset], 'Produce response', ['error']).equals([
      NONE,
      0n,
    ]);
    expect('OLD-028.1', (await latest()).oldStyleOffsets, 'the latest offset').equals([3n]);
    const fetchPartitions = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 65_536 }];
    const topics = [{ topic, partitions: fetchPartitions }];
    const fetched = await ask('Fetch', { replicaId: -1, maxWaitMs: 500, minBytes: 1, topics });
    const bytes = (first(first(fetched.responses).partitions).records ?? new Uint8Array(0)) as Uint8Array;
    const seen = contents(parseBatches(bytes, { tolerant: true }));
    expect('OLD-012', seen, 'Fetch response').equals(recordsOfMessages(0, set));
    const deleted = first((await ask('DeleteTopics', { topicNames: [topic], timeoutMs: 30_000 })).responses);
    if (deleted.errorCode === NONE) evidence('lived');
  },
});
