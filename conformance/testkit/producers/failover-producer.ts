/**
 * A transactional producer that follows coordinators and leaders through a failover. Its `try…` methods
 * return the first error that is not retriable.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import type { Api, Request, RequestOf, ResponseOf } from '../../wire/messages.ts';
import { Coordinator } from '../cluster/coordinator.ts';
import { Partition, produceTimeoutMs } from '../cluster/partition-requests.ts';
import { mustSucceed } from '../cluster/retries.ts';
import { TransactionalProducer } from './transactional-producer.ts';

/**
 * Opens a transactional producer that follows failovers. It fences the earlier ones with this transactional
 * id.
 */
export async function openFailoverProducer(coordinator: Coordinator): Promise<TransactionalProducer> {
  const producer = new TransactionalProducer(coordinator.brokers.client, coordinator.key, {
    timeoutMs: 600_000, // Longer than a case, so that no transaction ends by itself.
    versions: { InitProducerId: 4, TxnOffsetCommit: 3, EndTxn: 3 },
    send: async (request) => await send(coordinator, request),
    async retry(api, attempt) {
      const result = await attempt();
      mustSucceed(api, result.errorCode);
      return result;
    },
  });
  await producer.init();
  return producer;
}

/** Adds each partition to the transaction and stores a record with this value in it. */
export async function writeToEach(
  producer: TransactionalProducer,
  partitions: readonly Partition[],
  value: string,
): Promise<void> {
  for (const partition of partitions) {
    await producer.add(partition.topic, partition.index);
    await producer.write(partition.topic, [await partition.recordOf(value)], { partition: partition.index });
  }
}

/** Sends a Produce to the current leader, and any other request to the current coordinator. */
async function send<Name extends Api>(
  coordinator: Coordinator,
  request: Request<Name>,
): Promise<ResponseOf<Name>> {
  const { brokers } = coordinator;
  const [api, version, body] = request;
  if (api === 'Produce') {
    const produce = { ...(body as RequestOf<'Produce'>), timeoutMs: produceTimeoutMs };
    const [topic] = produce.topicData!;
    const partition = new Partition(brokers, topic!.name!, topic!.partitionData![0]!.index);
    return (await partition.deliver(['Produce', version, produce], {
      has: (code) => code !== NONE,
    })) as ResponseOf<Name>;
  }
  if (api === 'TxnOffsetCommit')
    return await new Coordinator(brokers, 'group', (body as RequestOf<'TxnOffsetCommit'>).groupId!).ask(
      request,
    );
  const response = await coordinator.ask(request);
  if (errorCodeOf(api, response) === NONE) coordinator.hasOpenTransaction = api.startsWith('Add');
  return response;
}
