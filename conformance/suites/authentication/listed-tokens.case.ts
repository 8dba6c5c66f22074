import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Account } from '../../driver/subject/operations.ts';
import type { Token } from '../../testkit/security/delegation-tokens.ts';
import {
  createToken,
  describeTokens,
  lifetimeMs,
  principalOf,
  renewToken,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';

/** The fields of an ACL that allows a literal resource name from any host. */
const allowed = { permissionType: 3, resourcePatternType: 3, host: '*' };
const describeOnToken = { ...allowed, operation: 8, resourceType: 6 };
const describeTokensOnUser = { ...allowed, operation: 14, resourceType: 7 };

export default defineCase({
  id: 'authentication/listed-tokens',
  why: 'The list of owners and the permissions each filter the tokens.',
  checks: ['AUN-055', 'AUN-056'],
  needs: ['sasl', 'acls'],
  apis: { ...tokenApis, CreateAcls: 3 },
  since: '3.6',

  async run(context) {
    // Ann owns two delegation tokens, and Bob a third. Each list of three booleans says which of them
    // DescribeDelegationToken shows: first by a filter of owners, then by the ACLs of the caller.
    const { client, security, expect } = context;
    const [ann, bob, renewer] = [await security.user(), await security.user(), await security.user()];
    const renewers = [principalOf(renewer)];
    const tokens: Token[] = [];
    for (const owner of [ann, ann, bob]) tokens.push(await createToken(context, owner, { renewers }));
    const listed = (account: Account, owners: Account[] | null, wanted: boolean[]): Promise<boolean[]> =>
      client.eventually(
        async () => {
          const entries = await describeTokens(
            security.as(account),
            tokens,
            owners?.map(principalOf) ?? null,
          );
          return entries.map((entry) => entry !== undefined);
        },
        (found) => found.join() === wanted.join(),
      );

    const [tokenViewer, ownerViewer] = [await security.user(), await security.user()];
    const filters: readonly (readonly [string, Account[], boolean[]])[] = [
      ['both owners', [bob, ann], [true, true, true]],
      ['the first owner', [ann], [true, true, false]],
      ['the second owner and another user', [tokenViewer, bob], [false, false, true]],
      ['another user', [tokenViewer], [false, false, false]],
    ];
    await context.eachExample(filters, async ([what, owners, wanted]) => {
      expect('AUN-055', await listed(renewer, owners, wanted), `tokens listed for ${what}`).equals(wanted);
    });

    await client.request('CreateAcls', 3, {
      creations: [
        { ...describeOnToken, resourceName: tokens[0]!.tokenId!, principal: tokenViewer.principal },
        { ...describeTokensOnUser, resourceName: ann.principal, principal: ownerViewer.principal },
      ],
    });
    const permissions: readonly (readonly [string, Account, boolean[]])[] = [
      ['Describe on the first token', tokenViewer, [true, false, false]],
      ['DescribeTokens on the first owner', ownerViewer, [true, true, false]],
    ];
    await context.eachRequiredExample(permissions, async ([what, account, wanted]) => {
      expect('AUN-056', await listed(account, null, wanted), `tokens listed with ${what}`).equals(wanted);
      const renewal = await retryWhileTokenUnknown(context, () =>
        renewToken(security.as(account), tokens[0]!, lifetimeMs),
      );
      expect('AUN-056.2', renewal.errorCode, `error code of a renewal with ${what}`, 'error').notEquals(NONE);
    });
  },
});
