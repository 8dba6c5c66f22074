import { defineCase } from '../../case.ts';
import {
  createToken,
  expireToken,
  lifetimeMs,
  principalOf,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/renew-token',
  why: 'Only named users extend a token, and not beyond its maximum time.',
  checks: ['AUN-035', 'AUN-041'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    // The owner renews a delegation token for half its lifetime. A renewer asks for twice the lifetime, and
    // gets the maximum. A third user can neither renew nor expire the token.
    const { security, expect } = context;
    const [ann, renewer, other] = [await security.user(), await security.user(), await security.user()];
    const token = await createToken(context, ann, { renewers: [principalOf(renewer)] });
    const [issuedMs, maxMs] = [token.issueTimestampMs as bigint, token.maxTimestampMs as bigint];

    const shortened = await retryWhileTokenUnknown(context, () =>
      renewToken(security.as(ann), token, lifetimeMs / 2n),
    );
    expect('AUN-041.1', shortened.errorCode, 'errorCode').isError('NONE').orStop();
    // The clock of another broker may be a little behind.
    expect('AUN-035', shortened.expiryTimestampMs, 'expiryTimestampMs', 'time').holds(
      (ms: bigint) => ms > issuedMs + lifetimeMs / 4n && ms < maxMs,
      'about half way to the maximum time',
    );

    const extended = await retryWhileTokenUnknown(context, () =>
      renewToken(security.as(renewer), token, 2n * lifetimeMs),
    );
    expect('AUN-041.1', extended.errorCode, 'errorCode').isError('NONE').orStop();
    expect('AUN-035', extended.expiryTimestampMs, 'expiryTimestampMs', 'time').equals(maxMs);

    expect(
      'AUN-041',
      (await retryWhileTokenUnknown(context, () => renewToken(security.as(other), token, lifetimeMs)))
        .errorCode,
      'errorCode',
    ).isError('DELEGATION_TOKEN_OWNER_MISMATCH');
    expect('AUN-041', (await expireToken(security.as(other), token, -1n)).errorCode, 'errorCode').isError(
      'DELEGATION_TOKEN_OWNER_MISMATCH',
    );
  },
});
