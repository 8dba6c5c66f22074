/**
 * The APIs of the controller listener. Brokers and administrators use them; clients connect to brokers.
 *
 * Shape   one handler for each API, and the registry of them all.
 * Errors  those of the decisions.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ControllerApis.scala#handle; the versions are those
 *         that the controller of the release advertises
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { decideAlterPartition } from '../../cluster/controller/alter-partition.ts';
import type { Controller } from '../../cluster/controller/controller.ts';
import { decideAssignReplicasToDirs } from '../../cluster/controller/log-directories.ts';
import { decideProducerIds } from '../../cluster/controller/producer-ids.ts';
import type { Membership } from '../../cluster/membership/membership.ts';
import { decideControllerRegistration } from '../../cluster/membership/register-controller.ts';
import type { MetadataFetches } from '../../cluster/quorum/metadata-fetches.ts';
import { ApiRegistry } from '../../network/requests/api-registry.ts';
import { type ApiDefinition, type ApiHandler, defineApi } from '../../network/requests/define-api.ts';
import { guarded } from '../../network/requests/guard.ts';
import { onNewestConnection } from '../../network/requests/newest-connection.ts';
import { accessOf } from '../../security/authorization/access.ts';
import { BETWEEN_NODES, NO_PERMISSION, onEach } from '../../security/authorization/access-rule.ts';
import { administrativeApis } from '../apis/administrative-apis.ts';
import { settingsIn } from '../apis/alter-configs.ts';
import { apiVersionsHandler, unsupportedApiVersionsHandler } from '../apis/api-versions.ts';
import type { BrokerContext } from '../apis/broker-context.ts';
import { alterPermitted } from '../apis/config-permissions.ts';
import { describeConfigsHandler } from '../apis/describe-configs.ts';
import { changesIn } from '../apis/incremental-alter-configs.ts';
import { withVersions } from '../apis/registry.ts';
import { SECURITY_APIS } from '../apis/security-apis.ts';
import { unregisterBrokerApi } from '../apis/unregister-broker.ts';
import { updateFeaturesApi } from '../apis/update-features.ts';
import type { ActiveOnly } from './active-only.ts';
import { envelopeHandler } from './envelope-handler.ts';

export interface ControllerContext extends Omit<BrokerContext, 'apis'> {
  readonly controller: Controller;
  readonly membership: Membership;
  readonly active: ActiveOnly;
  readonly fetches: MetadataFetches;
  /** The listener opens earlier, because the quorum needs it. */
  readonly areAclsLoaded: () => boolean;
  /** The handlers of the quorum, except Fetch. */
  readonly quorumApis: readonly ApiDefinition[];
}

export function controllerRegistry(node: ControllerContext): ApiRegistry {
  const context = { ...node, apis: () => registry };
  const release = node.config().layers.release ?? newestRelease;
  const apis = guarded(controllerApis(context).map(node.active.guard), node.authorizer, node.areAclsLoaded);
  const registry: ApiRegistry = new ApiRegistry(withVersions(apis, `${release}-kraft-controller`));
  return registry;
}

/** @requirement ACL-032 */
const controllerApis = (context: ControllerContext & BrokerContext): readonly ApiDefinition[] => [
  defineApi('ApiVersions', NO_PERMISSION, apiVersionsHandler(context), {
    unsupported: unsupportedApiVersionsHandler(context),
  }),
  defineApi('Fetch', BETWEEN_NODES, context.fetches.handler),
  ...context.quorumApis,
  defineApi('BrokerRegistration', BETWEEN_NODES, registrationHandler(context)),
  defineApi('BrokerHeartbeat', BETWEEN_NODES, heartbeatHandler(context)),
  defineApi('ControllerRegistration', BETWEEN_NODES, controllerRegistrationHandler(context)),
  defineApi('AlterPartition', BETWEEN_NODES, onNewestConnection(alterPartitionHandler(context))),
  defineApi('AllocateProducerIds', BETWEEN_NODES, producerIdsHandler(context)),
  defineApi('AssignReplicasToDirs', BETWEEN_NODES, assignReplicasToDirsHandler(context)),
  ...administrativeApis(context),
  updateFeaturesApi(context.controller),
  unregisterBrokerApi(context.controller),
  defineApi('DescribeConfigs', onEach('DescribeConfigs', 'resource'), describeConfigsHandler(context)),
  defineApi('AlterConfigs', onEach('AlterConfigs', 'resource'), alterConfigsHandler(context)),
  defineApi(
    'IncrementalAlterConfigs',
    onEach('AlterConfigs', 'resource'),
    incrementalAlterConfigsHandler(context),
  ),
  ...SECURITY_APIS.flatMap((group) => group.onController(context)),
  defineApi('Envelope', BETWEEN_NODES, envelopeHandler(context.apis, context.active.isRefusal)),
];

