import { defineCase } from '../../case.ts';
import { failed, onAllBrokers } from '../../testkit/security/logins.ts';
import {
  alter,
  credentialApis,
  deletion,
  offeredScram,
  scramOf,
  upsertion,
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
      onAllBrokers(context, scramOf(user, name, 'secret'), wanted);
    await alter(client, [upsertion(deleted, name, 'secret'), upsertion(kept, name, 'secret')]);
    await logins(deleted, 'accepted');
    await alter(client, [], [deletion(deleted, name)]);
    await logins(deleted, failed);

    await cluster.restart(cluster.nodes[0]!, 'clean');
    expect('AUN-021', await logins(kept, 'accepted'), 'logins of the user that was kept', {
      key: 'kept-user',
    }).equals(['accepted']);
    expect('AUN-021', await logins(deleted, failed), 'logins of the deleted user').equals([failed]);
  },
});
