import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import {
  createDurableTopic,
  createTopic,
  deleteTopic,
  isListed,
  readTopicView,
} from '../../testkit/cluster/durable-topics.ts';
import { Partition, partitionApis } from '../../testkit/cluster/partition-requests.ts';

/** This many topics are enough metadata for several snapshots. */
const fillers = 6;
/** Apache Kafka deletes the log before a snapshot once a minute. No client can observe that. */
const cleaningMs = 61_000;

async function causeSnapshots({ topicName }: CaseContext, brokers: Brokers, prefix: string): Promise<void> {
  for (let at = 0; at < fillers; at++)
    await createTopic(brokers, { name: topicName(`${prefix}-${at}`), partitions: 6, replicationFactor: 1 });
}

export default defineCase({
  id: 'metadata-snapshots/absent-broker',
  why: 'A broker that loads a snapshot never sees the records that have fenced a broker or deleted a topic.',
  checks: ['REG-043', 'TOP-010'],
  nodes: 3,
  controllers: 1,
  needs: ['controllers', 'pause', 'restart'],
  apis: { ...partitionApis, DeleteTopics: 0 },
  config: { 'metadata.log.max.record.bytes.between.snapshots': '1000', 'metadata.max.retention.bytes': '1' },
  destructive: true,
  trigger: 'fault',

  async run(context) {
    // Delete a topic while its leader is paused, and let a snapshot replace that part of the metadata log.
    // The resumed broker must stop serving the topic. Then a broker that restarts from a snapshot must still
    // omit a stopped broker from Metadata.
    const { client, enforces, expect, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    const partition = new Partition(brokers, topic);
    await createDurableTopic(brokers, topic);
    await partition.deliver(partition.produceRequest(await partition.batchOf('deleted')));
    const { leader: absent } = await partition.untilLed();

    await brokers.pause(absent);
    await partition.untilLed();
    await deleteTopic(brokers, topic);
    await causeSnapshots(context, brokers, 'paused');
    await client.sleep(cleaningMs);
    await brokers.resume(absent);
    const { errorCode } = await brokers.waitFor(
      promised('TOP-010', 'an error for a Fetch of the topic that was deleted while the broker was paused'),
      async () => await partition.fetch(absent, 0n),
      (row) => row.errorCode !== NONE,
    );
    expect('TOP-010', errorCode, 'error code of Fetch for the deleted topic', 'error').notEquals(NONE);
    if (!enforces('REG-043')) return;

    const restarted = brokers.others(absent)[0]!;
    const expectOmitted = async (when: string): Promise<void> => {
      const view = await brokers.eventually(
        async () => await readTopicView(brokers, topic, restarted),
        (one) => isListed(one, restarted) && !isListed(one, absent),
      );
      expect('REG-043.1', view && isListed(view, absent), `whether a broker lists a stopped one ${when}`)
        .equals(false)
        .orStop();
    };
    await brokers.stop(absent);
    await expectOmitted('before its own restart');
    await causeSnapshots(context, brokers, 'stopped');
    await brokers.stop(restarted);
    await brokers.start(restarted);
    await expectOmitted('after its own restart');
  },
});
