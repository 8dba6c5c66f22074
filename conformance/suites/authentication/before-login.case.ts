import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { mechanismNames } from '../../driver/sasl/mechanism.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { validBody } from '../../testkit/cluster/raw-requests.ts';
import { afterHandshake, isServed, saslApis } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/before-login',
  why: 'A client that skips the login, or stops half way, must get nothing.',
  checks: ['AUN-001', 'AUN-043'],
  needs: ['sasl'],
  apis: saslApis,

  async run(context) {
    const { client, security, expect } = context;
    const fresh = await security.connect();
    expect('AUN-001.2', (await fresh.call('ApiVersions', 0, {})).errorCode, 'errorCode').isError('NONE');
    expect('AUN-001.1', await isServed(fresh), 'Metadata is served after ApiVersions').equals(false);
    expect(
      'AUN-001.1',
      await isServed(await security.connect()),
      'Metadata is served as the first request',
    ).equals(false);

    await context.eachExample(
      ['FindCoordinator', 'InitProducerId', 'ListGroups'].filter((one) => client.versions(one)),
      async (api) => {
        const version = client.version(api);
        const reply = await (await security.connect()).tryRequest(api, version, validBody(api, version));
        const isCarriedOut = reply.kind === 'answer' && firstErrorIn(reply.body) === NONE;
        expect('AUN-001.1', isCarriedOut, `${api} is served as the first request`).equals(false);
      },
    );

    const asking = await security.connect();
    await asking.call('ApiVersions', 0, {});
    expect(
      'AUN-043',
      await asking.tryRequest('ApiVersions', 0, {}),
      'reply to a second ApiVersions',
    ).isClosed();

    const { mechanisms } = await (await security.connect()).call('SaslHandshake', 1, {
      mechanism: 'KTCK-UNKNOWN',
    });
    await context.eachExample(
      mechanismNames.filter((name) => (mechanisms as string[]).includes(name)),
      async (mechanism) => {
        const connection = await afterHandshake(context, mechanism);
        expect(
          'AUN-001.1',
          await isServed(connection),
          `Metadata is served after the handshake for ${mechanism}`,
        ).equals(false);
      },
    );
    await client.expectAlive();
  },
});
