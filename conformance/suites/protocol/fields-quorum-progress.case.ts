import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  ControllerConnection,
  metadataFetch,
  metadataTopic,
  untilLed,
} from '../../testkit/cluster/controllers.ts';
import { unusedId, uuidOf } from '../../testkit/peers/fake-broker.ts';
import { patient } from '../../testkit/peers/voters.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import type { Tree } from '../../wire/tree.ts';
import { askController, metadataLog } from './controller-questions.ts';
import { expectFields, near, valuesAt } from './response-fields.ts';

const [voters, observers] = ['topics.partitions.currentVoters', 'topics.partitions.observers'];

/** The response with only this node among its observers. */
const withObserver = (answer: Tree, id: number): Tree => ({
  topics: [
    {
      partitions: [
        { observers: (valuesAt(answer, observers) as Tree[]).filter((row) => row?.replicaId === id) },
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
  config: patient,

  async run(context) {
    // Once the quorum is idle, DescribeQuorum must show the voters and a broker at the high watermark, with
    // recent times. A fake observer that has fetched from offset 0 must appear with that offset and its
    // directory id.
    const { client, cluster, expect } = context;
    const { leader, epoch } = await untilLed(context);
    const controller = await ControllerConnection.open(context, leader);
    const describeQuorum = ['DescribeQuorum', controller.version('DescribeQuorum')] as const;
    await askController(context, 'RSP-010', [controller, 'DescribeQuorum'], {
      body: metadataLog,
      expected: {
        errorCode: [NONE],
        'topics.topicName': [metadataTopic],
        'topics.partitions.partitionIndex': [0],
      },
    });

    const [id, replicaDirectoryId] = [unusedId(context), uuidOf('observer')];
    await controller.request(
      'Fetch',
      metadataFetch(id, { currentLeaderEpoch: epoch, replicaDirectoryId }, {}),
    );
    const broker = cluster.nodes[0]!;
    const ends = (answer: Tree): unknown[] => [
      ...valuesAt(answer, `${voters}.logEndOffset`),
      ...valuesAt(withObserver(answer, broker), `${observers}.logEndOffset`),
    ];
    const atRest = (answer: Tree): unknown[] =>
      [broker, ...cluster.controllers].flatMap(() => valuesAt(answer, 'topics.partitions.highWatermark'));
    const answer = await client.eventually(
      async () => await controller.request('DescribeQuorum', metadataLog),
      (tree) => ends(tree).join() === atRest(tree).join(),
    );
    expect('RSP-012', ends(answer), 'log end offsets of the voters and a broker')
      .equals(atRest(answer))
      .orStop();

    const now = near(Number(await wallClock(client)));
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
