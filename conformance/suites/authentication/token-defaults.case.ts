import { defineCase } from '../../case.ts';
import {
  askForToken,
  createToken,
  expireToken,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/token-defaults',
  why: 'Taken as a time, −1 gives a token that has already expired.',
  checks: ['AUN-054'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    // Create and renew delegation tokens with the period −1, which asks for the default. Each expiry must be
    // later than the issue time.
    const { client, security, expect } = context;
    const owner = await security.user();
    const owning = security.as(owner);
    const lasting = await askForToken(owning, { maxLifetimeMs: -1n });
    expect('AUN-054', lasting.errorCode, 'error code of the creation').isError('NONE').orStop();
    // Revoke the token, which would otherwise stay usable after the run.
    await retryWhileTokenUnknown(context, () => expireToken(owning, lasting, -1n));
    expect('AUN-054', lasting.expiryTimestampMs, 'expiry of the new token', 'other').atLeast(
      (lasting.issueTimestampMs as bigint) + 1n,
    );

    const token = await createToken(context, owner);
    const issuedMs = token.issueTimestampMs as bigint;

    for (const which of ['first', 'second']) {
      const renewal = await retryWhileTokenUnknown(context, () => renewToken(owning, token, -1n));
      expect('AUN-054', renewal.errorCode, `error code of the ${which} renewal`).isError('NONE');
      expect('AUN-054', renewal.expiryTimestampMs, `expiry after the ${which} renewal`, 'other').atLeast(
        issuedMs + 1n,
      );
      await client.sleep(100);
    }
  },
});
