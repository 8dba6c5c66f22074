import {
  DUPLICATE_RESOURCE,
  NONE,
  RESOURCE_NOT_FOUND,
  UNACCEPTABLE_CREDENTIAL,
  UNSUPPORTED_SASL_MECHANISM,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Upsertion } from '../../testkit/security/scram-credentials.ts';
import {
  alterCredentials,
  credentialApis,
  credentialDeletion,
  credentialUpsertion,
  offeredScram,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/invalid-credentials',
  why: 'One invalid user in a request must neither be stored nor stop the others.',
  checks: ['AUN-018'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    const { client, expect, topicName } = context;
    const name = await offeredScram(context);
    const [valid, weak, unknown, twice, missing] = [
      topicName('valid'),
      topicName('weak'),
      topicName('unknown'),
      topicName('twice'),
      topicName('missing'),
    ];
    const upsertionOf = (user: string): Upsertion => credentialUpsertion(user, name, 'secret');
    const upsertions = [
      upsertionOf(''),
      { ...upsertionOf(weak), iterations: 4095 },
      { ...upsertionOf(unknown), mechanism: 9 },
      upsertionOf(twice),
      upsertionOf(valid),
      upsertionOf(twice),
    ];

    expect(
      'AUN-018.1',
      await alterCredentials(client, upsertions, [credentialDeletion(missing, name)]),
      'error codes by user',
      'error',
    ).equals({
      '': [UNACCEPTABLE_CREDENTIAL],
      [weak]: [UNACCEPTABLE_CREDENTIAL],
      [unknown]: [UNSUPPORTED_SASL_MECHANISM],
      [twice]: [DUPLICATE_RESOURCE],
      [missing]: [RESOURCE_NOT_FOUND],
      [valid]: [NONE],
    });
    await client.expectAlive();
  },
});
