import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import { untilQuorumLeader } from '../../testkit/cluster/controllers.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { FakeVoter } from '../../testkit/peers/fake-voter.ts';
import { longQuorumTimeouts } from '../../testkit/peers/voters.ts';
import type { Tree } from '../../wire/tree.ts';

/** The id of a node that is no voter: what it claims to have is not counted. */
const observer = 99;
const pieceBytes = 500;
const mostTopics = 50;

export default defineCase({
  id: 'quorum/snapshot',
  why: 'A new node gets the state of the cluster from a snapshot, however large that is.',
  checks: ['QUO-059', 'QUO-060', 'QUO-066'],
  controllers: 3,
  needs: ['dataDir'],
  config: { ...longQuorumTimeouts, 'metadata.log.max.record.bytes.between.snapshots': '2000' },
  destructive: true,
  minEvidence: { pieces: 2, refused: 8 },

  async run(context) {
    // Once the leader has a snapshot, a Fetch from offset 0 must return its id. FetchSnapshot must return the
    // same bytes whole and in chunks, and refuse invalid requests.
    const { client, expect, evidence, topicName, untestable } = context;
    const { leader, epoch } = await untilQuorumLeader(context);
    const voter = await FakeVoter.open(context, { id: observer, node: leader });
    for (let topics = 0; (await snapshotsOf(context, leader)).length === 0; topics++) {
      if (topics === mostTopics) untestable('the controller wrote no snapshot');
      await client.createTopic(topicName(String(topics)));
    }
    // The file of a snapshot can be there a moment before the leader uses it.
    const first = await client.eventually(
      async () => (await voter.fetch({ currentLeaderEpoch: epoch, fetchOffset: 0n })).partition,
      ({ snapshotId }) => ((snapshotId as Tree).endOffset as bigint) >= 0n,
    );
    const named = ((first.snapshotId as Tree).endOffset as bigint).toString();
    expect('QUO-060', named, 'end offset of snapshot_id')
      .oneOf(await snapshotsOf(context, leader))
      .orStop();
    expect(
      'QUO-060',
      (first.records as Uint8Array | null)?.length ?? 0,
      'bytes of records returned with snapshot_id',
    ).equals(0);

    const wanted = { currentLeaderEpoch: epoch, snapshotId: first.snapshotId as Tree };
    const whole = await voter.fetchSnapshot(wanted);
    const size = whole.partition.size as bigint;
    const bytes = Buffer.from(whole.partition.unalignedRecords as Uint8Array);
    expect('QUO-059', [whole.errorCode, size], 'error code and size', ['error', 'other']).equals([
      NONE,
      BigInt(bytes.length),
    ]);
    const pieces: Uint8Array[] = [];
    for (let position = 0; position < bytes.length; position += pieces.at(-1)!.length || bytes.length) {
      const answer = await voter.fetchSnapshot(
        { ...wanted, position: BigInt(position) },
        { maxBytes: pieceBytes },
      );
      pieces.push(answer.partition.unalignedRecords as Uint8Array);
      expect('QUO-059', pieces.at(-1)!.length, `bytes of the chunk at ${position}`).atMost(pieceBytes);
      evidence('pieces');
    }
    expect(
      'QUO-059',
      Buffer.concat(pieces).equals(bytes),
      'whether the chunks form the whole snapshot',
    ).equals(true);

    const { endOffset } = first.snapshotId as { readonly endOffset: bigint };
    const refusals: readonly (readonly [string, string, Tree])[] = [
      [
        'a snapshot that does not exist',
        'SNAPSHOT_NOT_FOUND',
        { snapshotId: { endOffset: endOffset + 1n, epoch } },
      ],
      [
        'a snapshot of an earlier epoch',
        'SNAPSHOT_NOT_FOUND',
        { snapshotId: { endOffset, epoch: epoch - 1 } },
      ],
      ['the position after the last byte', 'POSITION_OUT_OF_RANGE', { position: size }],
      ['a negative position', 'POSITION_OUT_OF_RANGE', { position: -1n }],
    ];
    await context.eachExample(refusals, async ([what, error, changed]) => {
      const { errorCode } = await voter.fetchSnapshot({ ...wanted, ...changed });
      // Apache Kafka 4.3.1 answers most of these with UNKNOWN_SERVER_ERROR.
      expect('QUO-059', errorCode, `error code for ${what}, such as ${error}`, 'error').notEquals(NONE);
      evidence('refused');
    });
    const misdirected: readonly (readonly [string, string, Tree, Tree])[] = [
      ['another cluster id', 'INCONSISTENT_CLUSTER_ID', {}, { clusterId: uuidOf('another cluster') }],
      ['another topic', 'UNKNOWN_TOPIC_OR_PARTITION', {}, { topicName: 'another-topic' }],
      ['an earlier epoch', 'FENCED_LEADER_EPOCH', { currentLeaderEpoch: epoch - 1 }, {}],
      ['a later epoch', 'UNKNOWN_LEADER_EPOCH', { currentLeaderEpoch: epoch + 1 }, {}],
    ];
    await context.eachExample(misdirected, async ([what, error, partition, request]) => {
      const { errorCode } = await voter.fetchSnapshot({ ...wanted, ...partition }, request);
      // Apache Kafka 4.3.1 answers most of these with UNKNOWN_SERVER_ERROR.
      expect('QUO-066', errorCode, `error code for ${what}, such as ${error}`, 'error').notEquals(NONE);
      evidence('refused');
    });
    await client.expectAlive();
  },
});

/** The end offsets in the names of the snapshots on the disk of a controller. */
async function snapshotsOf({ cluster }: CaseContext, node: number): Promise<string[]> {
  const files = await cluster.disk(node).list('__cluster_metadata-0');
  const ends = files.map(({ name }) => /^(\d{20})-\d{10}\.checkpoint$/.exec(name)?.[1]);
  return ends.flatMap((end) => (end === undefined || BigInt(end) === 0n ? [] : [BigInt(end).toString()]));
}
