/**
 * Moves the coordinator of a group while a JoinGroup waits and while a SyncGroup waits, and that of a
 * producer during two transactions. The former coordinator must redirect or forward the requests, and the
 * next one must continue with the member, its offsets and the transactions.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { endAfterTimeout, preparation } from '../../driver/waits.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { coordinatorMovedErrors } from '../../testkit/cluster/coordinator.ts';
import { listedPartitions, partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { offsetApis } from '../../testkit/groups/committed-offsets.ts';
import { stableOffset } from '../../testkit/producers/transactional-offsets.ts';
import {
  finalErrorOfEndTxn,
  newProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

interface Reassignment {
  readonly name: string;
  readonly partitionIndex: number;
  readonly replicas: readonly number[];
}

type Context = CaseContext<'GRP-035' | 'GRP-048' | 'TXN-032'>;

/** Moves coordinators by reassignments of the internal topics. */
class CoordinatorMoves {
  readonly #context: Context;
  /** The reassignments that restore each partition, by its name. */
  readonly #original = new Map<string, Reassignment>();

  constructor(context: Context) {
    this.#context = context;
  }

  /** Makes another running broker the leader of the partition that stores this id. */
  async move(keyType: 'group' | 'transaction', id: string): Promise<void> {
    const { client, cluster, untestable } = this.#context;
    const name = keyType === 'group' ? '__consumer_offsets' : '__transaction_state';
    const former = await client.coordinatorOf(keyType, id);
    const partitions = await listedPartitions(client, name);
    const found = partitions.find((one) => one.partitionIndex === partitionOfKey(id, partitions.length));
    if (found === undefined) return untestable(`the subject has no topic ${name}`);
    const { partitionIndex, replicaNodes } = found;
    const key = `${name}-${partitionIndex}`;
    if (!this.#original.has(key)) this.#original.set(key, { name, partitionIndex, replicas: replicaNodes });
    const replicas = cluster.nodes.filter((node) => node !== former);
    if (!(await this.#reassign({ name, partitionIndex, replicas })))
      untestable(`the subject does not reassign ${name}`);
    const next = await client.eventually(
      async () => await client.coordinatorOf(keyType, id),
      (node) => node !== former,
    );
    if (next === former) untestable(`the reassignment of ${name} does not move the coordinator`);
  }

  /**
   * Later cases may get this cluster, and need all replicas. An error here must not replace the ending of the
   * case.
   */
  async undo(): Promise<void> {
    try {
      for (const original of this.#original.values()) await this.#reassign(original);
    } catch (error) {
      if (!(error instanceof CaseEnded)) throw error;
    }
  }

  async #reassign({ name, ...partition }: Reassignment): Promise<boolean> {
    const body = { timeoutMs: 30_000, topics: [{ name, partitions: [partition] }] };
    const answer = await this.#context.client.call('AlterPartitionReassignments', 0, body);
    return onlyPartition(answer.responses)?.errorCode === 0;
  }
}

const retriable = ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'];
/**
 * The errors of a forwarded request. The next coordinator need not know of a rebalance that was not complete.
 */
const ofNextCoordinator = ['NONE', 'COORDINATOR_LOAD_IN_PROGRESS', 'UNKNOWN_MEMBER_ID', 'ILLEGAL_GENERATION'];

/** On a new connection, because the client keeps asking a former coordinator that does not redirect it. */
async function offsetAtCoordinator({ client }: Context, groupId: string, name: string): Promise<unknown> {
  const connection = await client.connect(await client.coordinatorOf('group', groupId));
  const body = { groupId, topics: [{ name, partitionIndexes: [0] }] };
  return onlyPartition((await connection.call('OffsetFetch', client.version('OffsetFetch', 7), body)).topics)
    ?.committedOffset;
}

async function checkMoves(context: Context, moves: CoordinatorMoves): Promise<void> {
  const { client, expect, topicName } = context;
  const topic = topicName();
  await client.createTopic(topic);
  const group = await findGroup(context);
  const long = { sessionTimeoutMs: 300_000, rebalanceTimeoutMs: 300_000 };
  const [member] = await group.stable(long);
  await member!.storeOffset(topic, 1n);
  const waiting = await group.member(long);
  await waiting.sendJoin();
  await member!.heartbeatUntilError();

  await moves.move('group', group.id);
  const joined = await waiting.receiveJoin();
  const loaded = await stableOffset(client, group.id, topic);
  if (typeof loaded === 'string')
    endAfterTimeout(
      preparation('the next coordinator to load the group'),
      `(OffsetFetch returned ${loaded})`,
    );
  const atFormer = await member!.commit(topic, 99n);
  const forwards = atFormer === NONE && (await offsetAtCoordinator(context, group.id, topic)) === 99n;
  const permitted = forwards ? [...retriable, ...ofNextCoordinator] : retriable;
  expect('GRP-035.1', joined.errorCode, 'error code of the JoinGroup that waited').isOneOfErrors(permitted);
  expect('GRP-035.1', atFormer, 'error code of OffsetCommit at the former coordinator').isOneOfErrors(
    permitted,
  );
  const moved = Object.assign(await (await findGroup(context)).member(long), {
    id: member!.id,
    generation: member!.generation,
  });
  const committed = await retryUntilFinal(client, async () => ({ errorCode: await moved.commit(topic, 2n) }));
  expect('GRP-035.2', committed.errorCode, 'error code of OffsetCommit of the member at the next coordinator')
    .isError('NONE')
    .orStop();
  // A coordinator may have stored the member that waited, and would wait for it in the next rebalance.
  await Object.assign(await (await findGroup(context)).member(long), { id: waiting.id }).leave();
  const newcomer = await (await findGroup(context)).member(long);
  await newcomer.sendJoin();
  await moved.heartbeatUntilError();
  await moved.mustJoin();
  const follower = (await newcomer.receiveJoin()).leader === newcomer.id ? moved : newcomer;
  await follower.sendSync();
  await moves.move('group', group.id);
  expect(
    'GRP-048',
    (await follower.receiveSync()).errorCode,
    'error code of the SyncGroup that waited',
  ).isOneOfErrors([...permitted, 'REBALANCE_IN_PROGRESS']);
  expect('GRP-035.2', await stableOffset(client, group.id, topic), 'offset after the second move').equals(2n);

  const timeoutMs = 600_000;
  let producer = await openProducer(context, { timeoutMs });
  for (const value of ['a', 'b']) {
    await producer.add(topic);
    await producer.write(topic, value);
    await moves.move('transaction', producer.transactionalId);
    const former = producer;
    // The former coordinator may learn of the change a moment later than the broker that FindCoordinator has
    // asked.
    const look = async (): Promise<unknown> => await former.tryAddOne(topic);
    expect(
      'TXN-032',
      await client.eventually(look, (code) => forwards || code !== NONE),
      'error code of AddPartitionsToTxn at the former coordinator',
    ).isOneOfErrors(forwards ? [...coordinatorMovedErrors, 'NONE'] : retriable);
    producer = await newProducer(context, { timeoutMs });
    producer.goOnAs(former);
    expect(
      'TXN-032',
      await finalErrorOfEndTxn(client, producer, value === 'b'),
      'error code of EndTxn at the next coordinator',
    )
      .isError('NONE')
      .orStop();
  }
  expect('TXN-032', await committedValues(client, topic, 1), 'committed records', 'log').equals(['b0']);
}

export default defineCase({
  id: 'groups/moved-coordinator',
  why: 'A broker that keeps running gives up groups and transactions when leaders are balanced, and gets them back later.',
  checks: ['GRP-035', 'GRP-048', 'TXN-032'],
  apis: { ...groupApis, ...offsetApis, ...transactionApis, OffsetFetch: 7, AlterPartitionReassignments: 0 },
  nodes: 3,
  // It reassigns the internal topics.
  destructive: true,

  async run(context) {
    const moves = new CoordinatorMoves(context);
    try {
      await checkMoves(context, moves);
    } finally {
      await moves.undo();
    }
  },
});
