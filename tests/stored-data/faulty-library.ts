/**
 * The library whose failures `library-baseline-*.yaml` list: the reference with wrong answers and errors. Its
 * bugs must not change.
 */
import { referenceLibrary } from '../../adapters/reference-library/reference-library.ts';
import type { LibraryOperationName } from '../../conformance/driver/library/operations.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';

/** Each bug replaces a part of the JSON of a request or of an answer. */
type Bug = Partial<Record<'args' | 'answer', readonly [RegExp, string]>>;

const error = '{"error":{"code":"BROKEN","message":"not written yet"}}';

const bugs: Partial<Record<LibraryOperationName, Bug>> = {
  'log.compact': { args: [/"now":"1700/, '"now":"1701'] },
  'batch.decode': { answer: [/"key":null/g, '"key":""'] },
  'leaderEpochs.endOffset': { answer: [/.*"endOffset":"-1".*/, error] },
  'offsetIndex.lookup': { answer: [/"position":0/, '"position":1'] },
  'quorum.commit': { answer: [/.*"highWatermark":"-1".*/, error] },
  'follower.applyFetch': { args: [/"divergingEpoch":\{.*?\}/, '"divergingEpoch":null'] },
};

const replaced = <Value>(value: Value, how: Bug['args']): Value =>
  how ? JSON.parse(JSON.stringify(value).replace(...how)) : value;

async function open(address: string, options: AdapterOptions): Promise<LibrarySubject> {
  const reference = await referenceLibrary.open(address, options);
  return {
    ...reference,
    operations: new Set(Object.keys(bugs) as LibraryOperationName[]),
    features: [],
    call: async (name, args) =>
      replaced(await reference.call(name, replaced(args, bugs[name]?.args)), bugs[name]?.answer),
  };
}

export default { adapterVersion: 1, scheme: 'faulty-library', open };
