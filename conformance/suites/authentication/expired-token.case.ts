import { defineCase } from '../../case.ts';
import {
  createToken,
  lifetimeMs,
  renewToken,
  tokenApis,
  tokenLogin,
} from '../../testkit/security/delegation-tokens.ts';
import { tryLogin, waitForLogin } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/expired-token',
  why: 'The expiry must take effect at once, not only when the token is removed.',
  checks: ['AUN-038'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    // Create a delegation token that lives for 1 ms. A second later it can neither log in nor be renewed.
    const { client, security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user();
    const token = await createToken(context, ann, { maxLifetimeMs: 1n });
    // The control: a later token works, so the brokers accept tokens and know the first one.
    await waitForLogin(context, 'AUN-034', tokenLogin(name, await createToken(context, ann)));
    await client.sleep(1_000);

    expect('AUN-038', (await tryLogin(context, tokenLogin(name, token))).isServed, 'isServed').equals(false);
    expect(
      'AUN-038',
      (await renewToken(security.as(ann), token, lifetimeMs)).errorCode,
      'errorCode',
    ).isOneOfErrors(['DELEGATION_TOKEN_EXPIRED', 'DELEGATION_TOKEN_NOT_FOUND']);
  },
});
