/**
 * Two replicas cannot reach each other and lead in turn, so each has records and epochs that the other lacks.
 * When they meet again, the follower must end with the log of the leader, and forget the producers and
 * timestamps of its removed records.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { electingApis, moveLeader } from '../../testkit/admin/move-leader.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { tryCuts } from '../../testkit/cluster/held-followers.ts';
import {
  partitionState,
  readUpTo,
  recordValues,
  untilInSync,
  untilLeader,
} from '../../testkit/cluster/replicas.ts';
import { openFailoverProducer } from '../../testkit/producers/failover-producer.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import { transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { expectLeaderState } from '../../testkit/records/derived-state.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { createInSeveralSegments } from '../../testkit/records/segments.ts';

/** Two batches fit into a segment, so that the logs differ inside one segment and by whole ones. */
const segmentBytes = 800;
const recordOf = (value: string, timestamp: bigint) => [{ key: 'k'.repeat(250), value, timestamp }];

/**
 * Begins a transaction at this coordinator, and returns a function that stores its first batch without
 * waiting for a follower. On a subject without transactions that is an ordinary batch.
 */
async function transactionAt(context: CaseContext, node: number, topic: string, timestamp: bigint) {
  const { client, topicName, canCheck, untestable } = context;
  if (!canCheck(transactionApis))
    return async () => await client.store(topic, 0, batch(recordOf('lost', timestamp)), { acks: 1 });

  const coordinator = await Coordinator.on(node, new Brokers(context), 'transaction', topicName, 'lost');
  if ((await coordinator.node()) !== node) untestable(`broker ${node} coordinates no transactions`);
  const producer = await openFailoverProducer(coordinator);
  await producer.add(topic);
  const { producerId, producerEpoch, transactionalId } = producer;
  const bytes = batch(recordOf('lost', timestamp), {
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
  });
  const version = client.version('Produce', versionsBeforeKip890.Produce);
  return async () => await client.store(topic, 0, bytes, { acks: 1, transactionalId, version });
}

interface Separation {
  lead(node: number): Promise<void>;
  end(): Promise<void>;
}

/**
 * Keeps the leader `first` and its follower apart. Where leaders cannot be moved across a cut link, only
 * one runs at a time, and is elected uncleanly.
 */
async function separate(
  context: CaseContext,
  topic: string,
  first: number,
  second: number,
): Promise<Separation> {
  const { client, cluster } = context;
  const canMove = Object.keys(electingApis).every((api) => client.versions(api));
  if (canMove && (await tryCuts(context, first, [second]))) {
    await cluster.cut(second, first);
    return {
      lead: async (node) => await moveLeader(context, topic, node),
      async end() {
        await cluster.mend(first, second);
        await cluster.mend(second, first);
      },
    };
  }

  await cluster.stop(second, 'clean');
  await untilInSync(client, topic, [first]);
  let isApart = true;
  return {
    async lead(node) {
      await cluster.stop(node === first ? second : first, 'clean');
      if (isApart) await cluster.start(node);
      await untilLeader(context, topic, [node], isApart ? 'ELE-032' : 'ELE-033');
    },
    async end() {
      isApart = false;
      await cluster.start(first);
      await untilInSync(client, topic, [first, second], 'REP-001');
    },
  };
}

/** After an election that the case has not caused, the records of the other replica may rightly be kept. */
async function requireLeader({ client }: CaseContext, topic: string, node: number): Promise<void> {
  if ((await partitionState(client, topic)).leader === node) return;
  const reason = `broker ${node} has lost the leadership that the case gave it`;
  throw new CaseEnded({ kind: 'inconclusive', cause: 'leader-moved', reason });
}

export default defineCase({
  id: 'replication/alternating-leaders',
  why: 'Two replicas that alternated as leader while disconnected each have epochs that the other lacks, and their logs must still converge.',
  checks: ['REP-001', 'REP-027'],
  nodes: 3,
  needs: ['restart'],
  optionalConfig: { 'replica.lag.time.max.ms': '300000' },
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    // The controller must reach both replicas.
    const controller = await controllerOf(client);
    const third = cluster.nodes.includes(controller) ? controller : cluster.nodes[0]!;
    const [first, second] = cluster.nodes.filter((node) => node !== third) as [number, number];
    const topic = topicName();
    await createInSeveralSegments(context, topic, segmentBytes, {
      replicas: [first, second],
      configs: { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' },
      optionalConfigs: { 'index.interval.bytes': '1' },
    });
    const now = await wallClock(client);
    const producer = await IdempotentProducer.open(client, topic);
    await client.store(topic, 0, producer.nextBatch(recordOf('both', now)));
    await untilInSync(client, topic, [first, second]);
    const { offset } = await client.listOffset(topic, 0, now);
    const findsTimes = expect
      .undeclared('LOF-003', offset, 'offset for the time of the first record')
      .equals(0n);
    const storeTransactional = await transactionAt(context, third, topic, now + 9_000n);
    const store = async (bytes: Uint8Array) => await client.store(topic, 0, bytes, { acks: 1 });

    const separation = await separate(context, topic, first, second);
    const handOverTo = async (node: number): Promise<void> => {
      await requireLeader(context, topic, node === first ? second : first);
      await separation.lead(node);
    };
    const removed = producer.nextBatch(recordOf('lost', now + 8_000n));
    await store(removed);
    await storeTransactional();
    await handOverTo(second);
    for (const at of [1n, 2n, 3n]) await store(batch(recordOf(`kept${at}`, now + at)));
    await handOverTo(first);
    for (const at of [1n, 2n]) await store(batch(recordOf('lost', now + 7_000n + at)));
    await handOverTo(second);
    await store(batch(recordOf('kept4', now + 4n)));
    await separation.end();

    const last = await client.produce(topic, 0, batch(recordOf('last', now + 5n)), { timeoutMs: 25_000 });
    await requireLeader(context, topic, second);
    expect('REP-001', [last.errorCode, last.baseOffset], 'error code and offset of the next record', [
      'error',
    ])
      .equals([NONE, 5n])
      .orStop();
    const log = await readUpTo(client, topic, 6n);
    await handOverTo(first);
    await untilServed(client, topic);
    const connection = await client.connect(first);
    const read = recordValues(await readUpTo(client, topic, 6n, { connection }));
    expect('REP-001', read, 'records of the former follower', 'records')
      .equals(['both', 'kept1', 'kept2', 'kept3', 'kept4', 'last'])
      .orStop();

    // The truncation is to blame only for lookups that were right before it.
    findsTimes.orStop();
    await expectLeaderState(context, 'REP-027', { topic, log, connection, what: 'after the truncation' });
    const retry = await client.produce(topic, 0, removed, { acks: 1 });
    const what = 'error code and offset of the retry of a removed batch';
    expect('REP-027', [retry.errorCode, retry.baseOffset], what, ['error']).equals([NONE, 6n]);
  },
});
