/**
 * ConsumerGroupHeartbeat: a member joins a consumer group, is still there, or leaves.
 *
 * Errors  UNSUPPORTED_VERSION while the cluster has no `group.version`; those of `check-heartbeat.ts` and of
 *         the group.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala#handleConsumerGroupHeartbeat;
 *         KIP-848
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import { accessOf } from '../../security/authorization/access.ts';
import { checkHeartbeat } from '../consumer-groups/check-heartbeat.ts';
import { isConsumerProtocolEnabled, offeredAssignors } from '../consumer-groups/settings.ts';
import type { CoordinatorContext } from './coordinator-context.ts';

export const consumerGroupHeartbeatHandler =
  ({ groups, config, image, expressions }: CoordinatorContext): ApiHandler<'ConsumerGroupHeartbeat'> =>
  (request, respond, now) => {
    const { apiVersion, body, clientId, clientAddress = '' } = request;
    if (!isConsumerProtocolEnabled(config(), image())) {
      respond.answer({ errorCode: errorCodes.UNSUPPORTED_VERSION });
      return;
    }
    const error = checkHeartbeat(
      body,
      apiVersion,
      offeredAssignors(config()),
      expressions,
      image().topics.keys(),
    );
    if (error !== undefined) {
      respond.answer(error);
      return;
    }
    const memberId = body.memberId === '' ? groups.newMemberId() : body.memberId; // CGP-033
    const command = {
      ...body,
      memberId,
      clientId,
      clientHost: `/${clientAddress}`,
      access: accessOf(request),
    };
    groups.consumerHeartbeat(command, now, (answer) => respond.answer(answer));
  };
