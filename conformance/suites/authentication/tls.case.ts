import { LEADER_NOT_AVAILABLE, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { isServed } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/tls',
  why: 'A TLS port must not fall back to plain text.',
  checks: ['AUN-029'],
  needs: ['tls'],
  apis: { Metadata: 4, CreateTopics: 4 },

  async run({ client, security, expect, topicName }) {
    const secured = await security.connect({ certificate: { subject: 'CN=ktck' }, tlsVersion: 'TLSv1.2' });
    expect('AUN-029', await isServed(secured), 'Metadata is served over TLS 1.2').equals(true);

    const bare = await security.connect({ protocol: 'SSL', withoutTls: true });
    const name = topicName();
    // The reply is not read: an alert of TLS looks like the size of a huge frame.
    await bare.send('CreateTopics', 4, {
      topics: [{ name, numPartitions: 1, replicationFactor: -1, assignments: [], configs: [] }],
      timeoutMs: 0,
    });
    await client.sleep(500);
    const { topics } = await client.call('Metadata', 4, {
      topics: [{ name }],
      allowAutoTopicCreation: false,
    });
    const errorCode = topics.find((topic) => topic.name === name)?.errorCode;
    expect('AUN-029', errorCode, 'error code of the topic that was requested without TLS', 'error').notEquals(
      NONE,
    );
    // A topic that was created and has no leader yet has this error.
    expect('AUN-029', errorCode, 'error code of that topic', 'error').notEquals(LEADER_NOT_AVAILABLE);
    await client.expectAlive();
  },
});
