import { defineCase } from '../../case.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { Acls, aclApis, allow, everyAclFilter, filterFor, valuesAt } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';
import { createResources } from './row-requests.ts';

export default defineCase({
  id: 'authorization/no-effect',
  why: 'A refusal is worthless if the request has been carried out before it.',
  checks: ['ACL-017'],
  needs: ['acls'],
  apis: { ...aclApis, Metadata: 4 },

  async run(context) {
    // A user without permission sends each kind of request that changes something. The state that a super
    // user reads is the same before and after.
    const { client, security, expect, topicName } = context;
    const { topic, groupId, transactionalId, nowMs } = await createResources(context);
    await client.store(topic, 0, batch(records(2, nowMs)));
    const ann = await security.user();
    const fresh = topicName('fresh');
    const timeoutMs = 30_000;
    const setting = { name: 'retention.bytes', value: '987654321' };
    const resource = { resourceType: 2, resourceName: topic };
    const kept = allow(ann, 'Describe', 'Topic', topicName('other'));
    await new Acls(context).set(kept);
    const requests: readonly (readonly [api: string, atMost: number, body: Tree])[] = [
      [
        'Produce',
        11,
        {
          acks: 1,
          timeoutMs,
          topicData: [{ name: topic, partitionData: [{ index: 0, records: batch(records(1, nowMs)) }] }],
        },
      ],
      [
        'DeleteRecords',
        2,
        { timeoutMs, topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 1n }] }] },
      ],
      [
        'OffsetCommit',
        8,
        {
          groupId,
          memberId: '',
          topics: [{ name: topic, partitions: [{ partitionIndex: 0, committedOffset: 2n }] }],
        },
      ],
      ['OffsetDelete', 0, { groupId, topics: [{ name: topic, partitions: [{ partitionIndex: 0 }] }] }],
      ['DeleteGroups', 2, { groupsNames: [groupId] }],
      ['InitProducerId', 4, { transactionalId, transactionTimeoutMs: 60_000 }],
      ['AlterConfigs', 2, { resources: [{ ...resource, configs: [setting] }] }],
      [
        'IncrementalAlterConfigs',
        1,
        { resources: [{ ...resource, configs: [{ ...setting, configOperation: 0 }] }] },
      ],
      ['CreatePartitions', 3, { timeoutMs, topics: [{ name: topic, count: 2, assignments: null }] }],
      ['CreateTopics', 7, { timeoutMs, topics: [{ name: fresh, numPartitions: 1, replicationFactor: 1 }] }],
      ['CreateAcls', 3, { creations: [allow(ann, 'All', 'Topic', topic)] }],
      ['DeleteAcls', 3, { filters: [filterFor(kept)] }],
      ['DeleteTopics', 5, { timeoutMs, topicNames: [topic] }],
    ];
    const ask = async (api: string, atMost: number, body: Tree, path: string) =>
      client.versions(api) === undefined
        ? []
        : valuesAt(await client.request(api, client.version(api, atMost), body), path);
    const state = async () => ({
      partitions: await ask(
        'Metadata',
        9,
        { topics: [{ name: topic }, { name: fresh }], allowAutoTopicCreation: false },
        'topics.partitions.partitionIndex',
      ),
      offsets: [
        (await client.listOffset(topic, 0, offsetSpec.earliest)).offset,
        (await client.listOffset(topic, 0, offsetSpec.latest)).offset,
      ],
      committed: await ask(
        'OffsetFetch',
        7,
        { groupId, topics: [{ name: topic, partitionIndexes: [0] }] },
        'topics.partitions.committedOffset',
      ),
      transaction: await ask(
        'DescribeTransactions',
        0,
        { transactionalIds: [transactionalId] },
        'transactionStates.errorCode',
      ),
      setting: await ask(
        'DescribeConfigs',
        4,
        { resources: [{ ...resource, configurationKeys: [setting.name] }] },
        'results.configs.value',
      ),
      acls: await ask(
        'DescribeAcls',
        3,
        { ...everyAclFilter, principalFilter: ann.principal },
        'resources.resourceName',
      ),
    });
    const before = await state();
    await context.eachExample(requests, async ([api, atMost, body]) => {
      if (client.versions(api) !== undefined)
        await security.as(ann).request(api, client.version(api, atMost), body);
    });
    // A broker that lists a later change also knows what those requests would have changed.
    await new Acls(context).set(allow({ principal: `${ann.principal}-later` }, 'Read', 'Topic', topic));
    expect('ACL-017', await state(), 'state after the requests of a user without permission').equals(before);
  },
});
