import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import { clientEntity, quotaEntry, setQuotas } from '../../testkit/security/quotas.ts';
import { type Mutated, Mutations, mutationApis } from './mutations.ts';

const roundingMs = 20;

export default defineCase({
  id: 'quotas/mutations',
  why: 'All partition mutations must count, and older clients must not get an error code that they do not recognize.',
  checks: ['QTA-017', 'QTA-018', 'QTA-019'],
  since: '3.5',
  apis: mutationApis,

  async run(context) {
    // Give a client id an allowance of 1.1 partitions, and create, add and delete more than that. Old API
    // versions succeed, with a throttle time that grows with each partition. Newer ones are refused.
    // `mutationApis` has the first version of each API that knows THROTTLING_QUOTA_EXCEEDED.
    const { client, expect, topicName, untestable } = context;
    if (Object.entries(mutationApis).some(([api, first]) => first > 0 && client.versions(api)!.min >= first))
      untestable('the subject has no versions before THROTTLING_QUOTA_EXCEEDED');
    const [clientId, last] = [topicName('client'), topicName('last')];
    const windows = Number((await brokerSetting(context, 'controller.quota.window.num')) ?? 11);
    const windowSeconds = Number((await brokerSetting(context, 'controller.quota.window.size.seconds')) ?? 1);
    const perSecond = 1.1 / (windows * windowSeconds);
    for (const id of [clientId, last])
      await setQuotas(context, [quotaEntry(clientEntity(id), { controller_mutation_rate: perSecond })]);
    // Once the controller refuses the client id whose quota was set last, it applies the other quota too.
    const refused = await new Mutations(context, last).overdraw(2);
    expect('QTA-017', refused.errorCode, 'error code of CreateTopics')
      .isError('THROTTLING_QUOTA_EXCEEDED')
      .orStop();

    const mutations = new Mutations(context, clientId);
    const topic = topicName();
    const began = await client.now();
    /** Expects the throttle time that `partitions` mutations in all cause, beyond the allowance. */
    const expectDeficit = async (
      { throttleMs }: Mutated,
      partitions: number,
      after: string,
    ): Promise<void> => {
      const mostMs = Math.round(((partitions - 1.1) / perSecond) * 1_000);
      const leastMs = mostMs - ((await client.now()).monotonicMs - began.monotonicMs);
      expect('QTA-019', throttleMs, `throttle time after ${after}`).holds(
        (ms: number) => ms >= leastMs - roundingMs && ms <= mostMs + roundingMs,
        `${mostMs} ms, less the time that has passed`,
      );
    };
    const first = await mutations.create(mutationApis.CreateTopics, topic, 2);
    expect('QTA-019', first.errorCode, 'error code of a topic that is larger than the allowance')
      .isError('NONE')
      .orStop();

    const grown = await mutations.grow(mutationApis.CreatePartitions - 1, topic, 3);
    expect('QTA-018', grown.errorCode, 'error code of CreatePartitions v2').isError('NONE');
    await expectDeficit(grown, 3, 'CreatePartitions');
    const created = await mutations.create(mutationApis.CreateTopics - 1, topicName('old'), 1);
    expect('QTA-018', created.errorCode, 'error code of CreateTopics v5').isError('NONE');
    await expectDeficit(created, 4, 'CreateTopics');
    const deleted = await mutations.delete(mutationApis.DeleteTopics - 1, topic);
    expect('QTA-018', deleted.errorCode, 'error code of DeleteTopics v4').isError('NONE');
    await expectDeficit(deleted, 7, 'DeleteTopics');

    const notGrown = await mutations.grow(mutationApis.CreatePartitions, created.topic, 2);
    expect('QTA-017', notGrown.errorCode, 'error code of CreatePartitions v3').isError(
      'THROTTLING_QUOTA_EXCEEDED',
    );
    const notDeleted = await mutations.delete(mutationApis.DeleteTopics, created.topic);
    expect('QTA-017', notDeleted.errorCode, 'error code of DeleteTopics v5').isError(
      'THROTTLING_QUOTA_EXCEEDED',
    );
    await expectDeficit(notDeleted, 7, 'two refused requests');
    for (const [api, { throttleMs }] of Object.entries({
      CreatePartitions: notGrown,
      DeleteTopics: notDeleted,
    }))
      expect('QTA-017', throttleMs, `throttle time of the refused ${api}`).atLeast(1);

    // A broker that knows this topic also knows what the requests before it have changed.
    await client.createTopic(topicName('later'));
    const names = [topic, created.topic];
    const version = client.version('Metadata', 9);
    const answer = await metadataUntil(
      client,
      version,
      metadataRequest(version, names),
      (one) => topicNamed(one, topic)?.errorCode !== NONE,
    );
    const [ofDeleted, ofKept] = names.map((name) => topicNamed(answer, name)?.partitions.length);
    expect('QTA-018', ofDeleted, 'partitions after DeleteTopics v4').equals(0);
    expect('QTA-017', ofKept, 'partitions after the refused requests').equals(1);
  },
});
