import {
  NOT_LEADER_OR_FOLLOWER,
  UNKNOWN_TOPIC_OR_PARTITION,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { produceBody } from '../../driver/client/data-requests.ts';
import { brokerThatKnows, expectLeaderHint } from '../../testkit/cluster/leader-hints.ts';
import { partitionState, untilInSync } from '../../testkit/cluster/replicas.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'produce/leader-hint',
  why: 'A producer sends its records to the broker that the response names, without requesting Metadata.',
  checks: ['PRD-033', 'PRD-034'],
  nodes: 3,
  apis: { Metadata: 7 },
  axes: { version: { api: 'Produce', from: 10 } },
  minEvidence: { hints: 1 },

  async run(context) {
    // Send Produce to each broker that does not lead the partition. With NOT_LEADER_OR_FOLLOWER it must name
    // the current leader, as Metadata does.
    const { client, cluster, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    const wanted = { replicas: cluster.nodes.slice(0, 2), mayBeElsewhere: true };
    const { topicId } = await client.createTopic(topic, wanted);
    const { replicas } = await partitionState(client, topic);
    const state = await untilInSync(client, topic, replicas);
    const bytes = batch(records(1, await wallClock(client)));
    const body = produceBody(version, { topic, id: topicId, partition: 0, records: bytes });
    const partitionIn = (response: Tree): Tree =>
      ((response.responses as readonly Tree[])[0]!.partitionResponses as readonly Tree[])[0]!;
    await context.eachExample(
      cluster.nodes.filter((id) => id !== state.leader),
      async (node) => {
        const connection = await brokerThatKnows(client, node, topic, state);
        // A broker shows a partition in Metadata a moment before it has its replica.
        const response = await client.eventually(
          async () => await connection.call('Produce', version, body),
          (one) => partitionIn(one).errorCode !== UNKNOWN_TOPIC_OR_PARTITION,
        );
        const partition = partitionIn(response);
        if (partition.errorCode !== NOT_LEADER_OR_FOLLOWER) return;
        const from = replicas.includes(node) ? 'a follower' : 'a broker without a replica';
        await expectLeaderHint(
          context,
          { given: 'PRD-033', right: 'PRD-034' },
          { response, partition, from },
          state,
        );
      },
    );
  },
});
