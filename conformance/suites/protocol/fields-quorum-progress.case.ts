import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  ControllerConnection,
  metadataFetch,
  metadataTopic,
  untilQuorumLeader,
} from '../../testkit/cluster/controllers.ts';
import { unusedBrokerId, uuidOf } from '../../testkit/peers/fake-broker.ts';
import { longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Tree } from '../../wire/tree.ts';
import { describeQuorumBody, expectControllerAnswer } from './controller-questions.ts';
import { expectFields, fieldValues, nearTime } from './response-fields.ts';

const [voters, observers] = ['topics.partitions.currentVoters', 'topics.partitions.observers'];

/** The response with only this node among its observers. */
const withObserver = (answer: Tree, id: number): Tree => ({
  topics: [
    {
      partitions: [
        { observers: (fieldValues(answer, observers) as Tree[]).filter((row) => row?.replicaId === id) },
      ],
    },
  ],
});

export default defineCase({
  id: 'protocol/fields-quorum-progress',
  why: 'An operator uses DescribeQuorum to check that a node has caught up before adding it as a voter or stopping another.',
  checks: ['RSP-010', 'RSP-012'],
  since: '3.9',
  controllers: 3,
  config: longQuorumTimeouts,

  async run(context) {
    // Once the quorum is idle, DescribeQuorum must show the voters and a broker at the high watermark, with
    // recent times. A fake observer that has fetched from offset 0 must appear with that offset and its
    // directory id.
    const { client, cluster, expect } = context;
    const { leader, epoch } = await untilQuorumLeader(context);
    const controller = await ControllerConnection.open(context, leader);
    const describeQuorum = ['DescribeQuorum', controller.version('DescribeQuorum')] as const;
    await expectControllerAnswer(context, 'RSP-010', [controller, 'DescribeQuorum'], {
      body: describeQuorumBody,
      expected: {
        errorCode: [NONE],
        'topics.topicName': [metadataTopic],
        'topics.partitions.partitionIndex': [0],
      },
    });

    const [id, replicaDirectoryId] = [unusedBrokerId(context), uuidOf('observer')];
    await controller.request(
      'Fetch',
      metadataFetch(id, { currentLeaderEpoch: epoch, replicaDirectoryId }, {}),
    );
    const broker = cluster.nodes[0]!;
    const ends = (answer: Tree): unknown[] => [
      ...fieldValues(answer, `${voters}.logEndOffset`),
      ...fieldValues(withObserver(answer, broker), `${observers}.logEndOffset`),
    ];
    const atRest = (answer: Tree): unknown[] =>
      [broker, ...cluster.controllers].flatMap(() => fieldValues(answer, 'topics.partitions.highWatermark'));
    const answer = await client.eventually(
      async () => await controller.request('DescribeQuorum', describeQuorumBody),
      (tree) => ends(tree).join() === atRest(tree).join(),
    );
    expect('RSP-012', ends(answer), 'log end offsets of the voters and a broker')
      .equals(atRest(answer))
      .orStop();

    const now = nearTime(Number(await wallClock(client)));
    expectFields(context, 'RSP-012', describeQuorum, answer, {
      'nodes.nodeId': cluster.controllers,
      [`${voters}.lastFetchTimestamp`]: now,
      [`${voters}.lastCaughtUpTimestamp`]: now,
    });
    expectFields(context, 'RSP-012', describeQuorum, withObserver(answer, broker), {
      [`${observers}.lastFetchTimestamp`]: now,
      [`${observers}.lastCaughtUpTimestamp`]: now,
    });
    expectFields(context, 'RSP-012', describeQuorum, withObserver(answer, id), {
      [`${observers}.replicaDirectoryId`]: [replicaDirectoryId],
      [`${observers}.logEndOffset`]: [0n],
    });
  },
});
