import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { FetchResponse } from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import { defineCase } from '../../case.ts';
import { fetchBody, readFetch } from '../../driver/client/data-requests.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';
import { leaderEpochOf, untilServed } from '../../testkit/records/list-offsets.ts';

/** Fetches at `offset`, and states that the record before it has the leader epoch `lastFetchedEpoch`. */
async function fetchAfter(
  { client, axis }: CaseContext,
  topic: { readonly name: string; readonly id: string },
  lastFetchedEpoch: number,
  offset: bigint,
) {
  const version = Number(axis.version);
  const asked = { topic: topic.name, id: topic.id, partition: 0, offset, maxWaitMs: 0, lastFetchedEpoch };
  const result = readFetch(await client.call('Fetch', version, fetchBody(version, asked)));
  const { epoch, endOffset } = (result.partition as Partial<FetchResponse.PartitionData>).divergingEpoch ?? {
    epoch: -1,
    endOffset: -1n,
  };
  return { errorCode: result.errorCode, batches: result.batches.length, diverging: [epoch, endOffset] };
}

export default defineCase({
  id: 'replication/diverging-epoch',
  why: 'A reader whose last records are not in the log would continue after records that it has never seen.',
  checks: ['REP-010'],
  needs: ['restart'],
  apis: { Metadata: 7 },
  axes: { version: { api: 'Fetch', from: 12 } },
  destructive: true,
  sharesFaults: true,

  async run(context) {
    // Offsets 0 to 2 have the old leader epoch, and 3 and 4 the current one. A Fetch that agrees with this
    // gets records. One that claims the old epoch for offset 3 is told where that epoch has ended.
    const { client, cluster, expect, topicName } = context;
    const name = topicName();
    const { topicId: id } = await client.createTopic(name);
    await fillPartition(client, name, { batches: 1, recordsEach: 3 });
    const old = await leaderEpochOf(client, name);
    await cluster.restart(await client.leaderOf(name), 'clean');
    await untilServed(client, name);
    const current = await leaderEpochOf(client, name);
    if (current === old) context.untestable('a restart of this subject begins no leader epoch');
    await fillPartition(client, name, { batches: 1, recordsEach: 2 });

    const topic = { name, id };
    await context.eachExample(
      [
        [old, 3n],
        [current, 4n],
      ] as const,
      async ([epoch, offset]) => {
        const wanted = { errorCode: NONE, batches: 1, diverging: [-1, -1n] };
        const answer = await fetchAfter(context, topic, epoch, offset);
        expect('REP-010', answer, `response at offset ${offset} after epoch ${epoch}`).equals(wanted);
      },
    );
    const wanted = { errorCode: NONE, batches: 0, diverging: [old, 3n] };
    const answer = await fetchAfter(context, topic, old, 4n);
    expect('REP-010', answer, `response at offset 4 after epoch ${old}, which ended at 3`).equals(wanted);
  },
});
