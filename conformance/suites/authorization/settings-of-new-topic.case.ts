import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { Acls, aclApis, allow } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/settings-of-new-topic',
  why: 'Creating a topic must not show settings that DescribeConfigs would refuse.',
  checks: ['ACL-015'],
  needs: ['acls'],
  apis: { ...aclApis, CreateTopics: 5 },

  async run(context) {
    const { security, expect, topicName } = context;
    const topic = topicName();
    const ann = await security.user();
    const acls = new Acls(context);

    const body = {
      timeoutMs: 30_000,
      validateOnly: true,
      topics: [{ name: topic, numPartitions: 1, replicationFactor: -1 }],
    };
    const create = async (): Promise<Tree> =>
      asList((await security.as(ann).call('CreateTopics', body)).topics)[0] ?? {};
    await acls.set(allow(ann, 'Create', 'Topic', topic));
    const hidden = await acls.soon(create, ({ errorCode }) => errorCode === NONE);
    expect('ACL-015.1', hidden.errorCode, 'error code with Create only').isError('NONE');
    expect('ACL-015.1', hidden.topicConfigErrorCode, 'topic_config_error_code with Create only').isError(
      'TOPIC_AUTHORIZATION_FAILED',
    );
    expect('ACL-015.1', asList(hidden.configs), 'configs with Create only').equals([]);
    await acls.set(allow(ann, 'Create', 'Topic', topic), allow(ann, 'DescribeConfigs', 'Topic', topic));
    const shown = await acls.soon(create, ({ topicConfigErrorCode }) => topicConfigErrorCode === NONE);
    expect('ACL-015.2', shown.topicConfigErrorCode, 'topic_config_error_code with DescribeConfigs').isError(
      'NONE',
    );
  },
});
