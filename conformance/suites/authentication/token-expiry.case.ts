import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import {
  createToken,
  describeTokens,
  expireToken,
  principalOf,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authentication/token-expiry',
  why: 'The expiry in a response is valid only if the cluster has stored it, for this token alone.',
  checks: ['AUN-053'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    // Call ExpireDelegationToken with half the lifetime, with twice the lifetime, and with 0. The expiry of
    // the token moves each time, at most to its maximum. That of a second token stays.
    const { client, security, expect } = context;
    const [ann, renewer] = [await security.user(), await security.user()];
    const [owning, renewing] = [security.as(ann), security.as(renewer)];
    const other = await createToken(context, ann);
    const token = await createToken(context, ann, { renewers: [principalOf(renewer)] });
    const [issuedMs, maxMs] = [token.issueTimestampMs as bigint, token.maxTimestampMs as bigint];
    // A broker may give less than was asked for.
    const lifetimeMs = maxMs - issuedMs;
    const expectStored = async ({ errorCode, expiryTimestampMs }: Tree, what: string): Promise<void> => {
      expect('AUN-053.1', errorCode, `error code for ${what}`).isError('NONE').orStop();
      const wanted = [expiryTimestampMs, other.expiryTimestampMs];
      const described = await client.eventually(
        async () => (await describeTokens(owning, [token, other])).map((entry) => entry?.expiryTimestamp),
        (times) => times.join() === wanted.join(),
      );
      expect('AUN-053.2', described, `expiries of both tokens after ${what}`, 'other')
        .equals(wanted)
        .orStop();
    };

    const shortened = await retryWhileTokenUnknown(context, () =>
      expireToken(renewing, token, lifetimeMs / 2n),
    );
    await expectStored(shortened, 'half the lifetime');
    // The clock of another broker may be a little behind.
    expect('AUN-053.1', shortened.expiryTimestampMs, 'expiryTimestampMs', 'time').holds(
      (ms: bigint) => ms > issuedMs + lifetimeMs / 4n && ms < maxMs,
      'about half way to the maximum time',
    );

    const extended = await retryWhileTokenUnknown(context, () => expireToken(owning, token, 2n * lifetimeMs));
    await expectStored(extended, 'twice the lifetime');
    expect('AUN-053.1', extended.expiryTimestampMs, 'expiryTimestampMs', 'time').equals(maxMs);

    const ended = await expireToken(owning, token, 0n);
    expect('AUN-053.1', ended.errorCode, 'error code for the period 0').isError('NONE').orStop();
    expect('AUN-053.1', ended.expiryTimestampMs, 'expiryTimestampMs', 'time').atMost(
      issuedMs + lifetimeMs / 2n,
    );
    // A node that does not know the new expiry yet would replace it.
    await client.waitFor(
      promised('AUN-053', 'the new expiry in DescribeDelegationToken'),
      () => describeTokens(owning, [token]),
      ([entry]) => entry?.expiryTimestamp !== maxMs,
    );
    await client.sleep(1_000);
    expect(
      'AUN-053.3',
      (await expireToken(owning, token, lifetimeMs)).errorCode,
      'error code after the expiry',
      'error',
    ).notEquals(NONE);
  },
});
