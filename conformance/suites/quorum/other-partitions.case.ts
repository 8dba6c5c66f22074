import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  ControllerConnection,
  metadataFetch,
  metadataTopic,
  observerId,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { firstErrorIn } from '../../testkit/cluster/no-effect.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import type { Tree } from '../../wire/tree.ts';

/** A request about the metadata log. It has epoch 0, so it could not disturb the quorum. */
const ofLog = (partition: Tree): Tree => ({
  topics: [{ topicName: metadataTopic, partitions: [{ partitionIndex: 0, ...partition }] }],
});

const requests = [
  ['QUO-050', 'Vote', ofLog({ replicaId: 99, preVote: true }), 'INVALID_REQUEST'],
  ['QUO-050', 'BeginQuorumEpoch', ofLog({ leaderId: 99 }), 'INVALID_REQUEST'],
  ['QUO-050', 'EndQuorumEpoch', ofLog({ leaderId: 99 }), 'INVALID_REQUEST'],
  ['QUO-076', 'Fetch', metadataFetch(observerId, {}, {}), 'INVALID_REQUEST'],
  ['QUO-094', 'DescribeQuorum', ofLog({}), 'UNKNOWN_TOPIC_OR_PARTITION'],
] as const;

export default defineCase({
  id: 'quorum/other-partitions',
  why: 'A controller that checks only the first partition of a request would respond for one that it does not have.',
  checks: ['QUO-050', 'QUO-094', 'QUO-076'],
  since: '4.0',
  controllers: 1,
  config: fakeBrokerConfig,

  async run(context) {
    // Add a second partition or topic to each quorum request. The controller must refuse it.
    const controller = await ControllerConnection.open(context, (await untilQuorumLeader(context)).leader);
    await context.eachExample(requests, async ([id, api, body, error]) => {
      const [topic = {}] = asList(body.topics);
      const [partition = {}] = asList(topic.partitions);
      const second = { ...partition, [api === 'Fetch' ? 'partition' : 'partitionIndex']: 1 };
      const shapes = {
        'a second partition': [{ ...topic, partitions: [partition, second] }],
        'a second topic': [topic, { ...topic, partitions: [second] }],
      };
      await context.eachExample(Object.entries(shapes), async ([what, topics]) => {
        const errorCode = firstErrorIn(await controller.request(api, { ...body, topics }));
        context.expect(id, errorCode, `error code of ${api} with ${what}`).isError(error);
      });
    });
    await context.client.expectAlive();
  },
});
