/**
 * A producer leaves a transaction open, and its coordinator restarts. The coordinator must remember the
 * transaction and its timeout, and abort it, so that a read_committed consumer gets the record behind it.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { unexpected } from '../../driver/endings.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const timeoutMs = 10_000;

export default defineCase({
  id: 'transactions/timeout-after-a-restart',
  why: 'If a restarted coordinator forgets an open transaction, READ_COMMITTED consumers never get past it.',
  checks: ['TXN-010'],
  apis: transactionApis,
  needs: ['restart'],
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },
  trigger: 'node-loss',
  destructive: true,

  async run(context) {
    const { client, cluster, expect, topicName, untestable } = context;
    const topic = topicName();
    const producer = await openProducer(context, { timeoutMs });
    const coordinator = await client.coordinatorOf('transaction', producer.transactionalId);
    // A marker for a partition without a leader is the subject of TXN-020.
    const other = cluster.nodes.find((node) => node !== coordinator);
    await client.createTopic(topic, other === undefined ? {} : { replicas: [other] });
    if (other !== undefined && (await client.leaderOf(topic)) === coordinator)
      untestable('the coordinator leads the partition');

    const append = async (value: string): Promise<void> => {
      const written = await client.produce(topic, 0, batch([{ timestamp: await wallClock(client), value }]));
      if (written.errorCode !== errorCodes.NONE)
        unexpected('not-acknowledged', `Produce of "${value}" was refused`);
    };
    const restart = async (): Promise<void> => {
      await cluster.restart(coordinator, 'clean');
      await untilServed(client, topic);
    };
    const expectCommitted = async (after: string, wanted: readonly string[]): Promise<void> => {
      const values = await committedValues(client, topic, wanted.length);
      const consequence = values.length < wanted.length ? 'stall' : 'records';
      expect('TXN-010.1', values, `committed records after ${after}`, { consequence })
        .equals(wanted)
        .orStop();
    };

    const beganMs = (await client.now()).monotonicMs;
    await producer.add(topic);
    await producer.write(topic, 'left open ');
    await append('behind it');
    if ((await client.now()).monotonicMs - beganMs >= timeoutMs)
      untestable('the requests took longer than the timeout');

    await restart();
    await expectCommitted('a restart and the timeout', ['behind it']);
    const { batches } = await client.fetch(topic, 0, 2n);
    expect
      .undeclared('MARK-001', batches[0]?.control ?? false, 'whether a marker follows the two records')
      .equals(true);

    // The abort must survive a restart too.
    await append('after the abort');
    await restart();
    await expectCommitted('a second restart', ['behind it', 'after the abort']);
  },
});
