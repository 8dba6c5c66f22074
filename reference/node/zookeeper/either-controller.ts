/**
 * During a migration a broker sends requests to its current controller: a broker in ZooKeeper mode, or a
 * KRaft controller.
 *
 * Shape   each function selects the controller per request.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/NodeToControllerChannelManager.scala#MetadataCacheControllerNodeProvider,
 *         KafkaApis.scala#maybeForwardToController
 */
import type { BrokerToController } from '../../cluster/metadata/admin.ts';
import type { Now } from '../../core/base/actor.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import type { Handler, Request } from '../../network/requests/handler.ts';
import { forwardedApis } from '../apis/forwarded-apis.ts';
import type { RemoteController } from '../apis/remote-controller.ts';
import type { ControlledShutdown } from './controlled-shutdown.ts';
import type { KRaftLink } from './kraft-link.ts';

export interface KRaftSide {
  readonly link: KRaftLink;
  readonly remote: RemoteController;
  /** Whether the current controller of this broker is a KRaft controller. */
  readonly isInCharge: () => boolean;
}

/** @requirement MIG-014 */
export function eitherApis(
  own: readonly ApiDefinition[],
  { remote, isInCharge }: KRaftSide,
): readonly ApiDefinition[] {
  const forwarded = new Map(forwardedApis(remote).map(({ name, handler }) => [name, handler]));
  return own.map((api) => {
    const toKRaft = forwarded.get(api.name);
    if (toKRaft === undefined) return api;
    const handler: Handler = (request: Request<never>, respond, now) =>
      (isInCharge() ? toKRaft : api.handler)(request, respond, now);
    return { ...api, handler };
  });
}

export function eitherController(
  own: BrokerToController,
  { remote, isInCharge }: KRaftSide,
): BrokerToController {
  const chosen = (): BrokerToController => (isInCharge() ? remote : own);
  return {
    createTopics: (command, reply) => chosen().createTopics(command, reply),
    alterConfigs: (command, reply) => chosen().alterConfigs(command, reply),
    allocateProducerIds: (reply) => chosen().allocateProducerIds(reply),
  };
}

export type ShutdownRequest = Pick<ControlledShutdown, 'begin'>;

/** The broker is registered with both controllers, and both have to allow its shutdown. */
export const eitherShutdown = (own: ShutdownRequest, { link, isInCharge }: KRaftSide): ShutdownRequest => ({
  begin(now: Now, done: (then: Now) => void): void {
    const isKRaft = isInCharge();
    link.leave(now, isKRaft ? done : () => undefined);
    if (!isKRaft) own.begin(now, done);
  },
});
