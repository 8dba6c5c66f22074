/**
 * Measures the numbers that the cases send to a library, in every field of every operation. It does not use
 * the code that chooses them.
 */
import { beforeAll, expect, test } from 'vitest';
import { referenceLibrary } from '../../adapters/reference-library/reference-library.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { libraryFeatures, libraryOperations } from '../../conformance/driver/library/operations.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { executeOnLibrary } from '../../conformance/runner/other-subjects/library-attempt.ts';
import { lastOffset, parseBatches, readBatches } from '../../conformance/wire/batch.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const folder = folderOfFile('ktck-magnitudes-');

/** Sizes, durations, counts, codes and content. Every other number must have all magnitudes. */
const otherFields =
  /(Bytes|Ms|Version)$|^(ms|position|partitions?|mostKeys|minInsyncReplicas|errorCode|acks|leaderRecoveryState|baseSequence|key|value|lookups)$/;
/** These have no offset, epoch, id or timestamp that they could tell from another number. */
const otherOperations = /^(checksum|varint|uuid|message|key|group|assignor)\.|^log\.flush$/;

/** The last one need only be exceeded. */
const limits = {
  int64: [2n ** 31n, 2n ** 32n, 10n ** 13n, 2n ** 61n],
  int32: [2n ** 15n, 2n ** 16n, 10n ** 6n, 2n ** 30n],
  int16: [2n ** 7n, 2n ** 8n, 10n ** 4n, 2n ** 14n],
};

const headersIn = (base64: string) =>
  readBatches(Buffer.from(base64, 'base64')).batches.map((batch) => {
    const { baseOffset, partitionLeaderEpoch, baseTimestamp, maxTimestamp, producerId, producerEpoch } =
      batch;
    const ofFormat2 = batch.magic === 2 && { partitionLeaderEpoch, baseTimestamp, producerId, producerEpoch };
    return { baseOffset, lastOffset: lastOffset(batch), maxTimestamp, ...ofFormat2 };
  });

/** The lowest and highest number of each field of a request. */
function rangesIn(value, path: string, ranges = new Map()) {
  const field = path.split('/').at(-1);
  if (Array.isArray(value)) for (const each of value) rangesIn(each, path, ranges);
  else if (typeof value === 'object')
    for (const name in value) rangesIn(value[name], `${path}/${name}`, ranges);
  else if (field === 'log' || field === 'bytes') rangesIn(headersIn(value), path, ranges);
  else if (path === 'log.append/batch')
    rangesIn({ ...headersIn(value)[0], baseOffset: null, lastOffset: null }, path, ranges);
  else if (/^\d+$/.test(value) && !otherFields.test(field)) {
    const number = BigInt(value);
    const { low = number, high = number } = ranges.get(path) ?? {};
    const type = field === 'producerEpoch' ? 'int16' : typeof value === 'number' ? 'int32' : 'int64';
    const kind = [/offset|watermark/i, /epoch/i, /time|now|created/i].findIndex((each) => each.test(field));
    ranges.set(path, {
      path,
      type,
      kind,
      low: number < low ? number : low,
      high: number > high ? number : high,
    });
  }
  return ranges;
}

/** A log in memory, which unlike the reference has offsets above 2⁵³. */
function memoryLog() {
  let start = 0n;
  let batches = [];
  const end = () => (batches.length > 0 ? lastOffset(batches.at(-1)) + 1n : start);
  return {
    'log.open': () => ({ ok: { logStartOffset: String(start), logEndOffset: String(end()) } }),
    'log.flush': () => ({ ok: {} }),
    'log.append'({ batch }) {
      const bytes = Buffer.from(batch, 'base64');
      bytes.writeBigInt64BE(end());
      batches.push(...parseBatches(bytes));
      return { ok: { baseOffset: String(batches.at(-1).baseOffset) } };
    },
    'log.read'({ offset }) {
      if (BigInt(offset) < start || BigInt(offset) > end())
        return { error: { code: 'OFFSET_OUT_OF_RANGE', message: '' } };
      const found = batches.find((each) => lastOffset(each) >= BigInt(offset));
      return { ok: { batches: Buffer.from(found?.bytes ?? []).toString('base64') } };
    },
    'log.truncate'({ offset }) {
      batches = batches.filter(({ baseOffset }) => baseOffset < BigInt(offset));
      return { ok: {} };
    },
    'log.restartAt'({ offset }) {
      [start, batches] = [BigInt(offset), []];
      return { ok: {} };
    },
  };
}

