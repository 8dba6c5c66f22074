import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { protocolRetriableErrors } from '../../driver/client/retriable-errors.ts';
import {
  finalErrorOfEndTxn,
  findCoordinator,
  fixedCoordinator,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const partitions = [0, 1, 2, 3] as const;
/** Longer than any restart. */
const timeoutMs = 600_000;

/** Whether the leader shows an open transaction. It need not answer while the other broker is down. */
async function lacksMarker(client: Client, leader: number, topic: string): Promise<boolean> {
  const version = client.version('Fetch', 12);
  const asked = { topic, id: '', partition: partitions.at(-1)!, offset: 0n, maxWaitMs: 0, isolationLevel: 1 };
  const connection = await client.connect(leader);
  const reply = await connection.tryRequest('Fetch', version, fetchBody(version, asked), {
    timeoutMs: 2_000,
  });
  if (reply.kind !== 'answer') return false;
  const { errorCode, lastStableOffset, highWatermark } = readFetch(reply.body);
  return errorCode === NONE && lastStableOffset >= 0n && lastStableOffset < highWatermark;
}

export default defineCase({
  id: 'transactions/after-a-kill',
  why: 'A transaction that was reported as successful must not be partly applied after its coordinator crashes.',
  checks: ['TXN-011'],
  apis: transactionApis,
  needs: ['restart', 'kill'],
  optionalConfig: fixedCoordinator,
  nodes: 2,
  destructive: true,
  minEvidence: { restarts: 3 },

  async run(context) {
    // Kill the coordinator right after a commit, right after an abort, and during an open transaction that is
    // committed afterwards. All four partitions must then have exactly the committed records.
    const { client, cluster, expect, evidence, topicName } = context;
    const topic = topicName();
    const producer = (await openProducer(context, { timeoutMs })).followCoordinator();
    const coordinator = await findCoordinator(client, producer.transactionalId);
    // The partitions keep their leader, so that only the coordinator has to recover.
    const leader = cluster.nodes.find((node) => node !== coordinator)!;
    await client.createTopic(topic, { partitions: partitions.length, replicas: [leader] });
    // A failed check always counts. A passed one proves something only if a kill has come between EndTxn and
    // its markers.
    let isVacuous = true;
    const crash = async (end?: () => Promise<unknown>): Promise<void> => {
      const node = await client.coordinatorOf('transaction', producer.transactionalId);
      await end?.();
      await cluster.restart(node, 'kill', async () => {
        if (end && node !== leader && (await lacksMarker(client, leader, topic))) isVacuous = false;
      });
      await untilServed(client, topic);
      evidence('restarts');
    };
    // A marker for a partition without a leader is the subject of TXN-020, and Apache Kafka loses it
    // (AMB-TXN-1).
    const moveCoordinatorOffLeader = async (): Promise<void> => {
      const isOnLeader = async (): Promise<boolean> =>
        (await client.coordinatorOf('transaction', producer.transactionalId)) === leader;
      if (await isOnLeader()) await crash();
      if (await isOnLeader())
        context.untestable('the coordinator stays on the broker that leads the partitions');
    };
    const writeAll = async (value: string): Promise<void> => {
      for (const partition of partitions) await producer.write(topic, value, { partition });
    };

    for (const [value, committed] of [
      ['a', true],
      ['b', false],
    ] as const) {
      await moveCoordinatorOffLeader();
      await producer.add(topic, ...partitions);
      await writeAll(value);
      await crash(() => producer.end(committed));
      expect(
        'TXN-011.2',
        await finalErrorOfEndTxn(client, producer, committed),
        'error code of the repeated EndTxn',
        {
          isVacuous,
        },
      )
        .isError('NONE')
        .orStop();
    }
    await producer.add(topic, ...partitions);
    await writeAll('c');
    await crash();
    for (const partition of partitions) {
      const { errorCode } = await client.eventually(
        async () => await producer.tryWrite(topic, 'd', { partition }),
        (result) => !protocolRetriableErrors.has(result.errorCode),
      );
      expect('TXN-011.1', errorCode, 'error code of Produce in the transaction that was open', { isVacuous })
        .isError('NONE')
        .orStop();
    }
    expect('TXN-011.1', await finalErrorOfEndTxn(client, producer, true), 'error code of its commit', {
      isVacuous,
    })
      .isError('NONE')
      .orStop();

    await context.eachRequiredExample(partitions, async (partition) => {
      const values = await committedValues(client, topic, 3, partition);
      expect('TXN-011', values, `committed records of partition ${partition}`, {
        compares: 'log',
        isVacuous,
      }).equals(['a0', 'c0', 'd0']);
    });
  },
});
