import { NONE, REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { chooseRoles, whilePaused, withPausedFollower } from '../../testkit/cluster/held-followers.ts';
import { createReplicatedTopic } from '../../testkit/cluster/replicated-topic.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { oneRecordBatch } from '../../testkit/records/waiting-fetch.ts';

/** Sends both topics in one request, in both orders, and returns the error codes in the order of `names`. */
async function errorsOfBoth({ client }: CaseContext, names: readonly string[]): Promise<unknown[]> {
  const partitionData = [{ index: 0, records: await oneRecordBatch(client) }];
  const errors: unknown[] = [];
  for (const order of [names, names.toReversed()]) {
    const topicData = order.map((name) => ({ name, partitionData }));
    const body = { transactionalId: null, acks: -1, timeoutMs: 500, topicData };
    const { responses } = await client.call('Produce', client.version('Produce', 12), body);
    errors.push(
      names.map((name) => responses.find((row) => row.name === name)?.partitionResponses[0]?.errorCode),
    );
  }
  return errors;
}

function expectOneTimeout({ expect }: CaseContext, errors: readonly unknown[]): void {
  for (const codes of errors)
    expect('ISR-025', codes, 'error codes without and with a silent follower', 'error').equals([
      NONE,
      REQUEST_TIMED_OUT,
    ]);
}

export default defineCase({
  id: 'isr/one-of-two-partitions',
  why: 'A producer sends the batches of all partitions of a broker in one request, and repeats only those that have failed.',
  checks: ['ISR-025'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // One Produce with acks=all goes to a partition without followers and to one whose follower never
    // fetches. The first must succeed, and only the second must time out.
    const { cluster, topicName } = context;
    const [node] = cluster.nodes as [number];
    const silent = await joinCluster(context);
    const [alone, replicated] = [topicName('alone'), topicName('replicated')];
    await createOnBrokers(context, alone, [node]);
    await createOnBrokers(context, replicated, [node, silent.id]);
    expectOneTimeout(context, await errorsOfBoth(context, [alone, replicated]));
  },

  fallback: {
    ...withPausedFollower,

    async run(context) {
      const { client, topicName } = context;
      const [leader, , paused] = await chooseRoles(context);
      const { topic } = await createReplicatedTopic(context, { count: 1 });
      const alone = topicName('alone');
      await client.createTopic(alone, { replicas: [leader] });
      const send = async () => await errorsOfBoth(context, [alone, topic]);
      expectOneTimeout(context, await whilePaused(context, paused, topic, send));
    },
  },
});
