import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { openProducer, transactionApis } from '../../testkit/producers/transactions.ts';
import { endsOnceStable, storePlain, TxnWriter } from '../../testkit/producers/writers.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { committedIn } from '../../testkit/records/read-committed.ts';

/** A stored batch of an idempotent producer, which the case sends again after the restart. */
interface Retried {
  readonly topic: string;
  readonly bytes: Uint8Array;
  readonly baseOffset: bigint;
}

export default defineCase({
  id: 'markers/restart-with-several-topics',
  why: 'State that is stored by producer or by partition number, without the topic, looks correct while only one topic is written.',
  checks: ['MARK-018', 'MARK-019', 'IDM-007'],
  needs: ['restart'],
  apis: transactionApis,
  axes: { how: ['clean', 'kill'] },
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Give each of two topics an idempotent batch, an aborted transaction and two open ones, and restart
    // their leaders. Each topic must keep its own last stable offset and committed records, and recognise the
    // retry of its batch.
    const { client, cluster, expect, axis, topicName } = context;
    const topics = [topicName('first'), topicName('second')];
    for (const topic of topics) await client.createTopic(topic);
    const aborting = await openProducer(context, { name: 'aborting' });
    const identity = await client.initProducerId();
    const written: Retried[] = [];
    // The same producers have other offsets and sequences in each topic.
    for (const [at, topic] of topics.entries()) {
      const bytes = new IdempotentProducer(client, topic, identity).nextBatch(
        records(1 + at, await wallClock(client), 'once'),
      );
      await storePlain(context, topic, 1 + at);
      written.push({ topic, bytes, baseOffset: (await client.store(topic, 0, bytes)).baseOffset });
      await aborting.add(topic);
      await aborting.write(topic, 'aborted', { sequence: 0 });
    }
    await aborting.finish(false);
    const before: (Retried & { stable: bigint; visible: unknown })[] = [];
    for (const one of written) {
      const stable = await (await TxnWriter.open(context, one.topic, `earlier-${before.length}`)).add();
      await (await TxnWriter.open(context, one.topic, `later-${before.length}`)).add();
      await endsOnceStable(context, one.topic, stable);
      before.push({ ...one, stable, visible: await committedIn(client, one.topic) });
    }

    const leaders = new Set<number>();
    for (const topic of topics) leaders.add(await client.leaderOf(topic));
    for (const leader of leaders) await cluster.restart(leader, axis.how === 'clean' ? 'clean' : 'kill');
    // The labels name no topic, because a broker that confuses the two may favour either one.
    await context.eachRequiredExample(before, async ({ topic, bytes, baseOffset, stable, visible }) => {
      await untilServed(client, topic);
      const { lastStableOffset } = await endsOnceStable(context, topic, stable);
      expect(
        'MARK-019.1',
        lastStableOffset,
        'last stable offset of a topic with two open transactions',
      ).equals(stable);
      expect('MARK-018', await committedIn(client, topic), 'committed records of a topic', 'log').equals(
        visible,
      );
      const retry = await client.produce(topic, 0, bytes);
      expect('IDM-007', [retry.errorCode, retry.baseOffset], 'error code and offset of a retry', [
        'error',
      ]).equals([NONE, baseOffset]);
    });
  },
});
