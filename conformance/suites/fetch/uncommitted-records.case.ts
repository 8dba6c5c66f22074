import { defineCase } from '../../case.ts';
import { createOnBrokers, fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { joinCluster } from '../../testkit/peers/join-cluster.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

export default defineCase({
  id: 'fetch/uncommitted-records',
  why: 'The high watermark of a new leader may be below the position of a consumer, which must wait instead of resetting its offset.',
  checks: ['FET-001', 'FET-003', 'FET-036'],
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const follower = await joinCluster(context);
    // The fake follower never fetches, so the high watermark stays at 0 while the log ends at 3. A Fetch
    // between these offsets gets neither records nor an error.
    await createOnBrokers(context, topic, [cluster.nodes[0]!, follower.id]);
    await client.store(topic, 0, batch(records(3, await wallClock(client))), { acks: 1 });
    const answerAt = async (offset: bigint): Promise<unknown[]> => {
      const answer = await client.fetch(topic, 0, offset, { maxWaitMs: 0 });
      return [answer.errorCode, answer.highWatermark, answer.records.length];
    };
    const what = 'error code, high watermark and bytes at';
    expect('FET-003.1', await answerAt(0n), `${what} the high watermark`, ['error']).equals([0, 0n, 0]);
    await context.eachExample([1n, 2n], async (offset) => {
      const answer = await answerAt(offset);
      expect('FET-036', answer, `${what} offset ${offset}, above the high watermark`, ['error']).equals([
        0,
        0n,
        0,
      ]);
    });
    expect('FET-001.2', await answerAt(3n), `${what} the log end offset`, ['error']).equals([0, 0n, 0]);
    expect('FET-001', (await answerAt(4n))[0], 'error code beyond the log end offset').isError(
      'OFFSET_OUT_OF_RANGE',
    );
  },
});
