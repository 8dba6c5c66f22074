import { errorText } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { changeConfigs, SET } from '../../testkit/admin/configs.ts';
import {
  type Consumer,
  consumerApis,
  heartbeatUntil,
  openConsumers,
  untilOwned,
} from '../../testkit/groups/consumer-member.ts';
import { describeConsumers } from './described.ts';

const groupResource = 32;
/** The longest assignment interval that brokers accept by default. */
const intervalMs = 15_000;
const marginMs = 1_000;

export default defineCase({
  id: 'consumer-groups/assignment-interval',
  why: 'A large group must not keep its coordinator busy with one assignment for each member that joins.',
  checks: ['CGP-051'],
  apis: { ...consumerApis, IncrementalAlterConfigs: 0, ConsumerGroupDescribe: 0 },
  since: '4.3',

  async run(context) {
    // A member swaps one topic of its subscription within the assignment interval. It loses the dropped topic
    // at once, but gets the added one only when the interval is set to 0.
    const { client, expect, topicName, untestable } = context;
    const [kept, dropped, added] = [topicName('kept'), topicName('dropped'), topicName('added')];
    const named = [kept, dropped, added];
    for (const topic of named) await client.createTopic(topic);
    const [member] = (await openConsumers(context, 1, { named, topics: [kept, dropped] })) as [Consumer];
    // The heartbeat interval shows when the coordinator has the settings.
    const configure = async (assignmentMs: number, heartbeatMs: number): Promise<void> => {
      const [code] = await changeConfigs(
        client,
        [
          [
            groupResource,
            member.groupId,
            [
              ['consumer.assignment.interval.ms', SET, String(assignmentMs)],
              ['consumer.heartbeat.interval.ms', SET, String(heartbeatMs)],
            ],
          ],
        ],
        { api: 'IncrementalAlterConfigs' },
      );
      if (code !== 0) untestable(`the settings of the group were refused with ${errorText(code)}`);
      const look = async (): Promise<boolean> => (await member.beat()).heartbeatIntervalMs === heartbeatMs;
      if (!(await client.eventually(look, (isSet) => isSet)))
        untestable('the settings of the group have no effect (CGP-020)');
    };
    const { monotonicMs: startMs } = await client.now();
    await untilOwned(context, member, [`${kept}-0`, `${dropped}-0`]);
    await configure(intervalMs, 7_000);

    member.options = { topics: [kept, added] };
    await member.beat();
    const told = member.has();
    await member.beat();
    const { groupState } = await describeConsumers(client, member.groupId);
    if ((await client.now()).monotonicMs - startMs > intervalMs - marginMs)
      untestable('the requests took so long that the interval may have passed');
    expect('CGP-051', told, 'partitions in the response to the new subscription').equals([`${kept}-0`]);
    expect(
      'CGP-051',
      [groupState, member.has()],
      'state and partitions after the confirmation',
      'cluster-state',
    ).equals(['Assigning', [`${kept}-0`]]);

    await configure(0, 8_000);
    const wanted = [`${kept}-0`, `${added}-0`].sort();
    expect('CGP-051', await heartbeatUntil(context, member, wanted), 'partitions without an interval').equals(
      wanted,
    );
  },
});
