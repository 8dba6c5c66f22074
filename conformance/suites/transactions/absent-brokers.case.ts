import { errorName, errorRow } from '../../../spec/protocol/errors.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { produceBody } from '../../driver/client/data-requests.ts';
import { promised } from '../../driver/waits.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { listedBrokers, untilInSync, untilPartition } from '../../testkit/cluster/replicas.ts';
import { untilSucceeded } from '../../testkit/cluster/retries.ts';
import { findGroup } from '../../testkit/groups/classic-group.ts';
import { groupOffsetApis, stableOffset } from '../../testkit/producers/transactional-offsets.ts';
import {
  type TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import {
  finalErrorOfEndTxn,
  findCoordinator,
  fixedCoordinator,
  newProducer,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';
import type { Tree } from '../../wire/tree.ts';

/** Longer than any restart. */
const timeoutMs = 600_000;
/** A broker may also keep a request until the other one is back. */
const patience = { timeoutMs: 10_000 };
/** Time for the coordinator to offer the marker. */
const offerMs = 500;

/**
 * Commits while a stopped follower keeps the partition below min.insync.replicas, so that the marker cannot
 * be written. The commit must complete when the follower is back.
 */
async function commitWithoutFollower(
  context: CaseContext,
  producer: TransactionalProducer,
  coordinator: number,
): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const [leader, follower] = cluster.nodes.filter((node) => node !== coordinator) as [number, number];
  const topic = topicName('strict');
  const replicas = [leader, coordinator, follower];
  await client.createTopic(topic, { replicas, configs: { 'min.insync.replicas': '3' } });
  await untilInSync(client, topic, replicas);
  await producer.add(topic);
  await producer.write(topic, 'a');
  await cluster.stop(follower, 'clean');
  await untilPartition(
    client,
    topic,
    ({ isr }) => !isr.includes(follower),
    promised('ISR-008', 'an ISR without the stopped broker'),
  );
  const { transactionalId, producerId, producerEpoch } = producer;
  const body = { transactionalId, producerId, producerEpoch, committed: true };
  const connection = await client.connect(coordinator);
  await connection.tryRequest(
    'EndTxn',
    client.version('EndTxn', versionsBeforeKip890.EndTxn),
    body,
    patience,
  );
  await client.sleep(offerMs);
  await cluster.start(follower);
  await untilInSync(client, topic, replicas);

  producer.followCoordinator();
  expect('TXN-041', await finalErrorOfEndTxn(client, producer, true), 'error code of the repeated EndTxn')
    .isError('NONE')
    .orStop();
  expect('TXN-041', await committedValues(client, topic, 1), 'committed records', 'log')
    .equals(['a0'])
    .orStop();
}

/** Returns a group and its coordinator, which is another broker than `node` if possible. */
async function groupBeside(context: CaseContext, node: number): Promise<readonly [string, number]> {
  for (let attempt = 0; ; attempt++) {
    const { id } = await findGroup(context, `group-${attempt}`);
    const coordinator = await context.client.coordinatorOf('group', id);
    if (coordinator !== node || attempt === 10) return [id, coordinator];
  }
}

/**
 * Kills the transaction coordinator, so that no broker can verify a transactional write. Produce and
 * TxnOffsetCommit must get no fatal error, and the transaction must commit when the coordinator is back.
 */
async function writeWithoutCoordinator(context: CaseContext): Promise<void> {
  const { client, cluster, expect, topicName } = context;
  const producer = (await newProducer(context, { name: 'writer', timeoutMs })).followCoordinator();
  await producer.init();
  const { transactionalId, producerId, producerEpoch } = producer;
  const coordinator = await findCoordinator(client, transactionalId);
  const leader = cluster.nodes.find((node) => node !== coordinator)!;
  const topic = topicName();
  await client.createTopic(topic, { replicas: [leader] });
  const [groupId, groupCoordinator] = await groupBeside(context, coordinator);
  await producer.add(topic);
  await untilSucceeded(client, 'AddOffsetsToTxn', async () => ({
    errorCode: await producer.tryAddOffsets(groupId),
  }));

  const bytes = batch(records(1, await wallClock(client), 'b'), {
    producerId,
    producerEpoch,
    baseSequence: 0,
    transactional: true,
  });
  const version = client.version('Produce', versionsBeforeKip890.Produce);
  const produce = {
    ...produceBody(version, { topic, id: '', partition: 0, records: bytes }),
    transactionalId,
  };
  const topics = [
    { name: topic, partitions: [{ partitionIndex: 0, committedOffset: 4n, committedMetadata: '' }] },
  ];
  const commit = { transactionalId, producerId, producerEpoch, groupId, topics };
  const expectRetriable = async (
    node: number,
    api: 'Produce' | 'TxnOffsetCommit',
    body: Tree,
    when: string,
  ): Promise<void> => {
    const connection = await client.connect(node);
    const reply = await connection.tryRequest(
      api,
      client.version(api, versionsBeforeKip890[api]),
      body,
      patience,
    );
    await connection.close();
    const errorCode = reply.kind === 'answer' ? firstErrorIn(reply.body) : 0;
    const fatal =
      errorCode === 0 || errorRow(errorCode)?.retriable ? null : (errorName(errorCode) ?? errorCode);
    expect('TXN-042.1', fatal, `error of ${api} that is not retriable, ${when}`, 'error').equals(null);
  };
  const askBoth = async (when: string): Promise<void> => {
    await expectRetriable(leader, 'Produce', produce, when);
    if (groupCoordinator !== coordinator)
      await expectRetriable(groupCoordinator, 'TxnOffsetCommit', commit, when);
  };
  await cluster.stop(coordinator, 'kill');
  await askBoth('right after the kill');
  await client.waitFor(
    promised('GUA-007', 'the lost coordinator to disappear from Metadata'),
    async () => await listedBrokers(client),
    (ids) => !ids.includes(coordinator),
  );
  await askBoth('when Metadata no longer lists the coordinator');
  await cluster.start(coordinator);

  const written = await client.eventually(
    async () => await client.produce(topic, 0, bytes, { version, transactionalId }),
    ({ errorCode }) => errorRow(errorCode)?.retriable !== true,
  );
  expect('TXN-042.2', written.errorCode, 'error code of Produce when the coordinator is back')
    .isError('NONE')
    .orStop();
  const committed = await client.eventually(
    async () =>
      firstErrorIn(
        await client.call(
          'TxnOffsetCommit',
          client.version('TxnOffsetCommit', versionsBeforeKip890.TxnOffsetCommit),
          commit,
        ),
      ),
    (errorCode) => errorRow(errorCode)?.retriable !== true,
  );
  expect('TXN-042.2', committed, 'error code of TxnOffsetCommit when the coordinator is back')
    .isError('NONE')
    .orStop();
  const ended = await client.eventually(
    async () =>
      firstErrorIn(
        await client.call('EndTxn', client.version('EndTxn', versionsBeforeKip890.EndTxn), {
          transactionalId,
          producerId,
          producerEpoch,
          committed: true,
        }),
      ),
    (errorCode) => errorRow(errorCode)?.retriable !== true,
  );
  expect('TXN-042.2', ended, 'error code of EndTxn').isError('NONE').orStop();
  expect('TXN-042.2', await committedValues(client, topic, 1), 'committed records', 'log').equals(['b0']);
  expect('TXN-042.2', await stableOffset(client, groupId, topic), 'committed offset').equals(4n);
}

export default defineCase({
  id: 'transactions/absent-brokers',
  why: 'In a rolling restart each broker is offline once while transactions are open.',
  checks: ['TXN-041', 'TXN-042'],
  apis: { ...transactionApis, ...groupOffsetApis },
  needs: ['restart', 'kill'],
  optionalConfig: fixedCoordinator,
  nodes: 3,
  destructive: true,

  async run(context) {
    const producer = await openProducer(context, { timeoutMs });
    await commitWithoutFollower(
      context,
      producer,
      await findCoordinator(context.client, producer.transactionalId),
    );
    await writeWithoutCoordinator(context);
  },
});
