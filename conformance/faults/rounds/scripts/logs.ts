/**
 * Three scripts about the state of a log that a new leader must have: batches of mixed sizes, the limit for
 * their size, and the log start offset.
 *
 * A script takes one step in each round of faults. After it come its *questions*: requests whose right answer
 * it knows (`script.ts`).
 */
import { batchesOf, type Partition, producedPartition } from '../../../testkit/cluster/partition-requests.ts';
import { batch, contents } from '../../../testkit/records/batches.ts';
import type { RecordSpec } from '../../../wire/batch.ts';
import { type RoundSession, secondTopicLimitBytes } from '../session.ts';
import {
  acceptance,
  outcome,
  type Question,
  question,
  type Script,
  type ScriptKind,
  type ScriptStep,
} from './script.ts';

/** The sizes of the values of each batch. Two batches exceed the limit of the consumers' Fetch. */
const batchSizes = [[0, 10, 300], [40_000], [3_000, 0], [70_000], [100]];

/** Appends one batch, and returns its offset if the node acknowledges it. */
async function append(
  session: RoundSession,
  node: number,
  partition: Partition,
  records: readonly RecordSpec[],
): Promise<bigint | undefined> {
  return producedPartition(await session.succeed(node, partition.produceRequest(batch(records))))?.baseOffset;
}

/** Returns the questions about a record that was acknowledged at this offset. */
function questionsAbout(at: Partition, offset: bigint, { value, timestamp }: RecordSpec): Question[] {
  const content = question({
    requirement: 'GUA-014',
    withoutFault: 'PRD-009',
    what: 'an acknowledged record that is fetched by its offset',
    at,
    mayLag: true,
    request: at.fetchRequest(offset, { partitionMaxBytes: String(value).length + 4_096 }),
    read: ({ responses }) => {
      const found = contents(batchesOf(responses[0]?.partitions[0])).find((each) => each.offset === offset);
      if (!found) return 'missing';
      return found.value === value && found.timestamp === timestamp ? 'unchanged' : 'changed';
    },
    expected: 'unchanged',
  });
  const lookup = question({
    requirement: 'LOF-003',
    what: 'the result of a lookup by the time of a record',
    at,
    request: at.listRequest(BigInt(timestamp!)),
    read: ({ topics }) => {
      const found = topics[0]?.partitions[0]?.offset ?? -1n;
      return found >= 0n && found <= offset ? `at most offset ${offset}` : `offset ${found}`;
    },
    expected: `at most offset ${offset}`,
  });
  return [content, lookup];
}

/**
 * Makes a script that appends batches of several sizes, and asks for the last record by offset and by time.
 */
function mixedBatches(session: RoundSession): Script {
  const { partition } = session;
  let questions: Question[] = [];

  const write = async (node: number, sizes: readonly number[]): Promise<boolean> => {
    const records: RecordSpec[] = [];
    for (const size of sizes) records.push(await session.newRecord(size));
    const offset = await append(session, node, partition, records);
    if (offset === undefined) return false;

    questions = questionsAbout(partition, offset + BigInt(sizes.length - 1), records.at(-1)!);
    return true;
  };
  const steps = batchSizes.map(
    (sizes, at): ScriptStep => ({
      at: partition,
      send: (node) => write(node, sizes),
      ...(at < 2 && { growsOld: true }),
    }),
  );
  return { steps, questions: () => questions };
}

/**
 * Makes a script that writes a record, and asks that a batch above max.message.bytes is refused. So it tests
 * a setting without DescribeConfigs.
 */
function oversizedBatch(session: RoundSession, at: Partition): Script {
  let questions: Question[] = [];
  const send = async (node: number): Promise<boolean> => {
    const request = at.produceRequest(batch([await session.newRecord(2 * secondTopicLimitBytes)]));
    const what = 'a batch above max.message.bytes';
    const rules = { requirement: 'GUA-010', withoutFault: 'PRD-017' } as const;
    if (session.secondTopicHasLimit)
      questions = [question({ ...rules, what, at, request, read: acceptance, expected: 'refused' })];
    return (await append(session, node, at, [await session.newRecord()])) !== undefined;
  };
  return { steps: [{ at, send }], questions: () => questions };
}

/**
 * Makes a script that deletes all records before a new one, and asks for the log start. A kill may bring
 * deleted records back (DRC-002).
 */
function deletedRecords(session: RoundSession, at: Partition): Script {
  let offset: bigint | undefined;
  let stopsAtDeletion: number | undefined;

  const write = async (node: number): Promise<boolean> => {
    const written = await append(session, node, at, [await session.newRecord()]);
    offset ??= written;
    return written !== undefined;
  };
  const deleteEarlier = async (node: number): Promise<unknown> => {
    const topics = [{ name: at.topic, partitions: [{ partitionIndex: at.index, offset: offset! }] }];
    const version = session.context.client.version('DeleteRecords', 2);
    stopsAtDeletion = session.stops;
    // A replica that is away learns the new start together with the next record.
    return (
      (await session.succeed(node, ['DeleteRecords', version, { topics, timeoutMs: 3_000 }])) && write(node)
    );
  };

  const questions = (): Question[] => {
    if (stopsAtDeletion === undefined) return [];
    // If a node has stopped since the deletion, a lower offset is accepted too.
    const mayBeLower = session.stops !== stopsAtDeletion;
    const start = question({
      requirement: 'DRC-001',
      what: 'the earliest offset after DeleteRecords',
      at,
      request: at.listRequest(-2n),
      read: ({ topics }) => {
        const found = topics[0]?.partitions[0]?.offset ?? -1n;
        return mayBeLower && found < offset! ? offset : found;
      },
      expected: offset,
    });
    const fetch = question({
      requirement: 'DRC-001',
      what: 'a Fetch of the first record that was not deleted',
      at,
      request: at.fetchRequest(offset!, {}),
      read: outcome,
      expected: 'accepted',
    });
    return [start, fetch];
  };
  return {
    steps: [
      { at, send: write },
      { at, send: deleteEarlier },
    ],
    questions,
  };
}

const onOwnPartition =
  (newScript: (session: RoundSession, partition: Partition) => Script): ScriptKind['newClient'] =>
  (session) => {
    const partition = session.newPartition();
    return () => newScript(session, partition);
  };

export const batches: ScriptKind = {
  name: 'batches of mixed sizes',
  clients: 2,
  newClient: (session) => () => mixedBatches(session),
};

export const sizeLimits: ScriptKind = {
  name: 'limits of batches',
  clients: 1,
  newClient: onOwnPartition(oversizedBatch),
};

export const logStarts: ScriptKind = {
  name: 'deletions of records',
  apis: { DeleteRecords: 2 },
  newClient: onOwnPartition(deletedRecords),
};
