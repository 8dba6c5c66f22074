import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, valuesAt } from '../../testkit/security/acls.ts';

export default defineCase({
  id: 'authorization/delete-on-cluster',
  why: 'An operator who may delete on the cluster needs no ACL for each topic.',
  checks: ['ACL-031'],
  needs: ['acls'],
  apis: { ...aclApis, DeleteTopics: 0 },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    await acls.set(allow(ann, 'Delete', 'Cluster'));
    const body = { topicNames: [topic], timeoutMs: 30_000 };
    const remove = async () =>
      valuesAt(
        await security.as(ann).call('DeleteTopics', client.version('DeleteTopics', 5), body),
        'responses.errorCode',
      );
    expect(
      'ACL-031',
      await acls.soon(remove, [NONE]),
      'error code of DeleteTopics with Delete on the cluster',
      'error',
    ).equals([NONE]);
  },
});
