import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import {
  askForToken,
  createToken,
  expireToken,
  lifetimeMs,
  principalOn,
  renewToken,
  tokenApis,
  tokenLogin,
} from '../../testkit/security/delegation-tokens.ts';
import { onAllBrokers, tryLogin } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/token-login',
  why: 'A worker with a token acts as the owner, but cannot get further tokens.',
  checks: ['AUN-034', 'AUN-032'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    const { security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user();
    const token = await createToken(context, ann);
    expect(
      'AUN-034.1',
      await onAllBrokers(context, tokenLogin(name, token), 'accepted'),
      'logins with the token',
    )
      .equals(['accepted'])
      .orStop();
    expect(
      'AUN-034.3',
      (await tryLogin(context, tokenLogin(name, { ...token, hmac: new Uint8Array(64) }))).isServed,
      'isServed',
    ).equals(false);

    const worker = await security.connect();
    await logIn(worker, tokenLogin(name, token));
    const responses = {
      CreateDelegationToken: await askForToken(worker),
      RenewDelegationToken: await renewToken(worker, token, lifetimeMs),
      DescribeDelegationToken: await worker.call('DescribeDelegationToken', 1, { owners: null }),
      ExpireDelegationToken: await expireToken(worker, token, lifetimeMs),
    };
    for (const [api, { errorCode }] of Object.entries(responses))
      expect('AUN-032', errorCode, `error code of ${api}`).isError('DELEGATION_TOKEN_REQUEST_NOT_ALLOWED');
    expect('AUN-034.2', await principalOn(worker), 'principal').equals(ann.principal);
  },
});
