import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  createToken,
  expireToken,
  lifetimeMs,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
  tokenLogin,
} from '../../testkit/security/delegation-tokens.ts';
import { authenticationFailed, onAllBrokers, waitForLogin } from '../../testkit/security/logins.ts';
import { offeredScram } from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/revoke-token',
  why: 'A token that was revoked must stop working on every broker.',
  checks: ['AUN-036'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    const { client, security, expect } = context;
    const name = await offeredScram(context);
    const ann = await security.user();
    const token = await createToken(context, ann);
    await waitForLogin(context, 'AUN-034', tokenLogin(name, token));

    expect(
      'AUN-036',
      (await retryWhileTokenUnknown(context, () => expireToken(security.as(ann), token, -1n))).errorCode,
      'errorCode',
    )
      .isError('NONE')
      .orStop();
    expect(
      'AUN-036',
      await onAllBrokers(context, tokenLogin(name, token), authenticationFailed),
      'logins with the revoked token',
    ).equals([authenticationFailed]);
    const renewal = await client.eventually(
      () => renewToken(security.as(ann), token, lifetimeMs),
      ({ errorCode }) => errorCode !== NONE,
    );
    expect('AUN-036', renewal.errorCode, 'errorCode').isError('DELEGATION_TOKEN_NOT_FOUND');
  },
});
