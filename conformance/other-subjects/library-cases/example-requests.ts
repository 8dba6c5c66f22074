/** A small request for each operation on a library, for `ktck doctor` and the page of operations. */
import type { LibraryArgs, LibraryOperationName } from '../../driver/library/operations.ts';
import { type BatchSpec, buildBatch } from '../../wire/batch.ts';
import type { LibraryCase } from './library-case.ts';
import { recordedExamples } from './recorded-examples.ts';

export interface Example {
  readonly args: unknown;
  /** Absent if no case names the whole answer. */
  readonly ok?: unknown;
}

const timestamp = 1_700_000_000_000n;
const logOf = (...batches: readonly BatchSpec[]): string =>
  Buffer.concat(batches.map((batch, at) => buildBatch({ ...batch, baseOffset: BigInt(at) }))).toBase64();
const row = (value: string): BatchSpec => ({ records: [{ key: 'k', value, timestamp }] });
const transaction = { transactional: true, producerId: 7n, producerEpoch: 0 };
const abort = {
  ...transaction,
  control: true,
  records: [{ key: new Uint8Array(4), value: new Uint8Array(6), timestamp }],
};
const twoValues = { baseOffset: '0', log: logOf(row('old'), row('new')) };

const requests: { readonly [Name in LibraryOperationName]?: LibraryArgs<Name> } = {
  'log.compact': {
    segments: [twoValues, { baseOffset: '2', log: '' }],
    firstDirtyOffset: '0',
    now: String(timestamp + 60_000n),
    deleteRetentionMs: '86400000',
    minCompactionLagMs: '0',
    mostKeys: 100,
  },
  'log.truncateWhileCompacting': {
    segments: [twoValues, { baseOffset: '2', log: '' }],
    segmentBytes: 1_024,
    offset: '1',
  },
  'index.build': { ...twoValues, indexIntervalBytes: 50 },
  'transactions.aborted': {
    segments: [{ baseOffset: '0', log: logOf({ ...row('a'), ...transaction, baseSequence: 0 }, abort) }],
    fromOffset: '0',
    endOffset: '2',
  },
  'assignor.assign': {
    assignor: 'range',
    topics: [{ topic: 'orders', partitions: 3 }],
    members: ['a', 'b'].map((id) => ({ id, instanceId: null, topics: ['orders'], owned: [] })),
  },
  'offsetMap.lookup': {
    memoryBytes: 240,
    entries: ['3', '8'].map((offset) => ({ key: btoa('a'), offset })),
    lookups: [btoa('a'), btoa('b')],
  },
  'message.decode': { message: 'HeartbeatResponse', version: 1, bytes: 'AAAAAAAb' },
  'message.encode': { message: 'HeartbeatResponse', version: 1, value: { throttleTimeMs: 0, errorCode: 27 } },
};

/** One sequence on a new log. */
export const logExamples: Readonly<Record<string, Example>> = {
  'log.open': {
    args: { directory: '/tmp/ktck/case', segmentBytes: 20_000 },
    ok: { logStartOffset: '0', logEndOffset: '0' },
  },
  'log.append': { args: { batch: logOf(row('a')) }, ok: { baseOffset: '0' } },
  'log.read': { args: { offset: '0', maxBytes: 1_000 }, ok: { batches: logOf(row('a')) } },
  'log.truncate': { args: { offset: '0' }, ok: {} },
  'log.restartAt': { args: { offset: '5000000000' }, ok: {} },
  'log.flush': { args: {}, ok: {} },
};

/** A request of about this length shows the form of its operation. */
const bestLength = 150;

/** For the operations of these cases, except those that need an open log. */
export async function exampleRequests(
  cases: readonly LibraryCase[],
): Promise<Map<LibraryOperationName, Example>> {
  const distance = ({ args }: Example): number => Math.abs(JSON.stringify(args).length - bestLength);
  const all = [
    ...Object.entries(requests).map(([operation, args]) => ({ operation, args })),
    ...cases.flatMap((definition) => definition.sample?.() ?? []),
    ...(await recordedExamples(cases)).filter(({ ok }) => ok).sort((a, b) => distance(a) - distance(b)),
  ];
  const examples = new Map<LibraryOperationName, Example>();
  for (const name of cases.flatMap(({ operations }) => operations)) {
    const example = all.find(({ operation }) => operation === name);
    if (example) examples.set(name, example);
  }
  return examples;
}
