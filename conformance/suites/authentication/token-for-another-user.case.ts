import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { askForToken, principalOf, tokenApis } from '../../testkit/security/delegation-tokens.ts';
import type { Tree } from '../../wire/tree.ts';

/** Allow, CreateTokens, on one user by its name. */
const allowsCreateTokens = {
  permissionType: 3,
  operation: 13,
  resourceType: 7,
  resourcePatternType: 3,
  host: '*',
};

export default defineCase({
  id: 'authentication/token-for-another-user',
  why: 'Creating a token for somebody is the same as knowing their password.',
  checks: ['AUN-040', 'AUN-064'],
  needs: ['sasl', 'acls'],
  apis: { ...tokenApis, CreateDelegationToken: 3, DescribeDelegationToken: 3, CreateAcls: 3 },
  since: '3.6',

  async run({ client, security, expect }) {
    // Ann asks for a delegation token that Bob owns. She gets it only with an ACL for CreateTokens on Bob,
    // and the token then names her as its requester.
    const [ann, bob] = [await security.user(), await security.user()];
    const owner = { ownerPrincipalType: 'User', ownerPrincipalName: principalOf(bob).principalName! };
    const ask = (): Promise<Tree> => askForToken(security.as(ann), owner, 3);
    expect('AUN-040', (await ask()).errorCode, 'errorCode').isError('DELEGATION_TOKEN_AUTHORIZATION_FAILED');

    await client.call('CreateAcls', 3, {
      creations: [{ ...allowsCreateTokens, resourceName: bob.principal, principal: ann.principal }],
    });
    const token = await client.eventually(ask, ({ errorCode }) => errorCode === NONE);
    expect('AUN-040.2', token.errorCode, 'errorCode').isError('NONE').orStop();
    expect('AUN-040.2', `${token.principalType}:${token.principalName}`, 'owner').equals(bob.principal);

    const principalsIn = (entry: Tree): string[] => [
      `${entry.principalType}:${entry.principalName}`,
      `${entry.tokenRequesterPrincipalType}:${entry.tokenRequesterPrincipalName}`,
    ];
    expect('AUN-064.1', principalsIn(token)[1], 'requester').equals(ann.principal);
    const described = async (): Promise<string[]> => {
      const { tokens } = await security.as(ann).call('DescribeDelegationToken', 3, { owners: null });
      return tokens.filter(({ tokenId }) => tokenId === token.tokenId).flatMap(principalsIn);
    };
    expect(
      'AUN-064.2',
      await client.eventually(described, ({ length }) => length > 0),
      'owner and requester in the description',
    ).equals([bob.principal, ann.principal]);
  },
});
