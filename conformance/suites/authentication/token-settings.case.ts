import { DELEGATION_TOKEN_NOT_FOUND } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import { plain } from '../../driver/sasl/plain.ts';
import type { Token } from '../../testkit/security/delegation-tokens.ts';
import {
  askForToken,
  describeTokens,
  expireToken,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';

import {
  loginLimits,
  loginSettings,
  passwords,
  requireSaslListener,
  settingsApis,
} from './login-settings.ts';

const { tokenLifetimeMs, tokenExpiryMs } = loginLimits;
/** A margin for the time that the case takes, and the difference between clocks. */
const marginMs = 120_000n;

export default defineCase({
  id: 'authentication/token-settings',
  why: 'A client gets no longer lifetime than the operator allows, whatever it requests.',
  checks: ['AUN-061'],
  needs: ['sasl', 'config'],
  apis: { ...settingsApis, ...tokenApis },
  config: loginSettings,
  since: '3.9',

  async run(context) {
    // Create and renew four delegation tokens, with periods that ask for the default, exceed the maximum
    // lifetime, or stay just below it. The settings of the broker limit each of them.
    const { client, security, expect, untestable } = context;
    await requireSaslListener(context);
    const connection = await security.connect();
    if ((await logIn(connection, plain('ann', passwords.ann))).kind !== 'accepted')
      untestable('the subject refuses the login (AUN-058)');

    const tokens: Token[] = [];
    await context.eachRequiredExample(
      [-1n, 0n, tokenLifetimeMs + 1n, tokenLifetimeMs - 1n],
      async (askedMs) => {
        const token = await connection.call('CreateDelegationToken', 1, {
          renewers: [],
          maxLifetimeMs: askedMs,
        });
        expect('AUN-061', token.errorCode, `error code of the creation for ${askedMs}`)
          .isError('NONE')
          .orStop();
        const since = (ms: unknown): bigint => (ms as bigint) - token.issueTimestampMs;
        expect(
          'AUN-061',
          [since(token.maxTimestampMs), since(token.expiryTimestampMs)],
          `lifetime and time to the expiry for ${askedMs}`,
        )
          .equals([askedMs === tokenLifetimeMs - 1n ? askedMs : tokenLifetimeMs, tokenExpiryMs])
          .orStop();
        const renewal = await retryWhileTokenUnknown(context, () => renewToken(connection, token, askedMs));
        expect(
          'AUN-061',
          since(renewal.expiryTimestampMs),
          `time to the expiry after a renewal for ${askedMs}`,
        ).holds(
          (ms: bigint) => ms > tokenExpiryMs - marginMs && ms < tokenExpiryMs + marginMs,
          `about ${tokenExpiryMs}`,
        );
        tokens.push(token);
      },
    );

    // Let the first token expire. It must become unknown, and the other three must stay.
    const listed = (wanted: boolean[]): Promise<boolean[]> =>
      client.eventually(
        async () => (await describeTokens(connection, tokens)).map((entry) => entry !== undefined),
        (found) => found.join() === wanted.join(),
      );
    const [ended] = tokens as [Token];
    const others = [false, true, true, true];
    await listed([true, true, true, true]);
    await expireToken(connection, ended, 1n);
    expect('AUN-061', await listed(others), 'tokens listed after the first has expired')
      .equals(others)
      .orStop();
    const renewal = await client.eventually(
      () => renewToken(connection, ended, -1n),
      ({ errorCode }) => errorCode === DELEGATION_TOKEN_NOT_FOUND,
    );
    expect('AUN-061', renewal.errorCode, 'error code of its renewal').isError('DELEGATION_TOKEN_NOT_FOUND');

    tokens.push(await askForToken(connection));
    expect('AUN-061', await listed([...others, true]), 'tokens listed after another creation').equals([
      ...others,
      true,
    ]);
  },
});
