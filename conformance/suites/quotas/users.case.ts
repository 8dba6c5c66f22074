import type { ProduceResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import {
  burstBytes,
  isThrottled,
  quotaBytesPerSecond,
  smallBytes,
  Traffic,
  throttleTimeOf,
  trafficApis,
} from '../../testkit/security/quota-traffic.ts';
import type { QuotaEntry } from '../../testkit/security/quotas.ts';
import {
  clientEntity,
  type Entity,
  entityText,
  quotaEntry,
  setQuotas,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/users',
  why: 'A client must not escape the quota of its user by choosing a client id.',
  checks: ['QTA-013', 'QTA-014'],
  apis: trafficApis,
  needs: ['accounts'],
  // A default would slow down other clients.
  destructive: true,

  async run(context) {
    const { client, expect, security, topicName } = context;
    const ann = await security.user();
    const bob = await security.user();
    const traffic = await Traffic.open(context);
    const [asAnn, asBob] = [traffic.as(security.as(ann)), traffic.as(security.as(bob))];
    const user = ann.principal.slice('User:'.length);
    const clientId = topicName('client');
    const limit = (entity: Entity, value: number | null): QuotaEntry =>
      quotaEntry(entity, { producer_byte_rate: value });

    // The default user quota is shared by all client ids of one user, and not between users. The accounts may
    // not write to the topic, but the bytes of a refused Produce count too.
    await setQuotas(context, [limit({ user: null }, quotaBytesPerSecond)]);
    const ofAnotherId = async (): Promise<ProduceResponse> => {
      await asAnn.overdraw(topicName('first'));
      return await asAnn.produce(topicName('second'), smallBytes);
    };
    const asSameUser = async (): Promise<void> => {
      let shared = await ofAnotherId();
      for (let tries = 1; tries < 3 && !isThrottled(shared); tries++) shared = await ofAnotherId();
      expect('QTA-014', throttleTimeOf(shared), 'throttle time of another client id of the user').atLeast(1);
    };
    const asAnotherUser = async (): Promise<void> => {
      expect(
        'QTA-014',
        throttleTimeOf(await asBob.produce(topicName('first'), smallBytes)),
        'throttle time of another user',
      ).equals(0);
    };
    await independently(context, asSameUser, asAnotherUser);

    // All eight entities that match this client, in their order of precedence; `null` is the default. Each in
    // turn gets a large quota, which must end the throttling, and is then removed.
    const entities: Entity[] = [
      ...[user, null].flatMap((name) => [
        { user: name, ...clientEntity(clientId) },
        { user: name, ...clientEntity(null) },
        { user: name },
      ]),
      clientEntity(clientId),
      clientEntity(null),
    ];
    await setQuotas(
      context,
      entities.map((entity) => limit(entity, quotaBytesPerSecond)),
    );
    for (const entity of entities) {
      const name = entityText(entity);
      expect(
        'QTA-013',
        throttleTimeOf(await asAnn.overdraw(clientId)),
        `throttle time while ${name} takes precedence`,
      )
        .atLeast(1)
        .orStop();
      await setQuotas(context, [limit(entity, 1_000_000 * quotaBytesPerSecond)]);
      const free = await asAnn.untilFree(clientId, burstBytes);
      expect('QTA-013', throttleTimeOf(free), `throttle time when only ${name} is large`).equals(0).orStop();
      await setQuotas(context, [limit(entity, null)]);
    }
    await client.expectAlive();
  },
});