/**
 * The ranges of each request. An unsupported example does not end the others, so only a log has to answer.
 */
async function requestsOf(cases, features) {
  const requests = [];
  for (const definition of cases) {
    const logs = {};
    let log = memoryLog();
    const call = async (operation, args) => {
      if (operation === 'log.open') log = logs[args.directory] ??= memoryLog();
      const state = log[operation] && operation !== 'log.restartAt' && log['log.open']().ok;
      requests.push([...rangesIn({ ...args, ...state }, operation).values()]);
      return log[operation]?.(args) ?? { unsupported: { feature: 'this', reason: 'it only listens' } };
    };
    const subject = { operations: new Set(Object.keys(libraryOperations)), features, call };
    const axis = Object.fromEntries(
      Object.entries(definition.axes ?? {}).map(([name, [first]]) => [name, first]),
    );
    const { trace } = await executeOnLibrary({ definition, subject, axis, directory: folder });
    expect(trace.error, definition.id).toBeUndefined();
  }
  return requests.filter(([first]) => first && !otherOperations.test(first.path.split('/')[0]));
}

const fixedCases = libraryCases.filter(
  ({ id, isDrawn, kills, operations }) =>
    !isDrawn && !kills && !otherOperations.test(operations[0]) && id !== 'records/damaged-batches',
);
let requests = [];
beforeAll(async () => {
  requests = await requestsOf(fixedCases, libraryFeatures);
}, 120_000);

/** The fields that are never above this one of the limits. */
function smallFields(all, limit = -1): string[] {
  const fields = all.flat();
  const large = new Set(
    fields.filter(({ high, type }) => high > limits[type].at(limit)).map(({ path }) => path),
  );
  return [...new Set(fields.map(({ path }) => path))].filter((path) => !large.has(path));
}

test('every offset, epoch, id and timestamp of every operation gets close to the limit of its type', () => {
  expect(new Set(requests.map(([{ path }]) => path.split('/')[0]))).toEqual(
    new Set(Object.keys(libraryOperations).filter((name) => !otherOperations.test(name))),
  );
  expect(smallFields(requests)).toEqual([]);
});

test('two fields that are close in some request are also on both sides of each boundary, in that order', () => {
  const [wanted, found] = [new Set(), new Set()];
  for (const fields of requests)
    for (const { path, type, kind, low } of fields)
      for (const other of fields.filter(
        (each) => each.type === type && each.kind === kind && low < each.high,
      ))
        for (const limit of limits[type].slice(0, -1)) {
          const pair = `${path} < ${limit} <= ${other.path}`;
          if (other.high - low <= 2_000n) wanted.add(pair);
          if (low < limit && limit <= other.high) found.add(pair);
        }
  expect(wanted.size).toBeGreaterThan(1_000);
  expect([...wanted].filter((pair) => !found.has(pair))).toEqual([]);
});

test('an adapter that fails the probes gets logs that begin at 0, and LeaderAndIsr for the brokers 1 to 3', async () => {
  const cases = fixedCases.filter(({ operations }) => /^(leader|follower|broker)\./.test(operations[0]));
  const fields = (await requestsOf(cases, undefined)).flat();
  const valuesOf = (pattern, end) =>
    new Set(fields.filter(({ path }) => pattern.test(path)).map((each) => each[end]));
  expect(valuesOf(/startOffset$/, 'low')).toEqual(new Set([0n]));
  expect(valuesOf(/^broker.*(brokerId|replicas)$/, 'high')).toEqual(new Set([1n, 3n]));
});

test('the models send large numbers in every field', async () => {
  const reference = await referenceLibrary.open('builtin:library', {});
  const sent = [];
  const call = async (operation, args) => {
    sent.push([...rangesIn(args, operation).values()]);
    return await reference.call(operation, args);
  };
  const subject = { ...reference, call };
  for (const definition of libraryCases.filter(({ isDrawn, kills }) => isDrawn && !kills)) {
    const random = chanceOf(1, definition.id);
    await executeOnLibrary({
      definition,
      subject,
      axis: {},
      directory: folder,
      random,
      enforces: () => true,
    });
  }
  await reference.stop();
  expect(sent.length).toBeGreaterThan(1_000);
  expect(smallFields(sent, 0)).toEqual([]);
}, 60_000);
