import { TOPIC_ALREADY_EXISTS } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

/** Longer than the timeouts within the quorum, and shorter than the session of a broker. */
const pausedMs = 6_500;

export default defineCase({
  id: 'quorum/slow-controller',
  why: 'A controller can stall during a long garbage collection or a slow flush.',
  checks: ['QUO-071'],
  controllers: 1,
  apis: { CreateTopics: 2 },
  needs: ['controllers', 'pause'],
  destructive: true,

  async run({ client, cluster, expect, topicName }) {
    // Pause the controller while a broker forwards CreateTopics. A broker that sends the request again too
    // early would answer TOPIC_ALREADY_EXISTS for the client's own topic.
    await client.createTopic(topicName('first')); // The broker is connected to the controller.
    const connection = await client.connect(cluster.nodes[0]!);
    const topic = { name: topicName(), numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    await cluster.pause(cluster.controller!);
    const body = { topics: [topic], timeoutMs: 60_000, validateOnly: false };
    await connection.send('CreateTopics', client.version('CreateTopics'), body);
    await client.sleep(pausedMs);
    await cluster.resume(cluster.controller!);
    const reply = await connection.receive();
    const results = reply.kind === 'answer' ? (reply.body.topics as readonly Tree[]) : [];
    const isRepeated = results.some(({ errorCode }) => errorCode === TOPIC_ALREADY_EXISTS);
    expect('QUO-071', isRepeated, 'the response has TOPIC_ALREADY_EXISTS').equals(false);
  },
});
