import { defineCase } from '../../case.ts';
import {
  consumerApis,
  consumerProtocolRelease,
  heartbeatUntilStable,
  openConsumers,
} from '../../testkit/groups/consumer-member.ts';

const numbersOf = (partitions: readonly string[], topic: string): number[] =>
  partitions
    .filter((name) => name.startsWith(`${topic}-`))
    .map((name) => Number(name.slice(topic.length + 1)))
    .sort((one, other) => one - other);

const isRun = (numbers: readonly number[]): boolean =>
  numbers.every((number, i) => i === 0 || number === numbers[i - 1]! + 1);

export default defineCase({
  id: 'consumer-groups/assignors',
  why: 'No consumer is idle while another one cannot keep up.',
  checks: ['CGP-015'],
  apis: consumerApis,
  since: consumerProtocolRelease,
  axes: { assignor: ['default', 'uniform', 'range'] },

  async run(context) {
    const { client, axis, expect, topicName } = context;
    const topics = [topicName('one'), topicName('other')];
    for (const topic of topics) await client.createTopic(topic, { partitions: 5 });
    const assignor = axis.assignor === 'default' ? {} : { assignor: String(axis.assignor) };
    const members = await openConsumers(context, 3, { topics, ...assignor });
    await heartbeatUntilStable(context, members, 10);
    if (axis.assignor !== 'range') {
      const sizes = members.map((member) => member.has().length).sort();
      expect('CGP-015', sizes, 'numbers of partitions').equals([3, 3, 4]);
      return;
    }
    for (const topic of topics) {
      const sizes = members.map((member) => numbersOf(member.has(), topic).length).sort();
      expect('CGP-015', sizes, 'numbers of partitions of one topic').equals([1, 2, 2]);
    }
    for (const member of members) {
      const [one, other] = topics.map((topic) => numbersOf(member.has(), topic));
      expect('CGP-015', one, 'partitions of a member in the first topic').holds(isRun, 'consecutive numbers');
      expect('CGP-015', other, 'its partitions in the other topic').equals(one);
    }
  },
});
