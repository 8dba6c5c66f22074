import { TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { logIn } from '../../driver/sasl/log-in.ts';
import type { MechanismName } from '../../driver/sasl/mechanism.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';
import { Acls, aclApis, allow } from '../../testkit/security/acls.ts';
import { saslApis, scramNames } from '../../testkit/security/logins.ts';

export default defineCase({
  id: 'authentication/login-principal',
  why: 'A login that succeeds with another principal gives the client the permissions of somebody else.',
  checks: ['AUN-065'],
  needs: ['sasl', 'acls'],
  apis: { ...saslApis, ...aclApis, Metadata: 4 },
  axes: { mechanism: [...scramNames, 'OAUTHBEARER'] },

  async run(context) {
    // Ann and Bob may each describe one topic. After Ann's login, Metadata refuses only Bob's topic.
    const { security, expect, axis, topicName, untestable } = context;
    const name = axis.mechanism as MechanismName;
    const [ann, bob] = [await security.user(name), await security.user()];
    const topics = [topicName('ann'), topicName('bob')] as const;
    const acls = new Acls(context);
    await acls.set(allow(ann, 'Describe', 'Topic', topics[0]), allow(bob, 'Describe', 'Topic', topics[1]));

    const mechanism = await security.mechanism(ann, name);
    const refusals = async (): Promise<boolean[]> => {
      const connection = await security.connect();
      if ((await logIn(connection, mechanism)).kind !== 'accepted')
        untestable('the subject refuses the login');
      const response = await connection.call('Metadata', 4, metadataRequest(4, topics));
      await connection.close();
      return topics.map((topic) => topicNamed(response, topic)?.errorCode === TOPIC_AUTHORIZATION_FAILED);
    };
    expect(
      'AUN-065',
      await acls.soon(refusals, [false, true]),
      'whether its own topic and that of another user are refused',
    ).equals([false, true]);
  },
});
