import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import {
  askForToken,
  expireToken,
  principalOf,
  retryWhileTokenUnknown,
  tokenApis,
} from '../../testkit/security/delegation-tokens.ts';
import { expectFields, inEachVersion, nearTime } from './response-fields.ts';

export default defineCase({
  id: 'protocol/fields-token',
  why: 'A service relies on the token details from the broker to renew only its own tokens, and in time.',
  checks: ['RSP-002', 'RSP-015'],
  needs: ['sasl', 'accounts'],
  apis: tokenApis,
  since: '3.6',

  async run(context) {
    // Create a delegation token with a renewer, describe it and expire it. The responses must agree on its
    // owner, requester, renewer and times.
    const { client, security, untestable } = context;
    const [owner, renewer] = [await security.user(), await security.user()];
    const [name, renewerName] = [principalOf(owner).principalName!, principalOf(renewer).principalName!];
    const via = security.as(owner);
    const version = client.version('CreateDelegationToken');
    const token = await askForToken(via, { renewers: [principalOf(renewer)] }, version);
    if (token.errorCode !== NONE) untestable('the subject creates no token (AUN-033)');

    const body = { owners: [principalOf(owner)] };
    await inEachVersion(context, 'RSP-002', 'DescribeDelegationToken', {
      via,
      body,
      expected: { errorCode: [NONE] },
    });
    expectFields(context, 'RSP-015', ['CreateDelegationToken', version], token, {
      tokenRequesterPrincipalType: ['User'],
      tokenRequesterPrincipalName: [name],
    });
    await inEachVersion(context, 'RSP-015', 'DescribeDelegationToken', {
      via,
      body,
      expected: {
        'tokens.principalType': ['User'],
        'tokens.principalName': [name],
        'tokens.tokenRequesterPrincipalType': ['User'],
        'tokens.tokenRequesterPrincipalName': [name],
        'tokens.issueTimestamp': [token.issueTimestampMs!],
        'tokens.expiryTimestamp': [token.expiryTimestampMs!],
        'tokens.maxTimestamp': [token.maxTimestampMs!],
        'tokens.renewers.principalType': ['User'],
        'tokens.renewers.principalName': [renewerName],
      },
    });
    const expired = await retryWhileTokenUnknown(context, () => expireToken(via, token, 1_000n));
    expectFields(context, 'RSP-015', ['ExpireDelegationToken', 1], expired, {
      expiryTimestampMs: nearTime(Number(await wallClock(client))),
    });
  },
});
