import { defineCase } from '../../case.ts';
import { authenticationFailed, onAllBrokers } from '../../testkit/security/logins.ts';
import type { Upsertion } from '../../testkit/security/scram-credentials.ts';
import {
  alterCredentials,
  credentialApis,
  credentialDeletion,
  credentialUpsertion,
  offeredScram,
  scramLogin,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/refused-credentials',
  why: 'A change that is refused must not lock its user out.',
  checks: ['AUN-018', 'AUN-047'],
  needs: ['sasl'],
  apis: credentialApis,
  since: '3.5',

  async run(context) {
    // Send invalid changes of the SCRAM credentials of Ann and Bob. Afterwards Ann's old password still
    // works, and Bob has not been created.
    const { client, expect, topicName, untestable } = context;
    const name = await offeredScram(context);
    const [ann, bob, last] = [topicName('ann'), topicName('bob'), topicName('last')];
    const logins = (user: string, password: string, wanted: string): Promise<string[]> =>
      onAllBrokers(context, scramLogin(user, name, password), wanted);
    const create = async (user: string): Promise<void> => {
      await alterCredentials(client, [credentialUpsertion(user, name, 'first')]);
      if ((await logins(user, 'first', 'accepted')).join() !== 'accepted')
        untestable('the subject does not accept a new credential (AUN-017)');
    };
    await create(ann);

    const [replaced, deleted] = [credentialUpsertion(ann, name, 'second'), credentialDeletion(ann, name)];
    const ofBob = credentialUpsertion(bob, name, 'second');
    // Upsertions, deletions, and the error codes by user: 33 is UNSUPPORTED_SASL_MECHANISM, 92
    // DUPLICATE_RESOURCE, and 93 UNACCEPTABLE_CREDENTIAL.
    const rows: readonly (readonly [
      string,
      Upsertion[],
      ReturnType<typeof credentialDeletion>[],
      Record<string, number[]>,
    ])[] = [
      ['too few iterations', [credentialUpsertion(ann, name, 'second', 4095)], [], { [ann]: [93] }],
      ['two upsertions', [replaced, ofBob, replaced, ofBob], [], { [ann]: [92], [bob]: [92] }],
      ['two deletions', [], [deleted, deleted], { [ann]: [92] }],
      ['a deletion and an upsertion', [replaced], [deleted], { [ann]: [92] }],
      ['the deletion of an unknown mechanism', [], [{ ...deleted, mechanism: 0 }], { [ann]: [33] }],
      ['a deletion without a name', [], [credentialDeletion('', name)], { '': [93] }],
    ];
    await context.eachExample(rows, async ([what, upsertions, deletions, codes]) => {
      expect(
        'AUN-018.1',
        await alterCredentials(client, upsertions, deletions),
        `error codes for ${what}`,
        'error',
      )
        .equals(codes)
        .orStop();
    });

    // A broker that knows this credential has had time for the changes before it.
    await create(last);
    expect('AUN-047', await logins(ann, 'first', 'accepted'), 'logins with the old password').equals([
      'accepted',
    ]);
    expect(
      'AUN-047',
      await logins(bob, 'second', authenticationFailed),
      'logins of a user that was refused',
    ).equals([authenticationFailed]);
    await client.expectAlive();
  },
});
