import { defineCase } from '../../case.ts';
import { preparation } from '../../driver/waits.ts';
import { longSessionSettings } from '../../testkit/admin/move-leader.ts';
import { TxnWriter } from '../../testkit/producers/writers.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { fetchCommitted } from '../../testkit/tiered/committed-rows.ts';
import type { Row } from '../../testkit/tiered/rows.ts';
import { isRetriableError, tieringLimits } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';
import { moveToNewReplica } from './leaders.ts';

/** A batch has about this many bytes besides the value of its record. */
const overheadBytes = 80;

export default defineCase({
  id: 'tiered/new-replica-producers',
  why: 'A new replica sees the end of a transaction without its beginning, and no batch of an earlier producer.',
  checks: ['TIR-044'],
  since: '3.9',
  needs: ['remote'],
  nodes: 3,
  optionalConfig: longSessionSettings,
  apis: { AlterPartitionReassignments: 0, Fetch: 4, InitProducerId: 0 },

  async run(context) {
    // An idempotent batch and the beginning of an aborted transaction are only remote when the partition
    // moves to a new replica. That replica must hide the aborted records, and recognize a retry of the batch.
    const { client, cluster, expect, untestable } = context;
    const [first, added] = cluster.nodes as [number, number];
    const topic = await TieredTopic.create(context, { replicas: [first] });
    const numbered = topic.nextBatch({ spec: { ...(await client.initProducerId()), baseSequence: 0 } });
    topic.noteStored(numbered, (await client.store(topic.name, 0, numbered)).baseOffset);
    await topic.write(2);
    const writer = await TxnWriter.open(context, topic.name, 'writer');
    const aborted: bigint[] = [];
    while (aborted.length < 9) aborted.push(await writer.add(1, topic.batchBytes - overheadBytes));
    const marker = await writer.end(false);
    await topic.untilRemote(aborted[7]!);
    if (!(await moveToNewReplica(context, topic, added))) untestable('the reassignment has not ended');

    const delivered: Row[] = [];
    for (let offset = 0n; offset <= marker.baseOffset;) {
      const answer = await fetchCommitted(topic, offset);
      expect('TIR-044.1', answer.errorCode, `error code at offset ${offset}`).isError('NONE').orStop();
      expect('TIR-044.1', answer.next, `end of the batches from offset ${offset} on`)
        .atLeast(offset + 1n)
        .orStop();
      delivered.push(...answer.delivered);
      offset = answer.next;
    }
    const isAborted = ({ offset }: Row): boolean => aborted.includes(offset);
    const abortedOffsets = delivered.filter(isAborted).map(({ offset }) => offset);
    expect('TIR-044.1', abortedOffsets, 'offsets of aborted records that a consumer gets', {
      compares: 'records',
      key: 'aborted-offsets',
    }).equals([]);
    expect(
      'TIR-044.1',
      delivered.filter((row) => !isAborted(row)),
      'the other records',
      'records',
    ).equals(topic.written());

    const end = await topic.offset(offsetSpec.latest);
    const repeat = async (): Promise<number> => (await client.produce(topic.name, 0, numbered)).errorCode;
    await client.waitFor(
      preparation('the new leader to accept Produce'),
      repeat,
      (errorCode) => !isRetriableError(errorCode),
      tieringLimits(context),
    );
    const copies = (await topic.read(typeof end === 'bigint' ? end : marker.baseOffset + 1n)).length;
    expect('TIR-044.2', copies, 'number of records that a repeated batch appends', {
      compares: 'records',
      key: 'repeated-batch',
    }).equals(0);
  },
});
