import { defineCase } from '../../case.ts';
import { groupIdFor } from '../../driver/client/ids.ts';
import {
  type Initialized,
  TransactionalProducer,
  versionsBeforeKip890,
} from '../../testkit/producers/transactional-producer.ts';
import { newProducer, retryUntilFinal, transactionApis } from '../../testkit/producers/transactions.ts';
import { readEndOffset } from '../../testkit/records/appends.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'transactions/epochs',
  why: 'A producer that is presumed dead may still write. Only its epoch shows that another one has taken its place.',
  checks: ['TXN-002', 'TXN-003', 'TXN-056', 'TXN-057'],
  apis: { ...transactionApis, AddOffsetsToTxn: 0 },
  axes: { version: [0, 1, 2, 3] },
  minEvidence: { fenced: 4 },

  async run(context) {
    // Initialize one transactional id three times: the producer id stays, and the epoch rises. Every request
    // with the first epoch must then be refused.
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic);
    const current = await newProducer(context);
    const init = async (): Promise<Initialized> => {
      const answer = await retryUntilFinal(client, async () => await current.tryInit(Math.min(version, 2)));
      expect('TXN-002.1', answer.errorCode, 'error code of InitProducerId').isError('NONE').orStop();
      return answer;
    };
    const first = await init();
    expect('TXN-002.1', first.producerId, 'producer id', 'other').atLeast(0n);
    expect('TXN-002.1', first.producerEpoch, 'first epoch').atLeast(0);
    expect('TXN-056', first.producerEpoch, 'first epoch').equals(0);
    const old = new TransactionalProducer(client, current.transactionalId, {
      connection: current.connection,
    });
    old.take(first);
    current.take(first);
    for (const number of [2, 3]) {
      const least = current.producerEpoch + 1;
      const next = await init();
      const after = `after InitProducerId number ${number}`;
      expect('TXN-002.2', next.producerId, `producer id ${after}`, 'other').equals(first.producerId);
      // The later checks need an epoch that is older than the current one.
      expect('TXN-002.2', next.producerEpoch, `epoch ${after}`).atLeast(least).orStop();
      expect('TXN-057', next.producerEpoch, `epoch ${after}`).equals(least);
      current.take(next);
    }

    const fenced = version < 2 ? 'INVALID_PRODUCER_EPOCH' : 'PRODUCER_FENCED';
    const refused = (api: string, errorCode: unknown): void => {
      expect('TXN-003.1', errorCode, `error code of ${api} with an older epoch`).isError(fenced);
      evidence('fenced');
    };
    const supported = (api: string): number => client.version(api, version);
    const added = await old.tryAdd([[topic, 0]], supported('AddPartitionsToTxn'));
    refused('AddPartitionsToTxn', Object.values(added)[0]);
    const { transactionalId, producerId, producerEpoch } = old;
    const offsets: Tree = { transactionalId, producerId, producerEpoch, groupId: groupIdFor(topic) };
    const answer = await old.connection.call('AddOffsetsToTxn', supported('AddOffsetsToTxn'), offsets);
    refused('AddOffsetsToTxn', answer.errorCode);
    refused('EndTxn', (await old.tryEnd(true, supported('EndTxn'))).errorCode);

    await current.add(topic);
    await current.write(topic, 'new');
    const before = await readEndOffset(client, topic);
    const late = await old.tryWrite(topic, 'old', {
      version: client.version('Produce', versionsBeforeKip890.Produce),
    });
    expect('TXN-003.2', late.errorCode, 'error code of Produce with an older epoch').isError(
      'INVALID_PRODUCER_EPOCH',
    );
    expect('TXN-003.2', await readEndOffset(client, topic), 'log end offset after it', 'records').equals(
      before,
    );
    evidence('fenced');
    await current.finish(true);
  },
});
