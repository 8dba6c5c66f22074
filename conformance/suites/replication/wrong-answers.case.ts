import { errorCodes } from '../../../spec/protocol/errors.ts';
import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { brokerSetting } from '../../testkit/admin/broker-settings.ts';
import { fakeBrokerConfig } from '../../testkit/peers/fake-broker.ts';
import { FakeLeader } from '../../testkit/peers/fake-leader.ts';
import { batch, concat } from '../../testkit/records/batches.ts';
import { encodeMessage } from '../../testkit/records/legacy-messages.ts';
import type { BatchSpec } from '../../wire/batch.ts';

/** Builds the batch that the follower needs next, at offset 2. `spec` replaces fields of its header. */
const next = (spec: BatchSpec = {}, count = 1): Uint8Array =>
  batch(new Array(count).fill({ value: 'next' }), { baseOffset: 2n, partitionLeaderEpoch: 0, ...spec });

/** Records that a follower with the offsets 0 and 1 must not append. */
const damaged: Readonly<Record<string, Uint8Array>> = {
  'a wrong checksum': next({ crc: 1 }),
  'an old message with a wrong checksum': encodeMessage(1, { offset: 2n, value: 'next', crc: 1 }),
  'format 3': next({ magic: 3 }),
  'format −1': next({ magic: -1 }),
  'a length of 13': next({ batchLength: 13 }),
  'a length below that of a header': next({ batchLength: 48 }).slice(0, 60),
  'an offset that it has': next({ baseOffset: 1n }),
  'offsets across its end': next({ baseOffset: 1n }, 3),
  'only a part of a batch': next().slice(0, -1),
};

const retriableErrors = ['NOT_LEADER_OR_FOLLOWER', 'UNKNOWN_LEADER_EPOCH', 'KAFKA_STORAGE_ERROR'] as const;

export default defineCase({
  id: 'replication/wrong-answers',
  why: 'One invalid response from a leader must neither reach the log of a follower nor stop replication.',
  checks: ['REP-004', 'REP-012', 'REP-021'],
  since: '3.9',
  controllers: 1,
  needs: ['listen'],
  apis: { Fetch: 11 },
  config: fakeBrokerConfig,

  async run(context) {
    // The case acts as the leader of a real follower with two records. It answers with retriable errors, with
    // offsets that the follower must not adopt, and with damaged batches. The follower must keep its log
    // valid and go on fetching.
    const { client, expect, topicName } = context;
    const leader = await FakeLeader.of(context, topicName());
    leader.epochs = [0, 0];
    await leader.untilCopied();
    const known = async (): Promise<bigint[]> => {
      const { logStartOffset, highWatermark } = await client.fetch(leader.topic, 0, 2n, { maxWaitMs: 0 });
      return [logStartOffset, highWatermark];
    };

    const nextOffset = async (): Promise<bigint | undefined> => (await leader.eventually())?.fetchOffset;

    const backoffMs = Number((await brokerSetting(context, 'replica.fetch.backoff.ms')) ?? 0);
    for (const error of retriableErrors) {
      const before = await client.now();
      await leader.answerWith({ errorCode: errorCodes[error], records: next(), highWatermark: 2n });
      const offset = await nextOffset();
      const waitedMs = (await client.now()).monotonicMs - before.monotonicMs;
      expect('REP-021', [offset, ...(await known())], `offsets after ${error}`, 'offset').equals([
        2n,
        0n,
        0n,
      ]);
      expect('REP-021', waitedMs, `milliseconds until the Fetch after ${error}`, 'duration').atLeast(
        0.9 * backoffMs,
      );
    }

    // The log start offset of the follower never falls, and its high watermark stops at its log end offset.
    for (const [logStartOffset, highWatermark, wanted] of [
      [1n, 1n, [1n, 1n]],
      [0n, 9n, [1n, 2n]],
    ] as const) {
      await leader.answerWith({ logStartOffset, highWatermark });
      await leader.waitFor(preparation('the next Fetch'));
      const what = `log start offset and high watermark after an answer with ${logStartOffset} and ${highWatermark}`;
      expect('REP-012', await known(), what).equals(wanted);
    }

    leader.highWatermark = 2n;
    for (const [what, records] of Object.entries(damaged)) {
      await leader.answerWith({ records });
      // An Apache follower gives up a partition with wrong offsets until the next leader epoch.
      await leader.nextEpoch();
      const position = await leader.eventually((one) => one.currentLeaderEpoch === leader.leaderEpoch);
      expect(
        'REP-004',
        [position?.fetchOffset, position?.currentLeaderEpoch],
        `fetch offset and leader epoch after ${what}`,
      )
        .equals([2n, leader.leaderEpoch])
        .orStop();
    }

    await leader.answerWith({ records: concat(next(), next({ baseOffset: 3n }).slice(0, 20)) });
    const baseOffset = (await nextOffset()) ?? -1n;
    expect('REP-004', baseOffset, 'fetch offset after a batch and a part of the next')
      .oneOf([2n, 3n])
      .orStop();

    const overlapping = concat(next({ baseOffset }, 2), next({ baseOffset }));
    await leader.answerWith({ records: overlapping, divergingEpoch: { epoch: -1, endOffset: -1n } });
    await leader.nextEpoch();
    expect('REP-004', await nextOffset(), 'fetch offset after two batches with the same base offset').oneOf([
      baseOffset,
      baseOffset + 2n,
    ]);
  },
});
