import { TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, deny, metadataErrorOf, valuesAt } from '../../testkit/security/acls.ts';

/** Reserved for documentation, so that no client has it. */
const otherHost = '192.0.2.1';

/** The address of the runner as the broker sees it, from the description of a member. */
async function ownHost({ client, topicName, untestable }: CaseContext): Promise<string> {
  const groupId = topicName('group');
  const connection = await client.connect(await client.coordinatorOf('group', groupId));
  const describe = async () => await client.call('DescribeGroups', { groups: [groupId] });
  await describe(); // Waits until the coordinator has loaded.
  const protocols = [{ name: 'any', metadata: new Uint8Array(0) }];
  const join = {
    groupId,
    memberId: '',
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    protocolType: 'ktck',
    protocols,
  };
  await connection.send('JoinGroup', client.version('JoinGroup', 3), join);
  const [host] = await client.eventually(
    async () => valuesAt(await describe(), 'groups.members.clientHost'),
    (hosts) => hosts.length > 0,
  );
  return typeof host === 'string'
    ? host.slice(host.indexOf('/') + 1)
    : untestable('DescribeGroups does not show the host of a member');
}

export default defineCase({
  id: 'authorization/hosts',
  why: 'An ACL for one host must apply to the address of the client, also where the controller decides.',
  checks: ['ACL-003', 'ACL-019'],
  needs: ['acls'],
  apis: { ...aclApis, CreatePartitions: 0, JoinGroup: 0, DescribeGroups: 0 },

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const ann = await security.user();
    const acls = new Acls(context);

    const host = await ownHost(context);
    const creation = {
      timeoutMs: 30_000,
      validateOnly: true,
      topics: [{ name: topic, count: 2, assignments: null }],
    };
    const isRefusedBy = {
      Metadata: async () => (await metadataErrorOf(security.as(ann), topic)) === TOPIC_AUTHORIZATION_FAILED,
      CreatePartitions: async () => {
        const response = await security.as(ann).call('CreatePartitions', creation);
        return valuesAt(response, 'results.errorCode').includes(29);
      },
    };
    const everywhere = allow(ann, 'All', 'Topic', topic);
    const trials = [
      ['an Allow for its host', [{ ...everywhere, host }], false],
      ['an Allow for another host', [{ ...everywhere, host: otherHost }], true],
      [
        'a Deny for another host',
        [everywhere, { ...deny(ann, 'All', 'Topic', topic), host: otherHost }],
        false,
      ],
      ['a Deny for its host', [everywhere, { ...deny(ann, 'All', 'Topic', topic), host }], true],
    ] as const;
    await context.eachRequiredExample(trials, async ([what, set, expected]) => {
      await acls.set(...set);
      expect(
        'ACL-003',
        await acls.soon(isRefusedBy.Metadata, expected),
        `Metadata is refused with ${what}`,
      ).equals(expected);
      expect(
        'ACL-019',
        await acls.soon(isRefusedBy.CreatePartitions, expected),
        `CreatePartitions is refused with ${what}`,
      ).equals(expected);
    });
  },
});
