/**
 * The APIs of the controller's listener. Brokers and administrators use them; clients ask brokers.
 *
 * Shape   one handler for each API, and the registry of them all.
 * Errors  those of the decisions.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/ControllerApis.scala#handle; the versions are those that the controller of
 *         the release advertises
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { decideAlterPartition } from '../../cluster/controller/alter-partition.ts';
import type { Controller } from '../../cluster/controller/controller.ts';
import { decideProducerIds } from '../../cluster/controller/producer-ids.ts';
import type { Membership } from '../../cluster/membership/membership.ts';
import { decideControllerRegistration } from '../../cluster/membership/register-controller.ts';
import type { MetadataFetches } from '../../cluster/quorum/metadata-fetches.ts';
import { ApiRegistry } from '../../network/requests/api-registry.ts';
import { type ApiDefinition, type ApiHandler, defineApi } from '../../network/requests/define-api.ts';
import { administrativeApis } from '../apis/administrative-apis.ts';
import { settingsIn } from '../apis/alter-configs.ts';
import { apiVersionsHandler, unsupportedApiVersionsHandler } from '../apis/api-versions.ts';
import type { BrokerContext } from '../apis/broker-context.ts';
import { describeConfigsHandler } from '../apis/describe-configs.ts';
import { changesIn } from '../apis/incremental-alter-configs.ts';
import { withVersions } from '../apis/registry.ts';
import { unregisterBrokerApi } from '../apis/unregister-broker.ts';
import { updateFeaturesApi } from '../apis/update-features.ts';
import type { ActiveOnly } from './active-only.ts';
import { envelopeHandler } from './envelope-handler.ts';

export interface ControllerContext extends Omit<BrokerContext, 'apis'> {
  readonly controller: Controller;
  readonly membership: Membership;
  readonly active: ActiveOnly;
  readonly fetches: MetadataFetches;
  /** Those of the quorum but Fetch. */
  readonly quorumApis: readonly ApiDefinition[];
}

export function controllerRegistry(node: ControllerContext): ApiRegistry {
  const context = { ...node, apis: () => registry };
  const release = node.config().layers.release ?? '4.3.1';
  const registry: ApiRegistry = new ApiRegistry(
    withVersions(controllerApis(context).map(node.active.guard), `${release}-kraft-controller`),
  );
  return registry;
}

const controllerApis = (context: ControllerContext & BrokerContext): readonly ApiDefinition[] => [
  defineApi('ApiVersions', apiVersionsHandler(context), {
    unsupported: unsupportedApiVersionsHandler(context),
  }),
  defineApi('Fetch', context.fetches.handler),
  ...context.quorumApis,
  defineApi('BrokerRegistration', registrationHandler(context)),
  defineApi('BrokerHeartbeat', heartbeatHandler(context)),
  defineApi('ControllerRegistration', controllerRegistrationHandler(context)),
  defineApi('AlterPartition', alterPartitionHandler(context)),
  defineApi('AllocateProducerIds', producerIdsHandler(context)),
  ...administrativeApis(context),
  updateFeaturesApi(context.controller),
  unregisterBrokerApi(context.controller),
  defineApi('DescribeConfigs', describeConfigsHandler(context)),
  defineApi('AlterConfigs', alterConfigsHandler(context)),
  defineApi('IncrementalAlterConfigs', incrementalAlterConfigsHandler(context)),
  defineApi('Envelope', envelopeHandler(context.apis, context.active.isRefusal)),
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

const producerIdsHandler =
  ({ controller }: ControllerContext): ApiHandler<'AllocateProducerIds'> =>
  ({ body }, respond) =>
    controller.submit(
      (view) => {
        const errorCode = view.brokerEpochFault(body.brokerId, body.brokerEpoch);
        if (errorCode !== errorCodes.NONE)
          return { result: { errorCode, producerIdStart: -1, producerIdLen: -1 }, records: [] };
        const { block, records } = decideProducerIds(view.image, body.brokerId);
        const result = { errorCode, producerIdStart: block.firstId, producerIdLen: block.length };
        return { result, records };
      },
      (answer) => respond.answer(answer),
    );

/** A broker has checked its own settings; the controller takes them as they are. */
const alterConfigsHandler =
  ({ controller }: ControllerContext): ApiHandler<'AlterConfigs'> =>
  ({ body }, respond) => {
    const resources = settingsIn(body);
    controller.alterConfigs({ resources, validateOnly: body.validateOnly }, (altered) =>
      respond.answer({ responses: altered.map((result, at) => ({ ...result, ...named(resources[at]) })) }),
    );
  };

const incrementalAlterConfigsHandler =
  ({ controller }: ControllerContext): ApiHandler<'IncrementalAlterConfigs'> =>
  ({ body }, respond) => {
    const resources = changesIn(body);
    controller.alterConfigs({ resources, validateOnly: body.validateOnly }, (altered) =>
      respond.answer({ responses: altered.map((result, at) => ({ ...result, ...named(resources[at]) })) }),
    );
  };

const named = (resource: { readonly type: number; readonly name: string } | undefined) => ({
  resourceType: resource?.type ?? 0,
  resourceName: resource?.name ?? '',
});
