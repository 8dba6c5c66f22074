/**
 * Partitions, batches, producers and transactions for the cases that create hundreds of each. `add` creates
 * the one with a given number, and writes that number as the key of a record. `served` returns the numbers
 * that the cluster still serves.
 */
import { DUPLICATE_SEQUENCE_NUMBER, NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import type { ProduceResult } from '../../../driver/client/client.ts';
import { fetchBody, produceBody, readProduce } from '../../../driver/client/data-requests.ts';
import { partitionErrors } from '../../../driver/client/retriable-errors.ts';
import { batchesOf, type FetchedRow } from '../../../testkit/cluster/partition-requests.ts';
import { IdempotentProducer } from '../../../testkit/producers/idempotent-producer.ts';
import { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import { wallClock } from '../../../testkit/records/appends.ts';
import { batch } from '../../../testkit/records/batches.ts';
import { isCommitted } from '../../../testkit/records/read-committed.ts';
import { lastOffset, type RecordSpec } from '../../../wire/batch.ts';
import { labelOf } from '../../../wire/labels.ts';
import { askingEach, type OpenResources } from './resources.ts';
import type { Sender } from './sender.ts';
import { createdPartition, newPartition, numberedPartition, type Place } from './topics.ts';

/** Where a reader is in a partition. */
interface Position extends Place {
  readonly offset: bigint;
}

async function recordsOf({ context }: Sender, number: number, valueBytes = 0): Promise<RecordSpec[]> {
  const value = `v${number}`.padEnd(valueBytes, 'x');
  return [{ key: String(number), value, timestamp: await wallClock(context.client) }];
}

async function write(sender: Sender, place: Place, records: Uint8Array): Promise<ProduceResult> {
  const version = sender.context.client.version('Produce', 11);
  const body = produceBody(version, { ...place, id: '', records });
  const handled = new Set([DUPLICATE_SEQUENCE_NUMBER]);
  return readProduce(await sender.send(['Produce', version, body], { handled }));
}

/** Sends one Fetch for all positions, and returns the row of each. */
async function fetchAt(
  sender: Sender,
  node: number,
  positions: readonly Position[],
  isolationLevel: number,
): Promise<(FetchedRow | undefined)[]> {
  const version = sender.context.client.version('Fetch', 12);
  const bodyOf = (position: Position) => fetchBody(version, { ...position, id: '', isolationLevel });
  const topics = [...Map.groupBy(positions, ({ topic }) => topic)].map(([topic, own]) => ({
    topic,
    partitions: own.flatMap((position) => bodyOf(position).topics![0]!.partitions!),
  }));

  const body = { ...bodyOf(positions[0]!), topics };
  const { responses } = await sender.send(['Fetch', version, body], { node, handled: partitionErrors });
  return positions.map(({ topic, partition }) =>
    responses
      .flatMap((each) => (each.topic === topic ? each.partitions : []))
      .find(({ partitionIndex }) => partitionIndex === partition),
  );
}

/**
 * Reads the partitions as a consumer does, with one Fetch for each leader, until a round of requests brings
 * no further record. Returns the numbers of the records.
 */
async function numbersIn(sender: Sender, places: readonly Place[], isolationLevel = 0): Promise<Set<number>> {
  const numbers = new Set<number>();
  const open = new Set(places.map((place) => ({ ...place, offset: 0n, leader: -1 })));

  for (let hasAdvanced = true; hasAdvanced;) {
    hasAdvanced = false;
    for (const each of open) each.leader = await sender.leaderOf(each.topic, each.partition, false);

    for (const [leader, positions] of Map.groupBy([...open], (each) => each.leader)) {
      const rows = await fetchAt(sender, leader, positions, isolationLevel);
      for (const [at, position] of positions.entries()) {
        const row = rows[at];
        if (row?.errorCode) await sender.leaderOf(position.topic, position.partition, true);
        const fetched = batchesOf(row);
        if (!row || fetched.length === 0 || lastOffset(fetched.at(-1)!) < position.offset) continue;

        hasAdvanced = true;
        for (const { records } of fetched.filter(isCommitted(row.abortedTransactions ?? [])))
          for (const { key } of records) if (key) numbers.add(Number(labelOf(key)));
        position.offset = lastOffset(fetched.at(-1)!) + 1n;
        if (position.offset >= row.highWatermark) open.delete(position);
      }
    }
  }
  return numbers;
}

async function storedAmong(
  sender: Sender,
  places: readonly Place[],
  numbers: readonly number[],
): Promise<number[]> {
  const stored = await numbersIn(sender, places);
  return numbers.filter((number) => stored.has(number));
}

async function newProducer(sender: Sender, { topic }: Place): Promise<IdempotentProducer> {
  const id = await sender.call('InitProducerId', 5, { transactionalId: null, transactionTimeoutMs: 60_000 });
  return new IdempotentProducer(sender.context.client, topic, id);
}

export const partitions: OpenResources = async (sender) => ({
  add: async (number) =>
    await write(sender, await createdPartition(sender, number), batch(await recordsOf(sender, number))),
  served(numbers) {
    const places = numbers.map((number) => numberedPartition(sender, number));
    return storedAmong(sender, places, numbers);
  },
});

export const batches =
  (valueBytes: number): OpenResources =>
  async (sender) => {
    const place = await newPartition(sender, `batches-${valueBytes}`);
    return {
      add: async (number) => await write(sender, place, batch(await recordsOf(sender, number, valueBytes))),
      served: (numbers) => storedAmong(sender, [place], numbers),
    };
  };

/** Many batches of a few idempotent producers, one for each concurrent task. */
export const sequences: OpenResources = async (sender) => {
  const place = await newPartition(sender, 'sequences');
  const ofTasks: IdempotentProducer[] = [];
  return {
    async add(number, task) {
      ofTasks[task] ??= await newProducer(sender, place);
      await write(sender, place, ofTasks[task].nextBatch(await recordsOf(sender, number)));
    },
    served: (numbers) => storedAmong(sender, [place], numbers),
  };
};

/** A producer is served if its batch is stored, and the partition still recognizes a retry of it. */
export const producers: OpenResources = async (sender) => {
  const place = await newPartition(sender, 'producers');
  const written = new Map<number, { readonly bytes: Uint8Array; readonly first: ProduceResult }>();
  const recognized = askingEach(async (number) => {
    const { bytes, first } = written.get(number)!;
    const retry = await write(sender, place, bytes);
    // DUPLICATE_SEQUENCE_NUMBER comes without an offset.
    return first.errorCode !== NONE || retry.errorCode !== NONE || retry.baseOffset === first.baseOffset;
  });

  return {
    async add(number) {
      const bytes = (await newProducer(sender, place)).nextBatch(await recordsOf(sender, number));
      written.set(number, { bytes, first: await write(sender, place, bytes) });
    },
    served: async (numbers) => await recognized(await storedAmong(sender, [place], numbers)),
  };
};

/** Each transaction has its own transactional id, and every second one is aborted. */
export const transactions: OpenResources = async (sender) => {
  const { client, topicName } = sender.context;
  const place = await newPartition(sender, 'transactions');
  const commits = (number: number): boolean => number % 2 === 0;

  return {
    async add(number) {
      const producer = new TransactionalProducer(client, `${topicName('id')}-${number}`, {
        send: (request) => sender.send(request),
      });
      await producer.init();
      await producer.add(place.topic);
      await producer.write(place.topic, await recordsOf(sender, number));
      await producer.end(commits(number));
    },
    async served(numbers) {
      const visible = await numbersIn(sender, [place], 1);
      return numbers.filter((number) => visible.has(number) === commits(number));
    },
  };
};
