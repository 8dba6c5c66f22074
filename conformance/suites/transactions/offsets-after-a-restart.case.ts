import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  commitOffset,
  groupOffsetApis,
  stableOffset,
} from '../../testkit/producers/transactional-offsets.ts';
import {
  finalErrorOfEndTxn,
  openPatientProducer,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

export default defineCase({
  id: 'transactions/offsets-after-a-restart',
  why: 'A broker that saves its open transactions when it shuts down has to save their offsets too.',
  checks: ['TXN-054'],
  apis: { ...transactionApis, ...groupOffsetApis },
  needs: ['restart'],
  destructive: true,

  async run(context) {
    // Offset 1 is committed, and offset 7 is in an open transaction when both coordinators restart. The
    // commit afterwards must make 7 the offset of the group.
    const { client, cluster, expect, topicName, untestable } = context;
    const topic = topicName();
    const groupId = topicName('group');
    await client.createTopic(topic);
    const producer = (
      (await openPatientProducer(context)) ?? (await openProducer(context))
    ).followCoordinator();

    await commitOffset(client, producer, { groupId, topic, offset: 1n });
    await producer.end(true);
    if ((await stableOffset(client, groupId, topic)) !== 1n)
      untestable('the offsets of a transaction do not take effect even without a restart (TXN-012)');

    await commitOffset(client, producer, { groupId, topic, offset: 7n });
    const coordinators = new Set([
      await client.coordinatorOf('group', groupId),
      await client.coordinatorOf('transaction', producer.transactionalId),
    ]);
    for (const node of coordinators) await cluster.restart(node, 'clean');
    await untilServed(client, topic);

    if ((await finalErrorOfEndTxn(client, producer, true)) !== NONE)
      untestable('the transaction cannot be committed after the restart');
    expect('TXN-054', await stableOffset(client, groupId, topic), 'offset after the commit').equals(7n);
  },
});
