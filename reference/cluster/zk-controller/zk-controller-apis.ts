/**
 * The APIs by which brokers ask the controller in ZooKeeper mode. Every broker serves them, but only the
 * controller carries them out.
 *
 * Shape   one handler for each API.
 * Errors  NOT_CONTROLLER at other brokers, for ControlledShutdown STALE_CONTROLLER_EPOCH.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/KafkaApis.scala#handle
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type ApiDefinition, type ApiHandler, defineApi } from '../../network/requests/define-api.ts';
import { onNewestConnection } from '../../network/requests/newest-connection.ts';
import { BETWEEN_NODES } from '../../security/authorization/access-rule.ts';
import { type AlterPartitionAnswer, alterPartitions } from './alter-partition.ts';
import { type ControlledShutdownAnswer, handOver } from './controlled-shutdown.ts';
import { allocateProducerIds, type ProducerIdsAnswer } from './producer-ids.ts';
import type { ZkController } from './zk-controller.ts';

export const zkControllerApis = (controller: ZkController): readonly ApiDefinition[] => [
  defineApi('ControlledShutdown', BETWEEN_NODES, controlledShutdownHandler(controller)),
  defineApi('AlterPartition', BETWEEN_NODES, onNewestConnection(alterPartitionHandler(controller))),
  defineApi('AllocateProducerIds', BETWEEN_NODES, producerIdsHandler(controller)),
];

const NOT_CONTROLLER = { errorCode: errorCodes.NOT_CONTROLLER };

/**
 * Creates the handler that passes ControlledShutdown to the controller. At other brokers it answers
 * STALE_CONTROLLER_EPOCH.
 * @requirement SHD-003
 */
const controlledShutdownHandler =
  (controller: ZkController): ApiHandler<'ControlledShutdown'> =>
  ({ body }, respond) =>
    controller.submit<ControlledShutdownAnswer>(
      function* (control, answer) {
        answer(yield* handOver(control, body));
      },
      { errorCode: errorCodes.STALE_CONTROLLER_EPOCH },
      (answer) => respond.answer(answer),
    );

const alterPartitionHandler =
  (controller: ZkController): ApiHandler<'AlterPartition'> =>
  ({ body, apiVersion }, respond) =>
    controller.submit<AlterPartitionAnswer>(
      (control, answer) => alterPartitions(control, body, apiVersion, answer),
      NOT_CONTROLLER,
      (answer) => respond.answer(answer),
    );

const producerIdsHandler =
  (controller: ZkController): ApiHandler<'AllocateProducerIds'> =>
  ({ body }, respond) =>
    controller.submit<ProducerIdsAnswer>(
      function* (control, answer) {
        answer(yield* allocateProducerIds(control, body));
      },
      NOT_CONTROLLER,
      (answer) => respond.answer(answer),
    );
