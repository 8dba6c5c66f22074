/**
 * Goal    members with the consumer protocol get the answers of Apache Kafka 4.3.1.
 * Method  requests to a simulated broker.
 */
import { expect, test } from 'vitest';
import { CoordinatorClient } from '../../testing/coordinator-client.ts';

/** Heartbeats of members that do what they are told. Returns how many partitions each has then. */
function settle(client, members) {
  for (let round = 0; round < 4; round++)
    for (const [id, member] of Object.entries(members)) {
      const { memberEpoch, assignment } = client.beat('g', id, member);
      Object.assign(member, { memberEpoch, topicPartitions: assignment.topicPartitions });
    }
  return Object.values(members).map(({ topicPartitions }) => topicPartitions[0]?.partitions.length ?? 0);
}

test('partitions are assigned again when a member drops or takes an expression that another one has', () => {
  const client = new CoordinatorClient();
  const [a, b] = [1, 2].map(() => ({ subscribedTopicNames: [], subscribedTopicRegex: 't.*' }));
  expect(settle(client, { a, b })).toEqual([2, 2]);
  b.subscribedTopicRegex = '';
  expect(settle(client, { a, b })).toEqual([4, 0]);
  b.subscribedTopicRegex = 't.*';
  expect(settle(client, { a, b })).toEqual([2, 2]);
});
