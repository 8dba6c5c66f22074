import { errorRow } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { onlyPartition } from '../../testkit/cluster/brokers.ts';
import { sendConcurrently } from '../../testkit/cluster/send-concurrently.ts';
import { markersIn } from '../../testkit/producers/describe-transactions.ts';
import { versionsBeforeKip890 } from '../../testkit/producers/transactional-producer.ts';
import {
  findCoordinator,
  newProducer,
  openProducer,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import type { Tree } from '../../wire/tree.ts';

const partitions = [0, 1, 2, 3] as const;

export default defineCase({
  id: 'transactions/simultaneous-requests',
  why: 'A coordinator that reads the state, waits for a write and then responds can confirm two mutually exclusive results.',
  checks: ['TXN-048'],
  apis: transactionApis,

  async run(context) {
    // Send requests for one transactional id on several connections at once. Each InitProducerId gets its own
    // epoch, no added partition is lost, and of a commit and an abort at most one succeeds.
    const { client, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic, { partitions: partitions.length, mayHaveMore: true });
    // The first transactional id of a cluster waits until the coordinator is ready.
    await openProducer(context, { name: 'first' });
    const producer = await newProducer(context);
    const { transactionalId } = producer;
    const coordinator = await findCoordinator(client, transactionalId);
    const connections: Connection[] = [];
    while (connections.length < partitions.length) connections.push(await client.connect(coordinator));

    const identities: Tree[] = [];
    const inits = connections.map(() => ({ transactionalId, transactionTimeoutMs: 60_000 }));
    for (let round = 0; round < 2; round++) {
      const answers = await sendConcurrently(
        connections,
        'InitProducerId',
        client.version('InitProducerId', 5),
        inits,
      );
      identities.push(...answers.filter(({ errorCode }) => errorCode === 0));
    }
    await producer.init();
    const { producerId, producerEpoch } = producer;
    identities.push({ producerId, producerEpoch });
    const distinct = (field: string): number => new Set(identities.map((one) => one[field])).size;
    expect('TXN-048.1', distinct('producerId'), 'number of producer ids').equals(1);
    expect('TXN-048.1', distinct('producerEpoch'), 'number of epochs').equals(identities.length);

    const adds = partitions.map((partition) => ({
      v3AndBelowTransactionalId: transactionalId,
      v3AndBelowProducerId: producerId,
      v3AndBelowProducerEpoch: producerEpoch,
      v3AndBelowTopics: [{ name: topic, partitions: [partition] }],
    }));
    const added = await sendConcurrently(
      connections,
      'AddPartitionsToTxn',
      client.version('AddPartitionsToTxn', versionsBeforeKip890.AddPartitionsToTxn),
      adds,
    );
    for (const partition of partitions) {
      const row = onlyPartition(added[partition]?.resultsByTopicV3AndBelow, 'resultsByPartition');
      if (row?.partitionErrorCode !== 0) await producer.add(topic, partition);
      const { errorCode } = await client.eventually(
        async () => await producer.tryWrite(topic, 'a', { partition }),
        (answer) => errorRow(answer.errorCode)?.retriable !== true,
      );
      expect('TXN-048.1', errorCode, `error code of Produce for partition ${partition}`)
        .isError('NONE')
        .orStop();
    }

    const ends = [true, false].map((committed) => ({
      transactionalId,
      producerId,
      producerEpoch,
      committed,
    }));
    const ended = await sendConcurrently(
      connections,
      'EndTxn',
      client.version('EndTxn', versionsBeforeKip890.EndTxn),
      ends,
    );
    const [isCommitted, isAborted] = ended.map(({ errorCode }) => errorCode === 0);
    expect('TXN-048.2', isCommitted && isAborted, 'both the commit and the abort have succeeded')
      .equals(false)
      .orStop();
    if (!isCommitted && !isAborted) await producer.finish(true);
    await context.eachRequiredExample(partitions, async (partition) => {
      expect(
        'TXN-048.2',
        (await markersIn(client, topic, partition, 1))[0],
        `marker in partition ${partition}`,
        'records',
      )
        .equals(isAborted ? 'ABORT' : 'COMMIT')
        .orStop();
    });
  },
});
