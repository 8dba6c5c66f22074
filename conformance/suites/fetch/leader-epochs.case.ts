/**
 * Fetches with the current leader epoch, with none, and with later and earlier ones. Only the first two get
 * records.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { MetadataResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { metadataRequest, metadataUntil, topicNamed } from '../../testkit/cluster/metadata.ts';
import { fillPartition, offsetsInResponse } from '../../testkit/records/fetches.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'fetch/leader-epochs',
  why: 'A consumer with outdated metadata must not read from a different history of the log.',
  checks: ['FET-010'],
  apis: { Fetch: 9, Metadata: 7 },
  axes: { version: { api: 'Fetch', from: 9 } },

  async run({ client, expect, axis, topicName, eachExample }) {
    const topic = topicName();
    await client.createTopic(topic);
    await fillPartition(client, topic, { batches: 1, recordsEach: 2 });
    const asked = client.version('Metadata', 9);
    const epochOf = (answer: MetadataResponse): number =>
      ((topicNamed(answer, topic)?.partitions as readonly Tree[] | undefined)?.[0]?.leaderEpoch ??
        -1) as number;
    const epoch = epochOf(
      await metadataUntil(client, asked, metadataRequest(asked, [topic]), (answer) => epochOf(answer) >= 0),
    );

    const version = Number(axis.version);
    const ask = (currentLeaderEpoch: number) =>
      client.fetch(topic, 0, 0n, { version, currentLeaderEpoch, maxWaitMs: 0 });
    await eachExample([-1, epoch], async (accepted) => {
      const result = await ask(accepted);
      expect(
        'FET-010.2',
        [result.errorCode, offsetsInResponse(result).length],
        `error code and records with epoch ${accepted}`,
        ['error', 'records'],
      ).equals([NONE, 2]);
    });

    const refused: [number, string][] = [
      [epoch + 1, 'UNKNOWN_LEADER_EPOCH'],
      [epoch + 1_000, 'UNKNOWN_LEADER_EPOCH'],
    ];
    if (epoch > 0) refused.push([epoch - 1, 'FENCED_LEADER_EPOCH']);
    await eachExample(refused, async ([wrong, error]) => {
      const result = await ask(wrong);
      expect(
        'FET-010.1',
        result.errorCode,
        `error code with epoch ${wrong} when the leader epoch is ${epoch}`,
      ).isError(error);
      expect(
        'FET-010.1',
        result.records.length,
        `bytes of records for the wrong leader epoch ${wrong}`,
        'detail',
      ).equals(0);
    });
  },
});
