import { defineCase } from '../../case.ts';
import type { Account } from '../../driver/subject/operations.ts';
import { createToken, principalOf, tokenApis } from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/describe-tokens',
  why: 'The description of a token includes its secret.',
  checks: ['AUN-037'],
  needs: ['sasl', 'acls'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    const { client, security, expect } = context;
    const [ann, renewer, other] = [await security.user(), await security.user(), await security.user()];
    const token = await createToken(context, ann, { renewers: [principalOf(renewer)] });
    /** Describes the tokens as this user. Returns for each entry of Ann's token whether its HMAC is right. */
    const shownTo = async (account: Account): Promise<boolean[]> => {
      const { tokens } = await security.as(account).call('DescribeDelegationToken', 1, { owners: null });
      return tokens
        .filter(({ tokenId }) => tokenId === token.tokenId)
        .map(({ hmac }) => Buffer.from(hmac).equals(token.hmac as Uint8Array));
    };

    await context.eachRequiredExample(Object.entries({ owner: ann, renewer }), async ([who, account]) => {
      const shown = await client.eventually(
        () => shownTo(account),
        ({ length }) => length > 0,
      );
      expect('AUN-037', shown, `entries with the secret for the ${who}`).equals([true]);
    });
    expect('AUN-037', await shownTo(other), 'entries for another user').equals([]);
  },
});
