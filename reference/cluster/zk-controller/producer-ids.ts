/**
 * AllocateProducerIds: the next 1000 producer ids for a broker.
 *
 * Shape   steps. A conditional write makes sure that no id is allocated twice.
 * Errors  BROKER_ID_NOT_REGISTERED for an unknown broker, STALE_BROKER_EPOCH for an earlier registration,
 *         UNKNOWN_SERVER_ERROR if the znode is malformed.
 * Source  kafka@3.9:core/src/main/scala/kafka/coordinator/transaction/ProducerIdManager.scala#ZkProducerIdManager;
 *         KIP-730
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { checkEpoch } from '../../core/fencing/epoch-rules.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { PRODUCER_IDS_PATH } from '../../zookeeper/znodes/paths.ts';
import { decodeProducerIds, encodeProducerIds } from '../../zookeeper/znodes/producer-ids.ts';
import type { ProducerIdBlock } from '../metadata/admin.ts';
import type { Control } from './control.ts';
import { ask, type Steps } from './steps.ts';

const BLOCK_LENGTH = 1000;

export type ProducerIdsAnswer = Draft<Messages['AllocateProducerIdsResponse']>;

/** Checks the broker's epoch, and reserves the next block of producer ids for it in ZooKeeper. */
export function* allocateProducerIds(
  { cluster }: Control,
  { brokerId, brokerEpoch }: Messages['AllocateProducerIdsRequest'],
): Steps<ProducerIdsAnswer> {
  const broker = cluster.brokers.get(brokerId);
  if (broker === undefined) return { errorCode: errorCodes.BROKER_ID_NOT_REGISTERED };
  const stale = checkEpoch('brokerEpoch', Number(brokerEpoch), broker.epoch);
  if (stale !== 'NONE') return { errorCode: errorCodes[stale] }; // STM-019

  for (;;) {
    const answer = yield* ask({ op: 'getData', path: PRODUCER_IDS_PATH });
    if (isZkFailure(answer)) return { errorCode: errorCodes.UNKNOWN_SERVER_ERROR };
    const last = answer.data.length === 0 ? { firstId: 0, length: 0 } : decodeProducerIds(answer.data);
    const firstId = last === undefined ? Number.NaN : last.firstId + last.length; // STM-038
    if (!Number.isSafeInteger(firstId + BLOCK_LENGTH)) return { errorCode: errorCodes.UNKNOWN_SERVER_ERROR };

    const data = encodeProducerIds({ brokerId, firstId, length: BLOCK_LENGTH });
    const { version } = answer.stat;
    const written = yield* ask({ op: 'setData', path: PRODUCER_IDS_PATH, data, version });
    if (!isZkFailure(written)) return { producerIdStart: firstId, producerIdLen: BLOCK_LENGTH };
    if (written.failed !== 'bad-version') return { errorCode: errorCodes.UNKNOWN_SERVER_ERROR };
  }
}

/**
 * Reserves a block of producer ids for the controller's own broker, and calls `answer` with it, or with
 * `undefined` after an error.
 */
export function* allocateOwnProducerIds(
  control: Control,
  answer: (block: ProducerIdBlock | undefined) => void,
): Steps<void> {
  const { brokerId, cluster } = control;
  const brokerEpoch = cluster.brokers.get(brokerId)?.epoch ?? -1;
  const { producerIdStart, producerIdLen } = yield* allocateProducerIds(control, { brokerId, brokerEpoch });
  const isGiven = producerIdStart !== undefined && producerIdLen !== undefined;
  answer(isGiven ? { firstId: Number(producerIdStart), length: producerIdLen } : undefined);
}
