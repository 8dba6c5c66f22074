import { type CaseContext, defineCase } from '../../case.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { listedPartitions, partitionOfKey } from '../../testkit/cluster/internal-topics.ts';
import { markersIn } from '../../testkit/producers/describe-transactions.ts';
import type { ProducerId } from '../../testkit/producers/idempotent-producer.ts';
import type { Initialized, TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import {
  newProducer,
  openProducer,
  retryUntilFinal,
  transactionApis,
} from '../../testkit/producers/transactions.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch } from '../../testkit/records/batches.ts';
import { committedValues } from '../../testkit/records/read-committed.ts';

const internal = '__transaction_state';
const lastEpoch = 32_766;
/** The position of the epoch in the value of a record, after the version and the producer id. */
const epochAt = 2 + 8;

/**
 * Asking for so many epochs takes minutes, so the case writes the last record of the id again, with another
 * epoch.
 */
async function storeEpoch({ client, untestable }: CaseContext, id: string, epoch: number): Promise<void> {
  const { length } = await listedPartitions(client, internal);
  if (length === 0) untestable(`the subject has no topic ${internal}`);
  const partition = partitionOfKey(id, length);
  const stored = (await client.fetchAll(internal, partition))
    .flatMap(({ records }) => records)
    .findLast(({ key }) => key && new TextDecoder().decode(key.subarray(4)) === id);
  if (!stored?.value) return untestable(`${internal} has no record of the transactional id`);
  const value = stored.value.slice();
  new DataView(value.buffer).setInt16(epochAt, epoch);
  const records = batch([{ key: stored.key, value, timestamp: await wallClock(client) }]);
  const version = client.version('Produce', 12);
  const body = produceBody(version, { topic: internal, id: '', partition, records });
  const answer = await client.call('Produce', version, body, { clientId: '__admin_client' });
  if (readProduce(answer).errorCode !== 0) untestable(`the subject accepts no record for ${internal}`);
}

export default defineCase({
  id: 'transactions/last-epoch',
  why: 'With an epoch for each transaction, a busy producer uses up its epochs within an hour.',
  checks: ['TXN-039', 'TXN-008', 'TXN-028', 'TXN-004', 'TXN-010'],
  apis: { ...transactionApis, InitProducerId: 3 },
  needs: ['restart'],
  optionalConfig: { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500' },
  destructive: true,

  async run(context) {
    // Give five transactional ids the last epoch or the one before, and restart their coordinators to load
    // that. Each then needs a new epoch in another way: a new producer, a recovery with its own epoch, an
    // abandoned transaction, a timeout, and EndTxn v5. When the epochs are used up, the id gets a new
    // producer id.
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const epochs = {
      restarting: lastEpoch - 1,
      recovering: lastEpoch,
      abandoning: lastEpoch,
      expiring: lastEpoch,
      ending: lastEpoch,
    };
    const identities = new Map<string, ProducerId>();
    const coordinators = new Set<number>();
    for (const [name, producerEpoch] of Object.entries(epochs)) {
      const timeoutMs = name === 'expiring' ? 1_000 : 60_000;
      const { transactionalId, producerId } = await openProducer(context, { name, timeoutMs });
      await storeEpoch(context, transactionalId, producerEpoch);
      identities.set(name, { producerId, producerEpoch });
      coordinators.add(await client.coordinatorOf('transaction', transactionalId));
    }
    for (const node of coordinators) await cluster.restart(node, 'clean');

    const reopen = async (name: string): Promise<TransactionalProducer> => {
      const producer = await newProducer(context, { name });
      producer.take(identities.get(name)!);
      return producer.followCoordinator();
    };
    const expectNewId = (before: ProducerId, after: ProducerId, what: string): void => {
      const isNew = after.producerId >= 0n && after.producerId !== before.producerId;
      expect('TXN-039', [isNew, after.producerEpoch], `new producer id, and epoch, of ${what}`).equals([
        true,
        0,
      ]);
    };
    const succeeded = async (api: string, ask: () => Promise<Initialized>): Promise<ProducerId> => {
      const answer = await retryUntilFinal(client, ask);
      expect('TXN-039', answer.errorCode, `error code of ${api}`).isError('NONE').orStop();
      return answer;
    };
    const init = async (producer: TransactionalProducer, known?: ProducerId): Promise<ProducerId> =>
      await succeeded('InitProducerId', async () => await producer.tryInit(undefined, known));

    const restarting = await reopen('restarting');
    const last = await init(restarting);
    expect('TXN-039', [last.producerId, last.producerEpoch], 'producer id and the last epoch', [
      'other',
    ]).equals([restarting.producerId, lastEpoch]);
    expectNewId(last, await init(restarting), 'InitProducerId');

    const recovering = await reopen('recovering');
    const recovered = await init(recovering, recovering);
    expectNewId(recovering, recovered, 'InitProducerId with the last epoch');
    expect('TXN-039', await init(recovering, recovering), 'response to the retry').equals(recovered);
    // Only the former id together with the last epoch is a repetition.
    const wrongProducersOf = (producer: TransactionalProducer): Record<string, TransactionalProducer> => ({
      'the former producer id and an earlier epoch': producer.claiming({ producerEpoch: lastEpoch - 1 }),
      'another producer id and the last epoch': producer.claiming({
        producerId: producer.producerId + 1_000_000n,
      }),
    });
    await context.eachExample(Object.entries(wrongProducersOf(recovering)), async ([what, wrong]) => {
      const { errorCode } = await wrong.tryInit(undefined, wrong);
      expect('TXN-028.1', errorCode, `error code of InitProducerId with ${what}`).isOneOfErrors([
        'PRODUCER_FENCED',
        'INVALID_PRODUCER_EPOCH',
      ]);
    });
    expect(
      'TXN-008',
      await invalidRequest('TXN-008', 'AddPartitionsToTxn', recovering.tryAddOne(topic)),
      'error code of AddPartitionsToTxn with the former producer id',
    ).isError('INVALID_PRODUCER_ID_MAPPING');

    const abandoning = await reopen('abandoning');
    const other = topicName('abandoned');
    await client.createTopic(other);
    await abandoning.add(other);
    await abandoning.write(other, 'left open');
    const successor = await init(abandoning);
    expect(
      'TXN-039',
      successor.producerId,
      'producer id after InitProducerId during the last transaction',
      'other',
    ).notEquals(abandoning.producerId);
    expect(
      'TXN-004.1',
      await markersIn(client, other, 0, 1),
      'markers of that transaction',
      'records',
    ).equals(['ABORT']);

    await (await reopen('expiring')).add(other);
    expect('TXN-010.1', await markersIn(client, other, 0, 2), 'markers after a timeout in the last epoch', {
      consequence: 'stall',
    }).equals(['ABORT', 'ABORT']);

    if ((client.versions('EndTxn')?.max ?? 0) < 5) return;
    const ending = await reopen('ending');
    const end = async (): Promise<ProducerId> =>
      await succeeded('EndTxn', async () => await ending.tryEnd(true, 5));
    await ending.add(topic);
    await ending.write(topic, 'last');
    const next = await end();
    expectNewId(ending, next, 'EndTxn');
    expect('TXN-039', await end(), 'response to the retry').equals(next);
    await context.eachExample(Object.entries(wrongProducersOf(ending)), async ([what, wrong]) => {
      const { errorCode } = await invalidRequest('TXN-008', 'EndTxn', wrong.tryEnd(true, 5));
      expect('TXN-008', errorCode, `error code of EndTxn with ${what}`).isError(
        'INVALID_PRODUCER_ID_MAPPING',
      );
    });
    ending.take(next);
    await ending.add(topic);
    await ending.write(topic, 'first');
    await end();
    expect('TXN-039', await committedValues(client, topic, 2), 'committed records', 'records').equals([
      'last0',
      'first0',
    ]);
  },
});
