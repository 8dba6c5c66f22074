import {
  DUPLICATE_RESOURCE,
  NONE,
  RESOURCE_NOT_FOUND,
} from '../../../spec/protocol/generated/error-codes.ts';
import type { DescribeUserScramCredentialsResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { scramCodes } from '../../driver/sasl/scram.ts';
import { scramNames } from '../../testkit/security/logins.ts';
import {
  alterCredentials,
  codesByUser,
  credentialApis,
  credentialUpsertion,
  describeCredentials,
  offeredScram,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/describe-credentials',
  why: 'Tools use this API to find out which users exist.',
  checks: ['AUN-019', 'AUN-020'],
  needs: ['sasl'],
  apis: { ...credentialApis, DescribeUserScramCredentials: 0 },
  since: '3.5',

  async run(context) {
    const { client, security, expect, topicName } = context;
    const name = await offeredScram(context);
    const [ann, bob, nobody] = [topicName('ann'), topicName('bob'), topicName('nobody')];
    await alterCredentials(client, [
      credentialUpsertion(ann, name, 'secret', 4100),
      credentialUpsertion(bob, name, 'secret'),
    ]);
    const credentialsIn = ({ results }: DescribeUserScramCredentialsResponse, wanted: string): unknown[][] =>
      results
        .filter(({ user }) => user === wanted)
        .flatMap(({ credentialInfos }) => credentialInfos)
        .map(({ mechanism, iterations }) => [mechanism, iterations]);
    const hasBoth = (response: DescribeUserScramCredentialsResponse): boolean =>
      [ann, bob].every((user) => credentialsIn(response, user).length > 0);

    await context.eachRequiredExample(
      Object.entries({
        'both names': [ann, bob],
        null: null,
        'an empty list': [],
      }),
      async ([what, names]) => {
        const response = await client.eventually(() => describeCredentials(client, names), hasBoth);
        expect(
          'AUN-019',
          [credentialsIn(response, ann), credentialsIn(response, bob)],
          `mechanisms and iterations for ${what}`,
        ).equals([[[scramCodes[name], 4100]], [[scramCodes[name], 4096]]]);
      },
    );
    expect(
      'AUN-020',
      codesByUser(await describeCredentials(client, [ann, nobody, bob, bob])),
      'error codes by user',
    ).equals({ [ann]: [NONE], [nobody]: [RESOURCE_NOT_FOUND], [bob]: [DUPLICATE_RESOURCE] });

    const { mechanisms } = await (await security.connect()).call('SaslHandshake', 1, { mechanism: name });
    const second = scramNames.find((other) => other !== name && mechanisms.includes(other));
    if (second === undefined) return;
    await alterCredentials(client, [credentialUpsertion(ann, second, 'secret', 4101)]);
    const both = await client.eventually(
      async () => credentialsIn(await describeCredentials(client, [ann]), ann),
      (found) => found.some(([code]) => code === scramCodes[second]),
      { timeoutMs: 20_000 },
    );
    // The new credential may replace the old one; AUN-046 forbids that.
    if (both.length === 1 && both[0]![0] === scramCodes[second]) return;
    expect('AUN-019', both.sort(), 'mechanisms and iterations of a user with two credentials').equals(
      [
        [scramCodes[name], 4100],
        [scramCodes[second], 4101],
      ].sort(),
    );
  },
});
