import { defineCase } from '../../case.ts';
import { authenticationFailed, onAllBrokers } from '../../testkit/security/logins.ts';
import {
  alterCredentials,
  credentialApis,
  credentialDeletion,
  credentialUpsertion,
  offeredScram,
  scramLogin,
} from '../../testkit/security/scram-credentials.ts';

export default defineCase({
  id: 'authentication/credentials-restart',
  why: 'Credentials are stored with the metadata of the cluster.',
  checks: ['AUN-021'],
  needs: ['sasl', 'restart'],
  apis: credentialApis,
  since: '3.5',
  destructive: true,

  async run(context) {
    // Create two SCRAM users, delete one, and restart a broker. Only the other user can log in afterwards.
    const { client, cluster, expect, topicName } = context;
    const name = await offeredScram(context);
    // Both names have the same hash code in Java, so their order in a map is the same in each run.
    const deleted = topicName('Aa');
    const kept = topicName('BB');
    const logins = (user: string, wanted: string) =>
      onAllBrokers(context, scramLogin(user, name, 'secret'), wanted);
    await alterCredentials(client, [
      credentialUpsertion(deleted, name, 'secret'),
      credentialUpsertion(kept, name, 'secret'),
    ]);
    await logins(deleted, 'accepted');
    await alterCredentials(client, [], [credentialDeletion(deleted, name)]);
    await logins(deleted, authenticationFailed);

    await cluster.restart(cluster.nodes[0]!, 'clean');
    expect('AUN-021', await logins(kept, 'accepted'), 'logins of the user that was kept', {
      key: 'kept-user',
    }).equals(['accepted']);
    expect('AUN-021', await logins(deleted, authenticationFailed), 'logins of the deleted user').equals([
      authenticationFailed,
    ]);
  },
});
