/**
 * Real clients send requests in shapes that a case may never try. So recorded requests are compared by their
 * *forms*: the version with the kind of value in each field, as in
 * `Produce v7 topicData.partitionData=several`.
 *
 * Shape   pure functions. A number is zero, positive, the maximum, or its negative value; a flag, an
 *         enumeration and `acks` count by their values. A batch counts by its header, by its size in powers
 *         of ten, and by the flags of its compressed frame.
 */
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { headerBytes, type ParsedBatch, parseBatches } from '../../wire/batch.ts';
import { type Field, messageOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';

/** The broker chooses these numbers, so only their absence is a form of the client. */
const chosenByBroker = /(roducerId|roducerEpoch|eaderEpoch|emberEpoch|generationId|FetchedEpoch)$/;
const largestInt32 = 2 ** 31 - 1;

function kindOf(key: string, value: Value): string {
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'string' || value instanceof Uint8Array)
    return value.length === 0 || value === zeroTopicId ? 'empty' : 'set';
  if (Array.isArray(value)) return ['empty', 'one'][value.length] ?? 'several';
  const number = Number(value);
  if (number < 0 || key === 'acks') return String(number);
  if (chosenByBroker.test(key)) return 'set';
  return number === 0 ? 'zero' : number === largestInt32 ? 'maximum' : 'positive';
}

/** Describes the framing of a batch's compressed records, in which the libraries for one codec differ. */
export function frameOf({ codec, bytes }: ParsedBatch): string {
  const frame = Buffer.from(bytes.subarray(headerBytes));
  if (codec === 'snappy')
    return frame.subarray(1, 7).toString() === 'SNAPPY' ? 'snappy stream' : 'raw snappy';
  const flags = { gzip: [3, 4], lz4: [4, 6], zstd: [4, 5] }[codec as string];
  return flags ? `${codec} with flags ${frame.subarray(...flags).toString('hex')}` : codec;
}

function formsOfBatch(batch: ParsedBatch): string[] {
  const { baseOffset, partitionLeaderEpoch, maxTimestamp, producerId, producerEpoch, baseSequence } = batch;
  const header = { baseOffset, partitionLeaderEpoch, maxTimestamp, producerId, producerEpoch, baseSequence };
  const sizeBytes = batch.records.reduce((sum, { value }) => sum + (value?.length ?? 0), 0);
  return [
    `attributes=${batch.attributes}`,
    `frame=${frameOf(batch)}, values of ${10 ** Math.floor(Math.log10(sizeBytes || 1))} bytes`,
    `count=${batch.records.length > 1 ? 'several' : 'one'}`,
    ...Object.entries(header).map(([key, value]) => `${key}=${kindOf(key, value)}`),
    ...batch.records.flatMap(({ key, headers }) => [
      `key=${kindOf('key', key)}`,
      `headers=${headers.length}`,
    ]),
  ];
}

function formsOfStruct(struct: Tree, fields: readonly Field[]): string[] {
  return fields.flatMap(({ key, type, fields: nested }) => {
    const value = struct[key];
    if (value === undefined) return [];
    const inner = (forms: readonly string[]): string[] => forms.map((form) => `${key}.${form}`);
    if (type === 'records' && value instanceof Uint8Array)
      return inner(parseBatches(value).flatMap(formsOfBatch));
    const ofValue = (each: Value): string[] => {
      if (nested && each !== null) return inner(formsOfStruct(each as Tree, nested));
      return [`${key}=${type === 'int8' ? each : kindOf(key, each)}`];
    };
    return Array.isArray(value)
      ? [`${key}=${kindOf(key, value)}`, ...value.flatMap(ofValue)]
      : ofValue(value);
  });
}

export interface DecodedRequest {
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
}

export function formsOf({ api, version, body }: DecodedRequest): string[] {
  const ofFields = formsOfStruct(body, messageOf(`${api}Request`).fields).map(
    (form) => `${api} v${version} ${form}`,
  );
  return [...new Set([`${api} v${version}`, ...ofFields])];
}

/** The requests that have a form which no earlier one has. Together they have all forms. */
export function withNewForms<Request extends DecodedRequest>(requests: readonly Request[]): Request[] {
  const seen = new Set<string>();
  return requests.filter((request) => {
    const before = seen.size;
    for (const form of formsOf(request)) seen.add(form);
    return seen.size > before;
  });
}