const registrationHandler =
  ({ membership }: ControllerContext): ApiHandler<'BrokerRegistration'> =>
  ({ body }, respond) =>
    membership.register(body, (registered) => respond.answer(registered));

const heartbeatHandler =
  ({ membership }: ControllerContext): ApiHandler<'BrokerHeartbeat'> =>
  ({ body }, respond) =>
    membership.heartbeat(body, (answer) => respond.answer(answer));

const controllerRegistrationHandler =
  ({ controller }: ControllerContext): ApiHandler<'ControllerRegistration'> =>
  ({ body }, respond) =>
    controller.submit(
      ({ image }) => decideControllerRegistration(body, image),
      (answer) => respond.answer(answer),
    );

const alterPartitionHandler =
  ({ controller }: ControllerContext): ApiHandler<'AlterPartition'> =>
  ({ body }, respond) =>
    controller.submit(
      (view) => decideAlterPartition(body, view),
      (answer) => respond.answer(answer),
    );

const assignReplicasToDirsHandler =
  ({ controller }: ControllerContext): ApiHandler<'AssignReplicasToDirs'> =>
  ({ body }, respond) =>
    controller.submit(
      (view) => decideAssignReplicasToDirs(body, view),
      (answer) => respond.answer(answer),
    );

const producerIdsHandler =
  ({ controller }: ControllerContext): ApiHandler<'AllocateProducerIds'> =>
  ({ body }, respond) =>
    controller.submit(
      (view) => {
        const errorCode = view.checkBrokerEpoch(body.brokerId, body.brokerEpoch);
        if (errorCode !== errorCodes.NONE)
          return { result: { errorCode, producerIdStart: -1, producerIdLen: -1 }, records: [] };
        const { block, records } = decideProducerIds(view.image, body.brokerId);
        const result = { errorCode, producerIdStart: block.firstId, producerIdLen: block.length };
        return { result, records };
      },
      (answer) => respond.answer(answer),
    );

/** A broker has validated its own settings, so the controller does not validate them again. */
const alterConfigsHandler =
  ({ controller }: ControllerContext): ApiHandler<'AlterConfigs'> =>
  (request, respond) => {
    const { body } = request;
    const resources = settingsIn(body);
    alterPermitted(controller, accessOf(request), { resources, validateOnly: body.validateOnly }, (altered) =>
      respond.answer({ responses: altered.map((result, at) => ({ ...result, ...named(resources[at]) })) }),
    );
  };

const incrementalAlterConfigsHandler =
  ({ controller }: ControllerContext): ApiHandler<'IncrementalAlterConfigs'> =>
  (request, respond) => {
    const { body } = request;
    const resources = changesIn(body);
    alterPermitted(controller, accessOf(request), { resources, validateOnly: body.validateOnly }, (altered) =>
      respond.answer({ responses: altered.map((result, at) => ({ ...result, ...named(resources[at]) })) }),
    );
  };

const named = (resource: { readonly type: number; readonly name: string } | undefined) => ({
  resourceType: resource?.type ?? 0,
  resourceName: resource?.name ?? '',
});
