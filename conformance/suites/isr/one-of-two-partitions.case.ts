import { NONE, REQUEST_TIMED_OUT } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createOn, FakeBroker, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'isr/one-of-two-partitions',
  why: 'A producer sends the batches of all partitions of a broker in one request, and repeats only those that have failed.',
  checks: ['ISR-025'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const [node] = cluster.nodes as [number];
    const silent = await FakeBroker.join(context);
    const [alone, replicated] = [topicName('alone'), topicName('replicated')];
    await createOn(context, alone, [node]);
    await createOn(context, replicated, [node, silent.id]);
    const partitionData = [{ index: 0, records: batch(records(1, await wallClock(client))) }];

    for (const names of [
      [alone, replicated],
      [replicated, alone],
    ]) {
      const body = {
        transactionalId: null,
        acks: -1,
        timeoutMs: 500,
        topicData: names.map((name) => ({ name, partitionData })),
      };
      const { responses } = await client.call('Produce', client.version('Produce', 12), body);
      const codes = responses.map(({ name, partitionResponses }) => [name, partitionResponses[0]?.errorCode]);
      expect('ISR-025', Object.fromEntries(codes), 'error codes by topic', 'error').equals({
        [alone]: NONE,
        [replicated]: REQUEST_TIMED_OUT,
      });
    }
  },
});
