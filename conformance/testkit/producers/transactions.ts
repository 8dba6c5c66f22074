/**
 * Transactional producers for cases: each has a connection of its own to its coordinator.
 *
 * Errors  a broker without transactions ends the case as inapplicable or untestable.
 */

import { INVALID_TRANSACTION_TIMEOUT, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { transactionErrors } from '../../driver/client/retriable-errors.ts';
import { mustSucceed, untilSucceeded } from '../cluster/retries.ts';
import { TransactionalProducer, versionsBeforeKip890 } from './transactional-producer.ts';

/** The APIs that a transactional producer needs, for `apis` of a case. */
export const transactionApis = { FindCoordinator: 1, InitProducerId: 0, AddPartitionsToTxn: 0, EndTxn: 0 };

/**
 * A transaction timeout that outlasts a case, and is a third of Kafka's default `transaction.max.timeout.ms`.
 */
const longTransactionMs = 300_000;

/** The timeouts that are tried in turn for a transaction that is meant to expire. */
const shortTimeoutsMs = [1_000, 4_000, 12_000];

/** The state of transactions has one replica, so that their coordinator stays the same broker. */
export const fixedCoordinator = {
  'transaction.state.log.replication.factor': '1',
  'transaction.state.log.min.isr': '1',
};

/** Repeats a request until its error is not retriable, and returns that answer for the case to check. */
export const retryUntilFinal = async <Answer extends { readonly errorCode: number }>(
  client: Client,
  ask: () => Promise<Answer>,
): Promise<Answer> => await client.eventually(ask, ({ errorCode }) => !transactionErrors.has(errorCode));

/** The coordinator of a transactional id, once there is one. */
export async function findCoordinator(client: Client, transactionalId: string): Promise<number> {
  const version = client.version('FindCoordinator', 3);
  const found = await untilSucceeded(client, 'FindCoordinator for a transactional id', async () => {
    const { errorCode, nodeId } = await client.call('FindCoordinator', version, {
      key: transactionalId,
      keyType: 1,
    });
    return { errorCode: errorCode!, nodeId: nodeId! };
  });
  return found.nodeId;
}

/**
 * The error code of EndTxn once it is not retriable, for cases in which a transaction that never ends is the
 * violation.
 */
export const finalErrorOfEndTxn = async (
  client: Client,
  producer: TransactionalProducer,
  committed: boolean,
): Promise<number> => (await retryUntilFinal(client, async () => await producer.tryEnd(committed))).errorCode;

/**
 * Makes a producer with a new transactional id, and connects it to its coordinator. It has no producer id
 * yet.
 */
export async function newProducer(
  { client, topicName }: Pick<CaseContext, 'client' | 'topicName'>,
  { name = 'producer', timeoutMs = 60_000 } = {},
): Promise<TransactionalProducer> {
  const transactionalId = topicName(name);
  const connection = await client.connect(await findCoordinator(client, transactionalId));
  return new TransactionalProducer(client, transactionalId, { connection, timeoutMs });
}

/**
 * Opens a producer with a new transactional id, and initializes it, so that it can begin its first
 * transaction.
 *
 * @example
 * ```ts
 * const transactional = await openProducer(context);
 * await transactional.add(topic);
 * await transactional.write(topic, 'order');
 * await transactional.end(true); // commits
 * ```
 */
export async function openProducer(...asked: Parameters<typeof newProducer>): Promise<TransactionalProducer> {
  const producer = await newProducer(...asked);
  await producer.init();
  return producer;
}

/**
 * Writes one record in a transaction that will soon time out, and returns its producer. If the write is
 * refused after the timeout has already passed, another producer tries again with a longer timeout.
 */
export async function beginExpiringTransaction(
  context: CaseContext,
  topic: string,
  version: number = context.client.version('Produce', versionsBeforeKip890.Produce),
): Promise<TransactionalProducer> {
  const { client } = context;
  for (let attempt = 0; ; attempt++) {
    const timeoutMs = shortTimeoutsMs[attempt]!;
    const producer = await openProducer(context, { name: `expiring${attempt}`, timeoutMs });
    const expiryMs = (await client.now()).monotonicMs + timeoutMs;

    if (version <= versionsBeforeKip890.Produce) await producer.add(topic);
    const { errorCode } = await client.within(
      30_000,
      async () => await producer.tryWrite(topic, 'too late ', { version }),
      (result) => !transactionErrors.has(result.errorCode),
    );

    const isRefused = errorCode !== NONE && !transactionErrors.has(errorCode);
    const mayHaveExpired = isRefused && (await client.now()).monotonicMs >= expiryMs;
    if (mayHaveExpired && attempt + 1 < shortTimeoutsMs.length) continue;

    mustSucceed('Produce', errorCode);
    return producer;
  }
}

/**
 * A producer whose transactions do not time out during a case, or `undefined` if the broker refuses such a
 * timeout.
 */
export async function openPatientProducer(
  context: CaseContext,
  name = 'producer',
): Promise<TransactionalProducer | undefined> {
  const producer = await newProducer(context, { name, timeoutMs: longTransactionMs });
  const result = await untilSucceeded(context.client, 'InitProducerId', async () => {
    const answer = await producer.tryInit();
    return answer.errorCode === INVALID_TRANSACTION_TIMEOUT ? { errorCode: NONE } : answer;
  });
  if (!('producerId' in result)) return undefined;
  producer.take(result);
  return producer;
}
