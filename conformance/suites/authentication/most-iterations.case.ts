import { NONE, UNACCEPTABLE_CREDENTIAL } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  alterCredentials,
  credentialApis,
  credentialUpsertion,
  offeredScram,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/most-iterations',
  why: 'The limit itself is a valid number of iterations.',
  checks: ['AUN-048'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    const { client, expect, topicName } = context;
    const name = await offeredScram(context);
    const [at, above] = [topicName('at'), topicName('above')];
    const upsertions = [
      credentialUpsertion(at, name, 'secret', 16_384),
      credentialUpsertion(above, name, 'secret', 16_385),
    ];
    expect('AUN-048', await alterCredentials(client, upsertions), 'error codes by user').equals({
      [at]: [NONE],
      [above]: [UNACCEPTABLE_CREDENTIAL],
    });
  },
});
