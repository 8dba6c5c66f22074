/**
 * InitProducerId: an id for a producer that wants its repetitions recognised, and an epoch for one with
 * transactions.
 *
 * Shape   without a transactional id the answer is from the broker's block of ids; with one the coordinator
 *         of transactions decides.
 * Units   timeouts are milliseconds.
 * Errors  INVALID_REQUEST for an inconsistent request, INVALID_TRANSACTION_TIMEOUT, and those of the
 *         coordinator.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/coordinator/transaction/TransactionCoordinator.scala#handleInitProducerId,
 *         core/src/main/scala/kafka/server/KafkaApis.scala#handleInitProducerIdRequest; the order of checks
 *         as Apache Kafka 4.3.1 answers
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { refusedWith } from '../transactions/transaction-coordinator.ts';
import type { CoordinatorContext } from './coordinator-context.ts';
import { errorFor } from './producer-errors.ts';

const FENCED_SINCE = 4;

/** @requirement IDM-022 */
export const initProducerIdHandler =
  ({ config, transactions }: CoordinatorContext): ApiHandler<'InitProducerId'> =>
  ({ apiVersion, body }, respond, now) => {
    const errorCode = checkRequest(body, config().number('transaction.max.timeout.ms'));
    const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = body;
    if (errorCode !== errorCodes.NONE) respond.answer(refusedWith(errorCode));
    else if (transactionalId === null)
      transactions.producerIds.next((next) => {
        if (next === undefined) respond.answer(refusedWith(errorCodes.COORDINATOR_LOAD_IN_PROGRESS));
        else respond.answer({ errorCode, producerId: next, producerEpoch: 0 }); // TOP-024, GUA-098
      });
    else {
      const command = { transactionalId, timeoutMs, recovers: producerId !== -1, producerId, producerEpoch };
      transactions.init(command, now, (answer) =>
        respond.answer({ ...answer, errorCode: errorFor(answer.errorCode, apiVersion, FENCED_SINCE) }),
      );
    }
  };

function checkRequest(body: Messages['InitProducerIdRequest'], maxTimeoutMs: number): number {
  const { transactionalId, transactionTimeoutMs } = body;
  // TOP-025: a producer names both its id and its epoch, or neither.
  const half = (Number(body.producerId) === -1) !== (body.producerEpoch === -1);
  if (half || transactionalId === '') return errorCodes.INVALID_REQUEST;
  if (transactionalId === null) return errorCodes.NONE;
  const fits = transactionTimeoutMs > 0 && transactionTimeoutMs <= maxTimeoutMs;
  return fits ? errorCodes.NONE : errorCodes.INVALID_TRANSACTION_TIMEOUT; // TXN-024
}
