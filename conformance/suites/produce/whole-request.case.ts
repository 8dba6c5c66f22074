import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, concat, records } from '../../testkit/records/batches.ts';
import type { BatchSpec } from '../../wire/batch.ts';

/** The records for partition 0 (by default a valid batch) and for partition 1, whose batch is faulty. */
interface Row {
  readonly first?: Uint8Array;
  readonly second: Uint8Array;
  readonly transactionalId?: string;
  /** Whether the fault makes the broker refuse both partitions. */
  readonly failsAll: boolean;
}

function rows(now: bigint): Readonly<Record<string, Row>> {
  const made = (spec: BatchSpec = {}): Uint8Array => batch(records(1, now), spec);
  const cut = (batchLength: number): Uint8Array => made({ batchLength }).slice(0, 12 + batchLength);
  const inTransaction = (producerId: bigint, producerEpoch: number): Uint8Array =>
    made({ producerId, producerEpoch, baseSequence: 0, transactional: true });
  const twoProducers = { first: inTransaction(7n, 0), transactionalId: 'two', failsAll: true };
  return {
    'a length of 13': { second: made({ batchLength: 13 }), failsAll: true },
    'a length of 13 and nothing else': { second: made({ batchLength: 13 }).slice(0, 12), failsAll: true },
    'format 3': { second: made({ magic: 3 }), failsAll: true },
    'format −1': { second: made({ magic: -1 }), failsAll: true },
    'format 3 and nothing else': { second: made({ magic: 3 }).slice(0, 17), failsAll: true },
    'a transaction without an id': { second: inTransaction(7n, 0), failsAll: true },
    'another producer id': { ...twoProducers, second: inTransaction(8n, 0) },
    'another producer epoch': { ...twoProducers, second: inTransaction(7n, 1) },
    'a batch that ends before its length': {
      second: made({ batchLength: 13 }).slice(0, 11),
      failsAll: false,
    },
    'a batch that ends before its format': { second: made({ magic: 3 }).slice(0, 16), failsAll: false },
    'a batch that is shorter than its header': { second: cut(48), failsAll: false },
    'format 3 in a second batch': { second: concat(made(), made({ magic: 3 })), failsAll: false },
  };
}

export default defineCase({
  id: 'produce/whole-request',
  why: 'A producer retries the batch of a partition that got an error, so no such batch may be in the log.',
  checks: ['PRD-035'],
  since: '3.9',

  async run({ client, cluster, expect, topicName, eachExample }) {
    // Produce to two partitions, with a fault in the second. Some faults fail the whole request, and others
    // only that partition. A partition is appended to exactly if it gets no error.
    const topic = topicName();
    await client.createTopic(topic, { partitions: 2, replicas: [cluster.nodes[0]!] });
    const now = await wallClock(client);
    const sound = batch(records(1, now));
    const ends = async (): Promise<[bigint, bigint]> => [
      await readEndOffset(client, topic, 0),
      await readEndOffset(client, topic, 1),
    ];
    await eachExample(
      Object.entries(rows(now)),
      async ([what, { first = sound, second, transactionalId = null, failsAll }]) => {
        const [firstEnd, secondEnd] = await ends();
        const partitionData = [first, second].map((bytes, index) => ({ index, records: bytes }));
        const body = {
          transactionalId,
          acks: -1,
          timeoutMs: 15_000,
          topicData: [{ name: topic, partitionData }],
        };
        const answer = await client.call('Produce', client.version('Produce', 11), body);
        const results = answer.responses.flatMap((one) => one.partitionResponses);
        const [one, other] = [0, 1].map(
          (index) => results.find((result) => result.index === index)?.errorCode,
        );
        expect('PRD-035', other, `error code for ${what}`, 'error').notEquals(NONE);
        expect('PRD-035', one, `error code of the other partition for ${what}`, 'error').equals(
          failsAll ? other : NONE,
        );
        if (transactionalId !== null)
          expect('PRD-035', one, `error code for ${what}`).isError('INVALID_PRODUCER_ID_MAPPING');
        expect('PRD-035', await ends(), `log end offsets after ${what}`, 'offset').equals([
          failsAll ? firstEnd : firstEnd + 1n,
          secondEnd,
        ]);
      },
    );
    await client.expectAlive();
  },
});
