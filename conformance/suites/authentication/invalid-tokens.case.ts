import { defineCase } from '../../case.ts';
import {
  askForToken,
  createToken,
  expireToken,
  lifetimeMs,
  principalOf,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/invalid-tokens',
  why: 'A secret that is nearly right must not match a token.',
  checks: ['AUN-057'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    const { client, security, expect } = context;
    const ann = await security.user();
    const owning = security.as(ann);
    const token = await createToken(context, ann);
    const renewers = [principalOf(ann), { principalType: 'Group', principalName: 'ktck' }];
    expect(
      'AUN-057',
      (await askForToken(owning, { renewers })).errorCode,
      'error code for a group as renewer',
    ).isError('INVALID_PRINCIPAL_TYPE');

    await retryWhileTokenUnknown(context, () => renewToken(owning, token, lifetimeMs));
    const secret = token.hmac as Uint8Array;
    const secrets = {
      'no bytes': new Uint8Array(0),
      'half of a secret': secret.slice(0, secret.length / 2),
      'the inverted secret': secret.map((byte) => ~byte),
    };
    for (const [what, hmac] of Object.entries(secrets))
      await context.eachExample(
        Object.entries({ renew: renewToken, expire: expireToken }),
        async ([api, change]) => {
          expect(
            'AUN-057',
            (await change(owning, { hmac }, lifetimeMs)).errorCode,
            `error code of ${api} with ${what}`,
          ).isError('DELEGATION_TOKEN_NOT_FOUND');
        },
      );
    await client.expectAlive();
  },
});
