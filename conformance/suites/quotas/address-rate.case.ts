import { defineCase } from '../../case.ts';
import type { Reply } from '../../driver/client/client.ts';
import { promised } from '../../driver/waits.ts';
import { alterQuotas, quotaApis, quotaEntry, setQuotas } from '../../testkit/security/quotas.ts';

export default defineCase({
  id: 'quotas/address-rate',
  why: 'A client that connects in a loop must not overload the broker.',
  checks: ['QTA-021'],
  since: '3.5',
  apis: quotaApis,
  // All cases connect from one address.
  destructive: true,

  async run(context) {
    // Limit every address to one new connection a second, and connect in a loop until the broker closes one.
    // An older connection keeps working, and new ones work again when the quota is removed.
    const { client, expect } = context;
    const open = await client.connect();
    await open.call('ApiVersions', 0, {});
    await setQuotas(context, [quotaEntry({ ip: null }, { connection_creation_rate: 1 })]);

    const connectAndAsk = async (): Promise<Reply> => {
      const connection = await client.connect();
      const reply = await connection.tryRequest('ApiVersions', 0, {});
      await connection.close();
      return reply;
    };
    const last = await client.eventually(connectAndAsk, ({ kind }) => kind !== 'answer');
    expect('QTA-021', last, 'a connection above the rate').isClosed();
    expect(
      'QTA-021',
      await open.tryRequest('ApiVersions', 0, {}),
      'a connection that was open before',
    ).isAnswer();

    await alterQuotas(client, [quotaEntry({ ip: null }, { connection_creation_rate: null })], { over: open });
    await client.waitFor(
      promised('QTA-034', 'a new connection to be served after the quota was removed'),
      connectAndAsk,
      ({ kind }) => kind === 'answer',
    );
  },
});
