import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import { readUpTo, recordValues, untilInSync } from '../../testkit/cluster/replicas.ts';
import { IdempotentProducer } from '../../testkit/producers/idempotent-producer.ts';
import { startStaleReplica } from './last-replica.ts';

export default defineCase({
  id: 'election/lower-minimum',
  why: 'Operators lower min.insync.replicas to continue writing while a broker is down.',
  checks: ['ELE-017'],
  nodes: 3,
  apis: { IncrementalAlterConfigs: 0 },
  destructive: true,
  mayDamage: true,

  async run(context) {
    // The follower stops, min.insync.replicas is lowered to 1, and the leader commits a record alone. Then
    // the leader stops, and the follower returns first. The record must survive.
    const { client, cluster, expect, topicName, untestable } = context;
    const [, last, behind] = cluster.nodes as [number, number, number];
    // The runner deletes only the names of `topicName`. This topic must stay on a cluster that is reused.
    const topic = `${topicName()}-kept`;
    const configs = { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' };
    await client.createTopic(topic, { replicas: [last, behind], configs });
    const producer = await IdempotentProducer.open(client, topic);
    await producer.write(1, 'a');
    await cluster.stop(behind, 'clean');
    await untilInSync(client, topic, [last]);
    const [errorCode] = await changeConfigs(client, [[TOPIC, topic, [['min.insync.replicas', SET, '1']]]]);
    if (errorCode !== NONE) untestable('min.insync.replicas of a topic cannot be changed');
    await producer.write(1, 'b');

    await cluster.stop(last, 'clean');
    await startStaleReplica(context, topic, { behind, last });
    await cluster.start(last);
    await untilInSync(client, topic, [last, behind], 'ISR-003');
    // A new producer, because a leader without the records would refuse the sequence of the first one.
    const later = await IdempotentProducer.open(client, topic);
    const { baseOffset } = await later.write(1, 'c');
    const read = recordValues(await readUpTo(client, topic, baseOffset + 1n));
    expect('ELE-017', read, 'records after both replicas returned', 'log').equals([
      ...producer.acknowledged,
      ...later.acknowledged,
    ]);
  },
});
