import { defineCase } from '../../case.ts';
import { askForToken, lifetimeMs, tokenApis } from '../../testkit/security/delegation-tokens.ts';

export default defineCase({
  id: 'authentication/create-token',
  why: 'Each token has its own secret and is valid for one user and a limited time.',
  checks: ['AUN-033'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run({ security, expect }) {
    const ann = await security.user();
    const [token, other] = [await askForToken(security.as(ann)), await askForToken(security.as(ann))];

    expect('AUN-033.1', token.errorCode, 'errorCode').isError('NONE').orStop();
    expect('AUN-033.1', `${token.principalType}:${token.principalName}`, 'owner').equals(ann.principal);
    expect('AUN-033.1', token.tokenId, 'tokenId').notEquals(other.tokenId);
    expect(
      'AUN-033.1',
      Buffer.from(token.hmac as Uint8Array).equals(other.hmac as Uint8Array),
      'two tokens share a secret',
    ).equals(false);
    const issuedMs = token.issueTimestampMs as bigint;
    expect('AUN-033.2', token.maxTimestampMs, 'maxTimestampMs', 'time').atMost(issuedMs + lifetimeMs);
    expect('AUN-033.2', token.expiryTimestampMs, 'expiryTimestampMs', 'time').atLeast(issuedMs + 1n);
    expect('AUN-033.2', token.expiryTimestampMs, 'expiryTimestampMs', 'time').atMost(
      token.maxTimestampMs as bigint,
    );
  },
});
