import { defineCase } from '../../case.ts';
import type { Component } from '../../testkit/security/quotas.ts';
import {
  byAnyName,
  byDefault,
  byName,
  component,
  describeQuotas,
  type Entity,
  entitiesIn,
  entityText,
  ofClient,
  quotaApis,
  set,
  setQuotas,
  untilDescribed,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/filters',
  why: 'A tool must be able to request exactly the entities that it manages.',
  checks: ['QTA-028', 'QTA-029'],
  apis: quotaApis,

  async run(context) {
    const { client, expect, topicName } = context;
    const [user, clientId] = [topicName('user'), topicName('client')];
    const alone = { user };
    const named = { user, ...ofClient(clientId) };
    const withDefault = { user, ...ofClient(null) };
    const values = { producer_byte_rate: 1_000_000 };
    const over = await client.connect();
    const all: Entity[] = [alone, named, withDefault, ofClient(clientId)];
    await setQuotas(
      context,
      all.map((entity) => set(entity, values)),
    );
    // This wait uses the filters under test, so the checks below judge its timeout.
    for (const entity of all) await untilDescribed(client, entity, values, over);

    const found = async (strict: boolean, ...components: Component[]): Promise<string[]> =>
      entitiesIn(await describeQuotas(client, components, { strict, over }));
    const texts = (...entities: Entity[]): string[] => entities.map(entityText).sort();
    const ofUser = component('user', byName, user);
    const ofClientId = component('client-id', byName, clientId);

    expect('QTA-028', await found(true, ofUser, ofClientId), 'entities for both names').equals(texts(named));
    expect(
      'QTA-028',
      await found(true, ofUser, component('client-id', byDefault)),
      'entities for the default client id',
    ).equals(texts(withDefault));
    const anyName = await found(false, ofUser, component('client-id', byAnyName));
    expect(
      'QTA-028',
      anyName.filter((text) => text !== entityText(withDefault)),
      'entities for any client id',
    ).equals(texts(named));

    expect('QTA-029.2', await found(true, ofUser), 'entities for the user, strict').equals(texts(alone));
    expect('QTA-029.1', await found(false, ofUser), 'entities for the user').equals(
      texts(alone, named, withDefault),
    );
    expect('QTA-029.2', await found(true, ofClientId), 'entities for the client id, strict').equals(
      texts(ofClient(clientId)),
    );
    expect('QTA-029.1', await found(false, ofClientId), 'entities for the client id').equals(
      texts(ofClient(clientId), named),
    );
  },
});
