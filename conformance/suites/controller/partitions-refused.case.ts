import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import {
  createPartitions,
  partitionCountOf,
  sendCreatePartitions,
  untilPartitionCount,
} from '../../testkit/admin/create-partitions.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';

export default defineCase({
  id: 'controller/partitions-refused',
  why: 'Partitions cannot be removed again, so an invalid request adds none.',
  checks: ['TOP-013', 'TOP-034', 'TOP-036'],
  axes: { version: { api: 'CreatePartitions' } },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const version = Number(axis.version);
    const [fine, none] = [topicName('fine'), topicName('none')];
    await client.createTopic(fine);
    const withThreePartitions = async (name: string): Promise<string> => {
      await client.createTopic(name, { partitions: 3 });
      return name;
    };
    const topic = await eachRefusal(context, withThreePartitions, [3, 2, 0, -1], async (count, name) => {
      const codes = await createPartitions(client, [[name, count]], { version });
      expect('TOP-013', codes.get(name), `${count} partitions instead of 3`).isError('INVALID_PARTITIONS');
      return codes.get(name);
    });

    const nameMissingTopic = async (): Promise<void> => {
      const codes = await createPartitions(
        client,
        [
          [none, 2],
          [fine, 2],
        ],
        { version },
      );
      expect('TOP-013', codes.get(none), 'a topic that does not exist').isError('UNKNOWN_TOPIC_OR_PARTITION');
      expect('TOP-036', codes.get(fine), 'the other topic of the request').isError('NONE');
      const partitions = (await untilPartitionCount(client, fine, 2))?.partitions as
        | readonly unknown[]
        | undefined;
      expect('TOP-036', partitions?.length, 'partitions of the other topic').equals(2);
    };
    const nameTopicTwice = async (): Promise<void> => {
      const results = await invalidRequest(
        'TOP-034',
        'CreatePartitions',
        sendCreatePartitions(
          client,
          [
            [topic, 4],
            [fine, 3],
            [topic, 5],
          ],
          { version },
        ),
      );
      const twice = results.filter((row) => row.name === topic).map((row) => row.errorCode);
      expect('TOP-034', twice.length, 'results for a topic that is named twice').equals(1);
      expect('TOP-034', twice[0], 'a topic that is named twice').isError('INVALID_REQUEST');
      const others = results.filter((row) => row.name !== topic).map((row) => [row.name, row.errorCode]);
      expect('TOP-036', others, 'results for topics other than the duplicate').equals([[fine, NONE]]);
      if (results.some((row) => row.name === fine && row.errorCode === NONE))
        await untilPartitionCount(client, fine, 3);
      expect('TOP-034', await partitionCountOf(client, topic), 'its partitions').equals(3);
    };
    await independently(context, nameMissingTopic, nameTopicTwice);
    await client.expectAlive();
  },
});
