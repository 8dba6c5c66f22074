import { defineCase } from '../../case.ts';
import type { Component } from '../../testkit/security/quotas.ts';
import {
  clientEntity,
  describeQuotas,
  type Entity,
  entitiesIn,
  entityText,
  matchAnyName,
  matchDefault,
  matchName,
  quotaApis,
  quotaEntry,
  quotaFilter,
  setQuotas,
  untilQuotaDescribed,
} from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/filters',
  why: 'A tool must be able to request exactly the entities that it manages.',
  checks: ['QTA-028', 'QTA-029'],
  apis: quotaApis,

  async run(context) {
    // Set quotas for a user, for that user with a client id and with the default one, and for the client id
    // alone. Each filter of DescribeClientQuotas must return exactly the entities in its row.
    const { client, expect, topicName } = context;
    const [user, clientId] = [topicName('user'), topicName('client')];
    const alone = { user };
    const named = { user, ...clientEntity(clientId) };
    const withDefault = { user, ...clientEntity(null) };
    const values = { producer_byte_rate: 1_000_000 };
    const over = await client.connect();
    const all: Entity[] = [alone, named, withDefault, clientEntity(clientId)];
    await setQuotas(
      context,
      all.map((entity) => quotaEntry(entity, values)),
    );
    // The wait itself uses the filters under test. If it times out, the checks below report what is wrong.
    for (const entity of all) await untilQuotaDescribed(client, entity, values, over);

    const found = async (strict: boolean, ...components: Component[]): Promise<string[]> =>
      entitiesIn(await describeQuotas(client, components, { strict, over }));
    const ofUser = quotaFilter('user', matchName, user);
    const ofClientId = quotaFilter('client-id', matchName, clientId);
    const foundForAnyName = async (): Promise<string[]> =>
      (await found(false, ofUser, quotaFilter('client-id', matchAnyName))).filter(
        (text) => text !== entityText(withDefault),
      );

    const filters = [
      ['QTA-028', 'both names', () => found(true, ofUser, ofClientId), [named]],
      [
        'QTA-028',
        'the default client id',
        () => found(true, ofUser, quotaFilter('client-id', matchDefault)),
        [withDefault],
      ],
      ['QTA-028', 'any client id', foundForAnyName, [named]],
      ['QTA-029.2', 'the user, strict', () => found(true, ofUser), [alone]],
      ['QTA-029.1', 'the user', () => found(false, ofUser), [alone, named, withDefault]],
      ['QTA-029.2', 'the client id, strict', () => found(true, ofClientId), [clientEntity(clientId)]],
      ['QTA-029.1', 'the client id', () => found(false, ofClientId), [clientEntity(clientId), named]],
    ] as const;
    await context.eachExample(filters, async ([id, what, find, entities]) => {
      expect(id, await find(), `entities for ${what}`).equals(entities.map(entityText).sort());
    });
  },
});
