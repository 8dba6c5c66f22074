import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { topicNamed } from '../../testkit/cluster/metadata.ts';
import { Acls, aclApis, allow, metadataErrorOf } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/automatic-creation',
  why: 'Requesting a topic must not create it for a user who may not create it.',
  checks: ['ACL-013'],
  needs: ['acls'],
  apis: { ...aclApis, Metadata: 4 },
  config: { 'auto.create.topics.enable': 'true' },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    const ann = await security.user();
    const acls = new Acls(context);

    const version = client.version('Metadata', 9);
    const ask = async () => {
      const response = await security
        .as(ann)
        .call('Metadata', version, { topics: [{ name: topic }], allowAutoTopicCreation: true });
      return topicNamed(response, topic)?.errorCode;
    };
    const describe = allow(ann, 'Describe', 'Topic', topic);
    await acls.set(describe);
    await client.waitFor(
      promised('ACL-008', 'the Allow to take effect'),
      () => metadataErrorOf(security.as(ann), topic),
      (errorCode) => errorCode === UNKNOWN_TOPIC_OR_PARTITION,
    );
    expect('ACL-013.1', await ask(), 'error code of Metadata with Describe only').isError(
      'TOPIC_AUTHORIZATION_FAILED',
    );
    await acls.set(describe, allow(ann, 'Create', 'Group', topic));
    expect('ACL-013.1', await metadataErrorOf(client, topic), 'error code for a super user afterwards')
      .isError('UNKNOWN_TOPIC_OR_PARTITION')
      .orStop();
    await acls.set(describe, allow(ann, 'Create', 'Topic', topic));
    expect(
      'ACL-013.2',
      await client.eventually(ask, (errorCode) => errorCode === NONE),
      'error code of Metadata with Create',
    ).isError('NONE');
  },
});
