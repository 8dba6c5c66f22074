/**
 * Builds a deliberate bug (a `Limitation`) that gives wrong responses to one API, from its name.
 *
 * Shape   `wrong:FIELD:VALUE` changes a field such as `Fetch.responses.partitions.highWatermark`, with
 *         `:empty` or `:failed` only in such responses. `rejects:API:ERROR` does nothing and returns the
 *         error. `header:API` has the other version of the response header.
 */
import { errorCodes, isErrorName } from '../../../spec/protocol/errors.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { specifiedRange } from '../../driver/subject/ranges.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { errorsIn } from '../../judging/diagnosis/exchanges.ts';
import { type ErrorName, refusal } from '../../other-subjects/client-cases/proxy/answers.ts';
import { joinBytes } from '../../wire/bytes.ts';
import { headerVersion } from '../../wire/request.ts';
import { type Field, messageOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { withOtherValues } from './field-changes.ts';
import { type Limitation, withRows } from './limitation.ts';

export const wrongValues = ['minus-one', 'zero', 'empty', 'null', 'lower', 'higher'] as const;
export const conditions = ['always', 'empty', 'failed'] as const;

export const wrongResponseForms: readonly string[] = [
  `wrong:FIELD:${wrongValues.join('|')}[:empty|failed]`,
  'wrong:FIELD:other',
  'rejects:API:ERROR',
  'header:API',
];

/** Returns the limitation with this name, or `undefined`. */
export function wrongResponseNamed(name: string, release: string): Limitation | undefined {
  const [kind, what = '', value = '', condition = 'always'] = name.split(':');
  const [api = '', ...path] = what.split('.');
  if (!specifiedRange(api, release)) return undefined;
  if (kind === 'header' && name === `header:${api}`) return { apis: [api], frame: withOtherHeader };
  if (kind === 'rejects' && name === `rejects:${api}:${value}` && isErrorName(value))
    return rejecting(api, value);
  const fields = fieldsAlong(messageOf(`${api}Response`).fields, path);
  if (fields && name === `wrong:${what}:other`)
    return {
      apis: [api],
      frame: (payload, sent) => withOtherValues(payload, sent, (field) => field === what),
    };
  const wrong = wrongValues.find((each) => each === value);
  const when = conditions.find((each) => each === condition);
  if (kind !== 'wrong' || !fields || !wrong || !when) return undefined;
  return {
    apis: [api],
    response: (body, { version }) =>
      withField(body, fields, (field, row) => {
        const applies = field.inVersion(version) && holds[when](body, row);
        return applies ? wrongValue(field, row[field.key]!, wrong, version) : row[field.key]!;
      }),
  };
}

function fieldsAlong(fields: readonly Field[], [key, ...rest]: readonly string[]): Field[] | undefined {
  const field = fields.find((each) => each.key === key);
  if (!field || rest.length === 0) return field && [field];
  const inner = fieldsAlong(field.fields ?? [], rest);
  return inner && [field, ...inner];
}

const holds: Readonly<Record<(typeof conditions)[number], (body: Tree, row: Tree) => boolean>> = {
  always: () => true,
  // No records, no record at that time, or no committed offset.
  empty: (_, { errorCode, records, offset, committedOffset }) =>
    errorCode === 0 && ((records as Uint8Array)?.length === 0 || offset === -1n || committedOffset === -1n),
  failed: (body, row) => errorsIn(row).length > 0 || !!body.errorCode,
};

function withField(
  row: Tree,
  [field, ...rest]: readonly Field[],
  change: (field: Field, row: Tree) => Value,
): Tree {
  const value = row[field!.key];
  if (value === undefined || (value === null && rest.length > 0)) return row;
  if (rest.length === 0) return { ...row, [field!.key]: change(field!, row) };
  const inner = (each: Tree): Tree => withField(each, rest, change);
  return { ...row, [field!.key]: field!.isArray ? asList(value).map(inner) : inner(value as Tree) };
}

/** Returns the wrong value, or the original one if the field cannot hold it. */
function wrongValue(field: Field, value: Value, wrong: (typeof wrongValues)[number], version: number): Value {
  const { type, isArray, isNullable } = field;
  if (wrong === 'null') return isNullable(version) ? null : value;
  if (wrong === 'empty') return isArray ? [] : (emptyValues[type] ?? value);
  if (isArray || !/^int\d+$/.test(type)) return value;
  const own = BigInt(value as number | bigint);
  const changed = { 'minus-one': -1n, zero: 0n, lower: own - 1n, higher: own + 1n }[wrong];
  const fitting = BigInt.asIntN(Number(type.slice(3)), changed);
  return type === 'int64' ? fitting : Number(fitting);
}

const emptyValues: Readonly<Record<string, Value>> = {
  string: '',
  uuid: zeroTopicId,
  bytes: new Uint8Array(0),
  records: new Uint8Array(0),
};

/**
 * Gives a response the other version of its header. Header v1 has a count of tagged fields after the
 * correlation id.
 */
function withOtherHeader(payload: Uint8Array, { api, version }: Sent): Uint8Array {
  const hasTags = headerVersion(api, 'Response', version) === 1;
  const rest = hasTags ? [payload.subarray(5)] : [Uint8Array.of(0), payload.subarray(4)];
  return joinBytes([payload.subarray(0, 4), ...rest]);
}

/** The APIs without an error code at the top, each with the one whose refusal has its form. */
const forms: Readonly<Record<string, string>> = {
  Produce: 'Produce',
  ListOffsets: 'ListOffsets',
  DeleteRecords: 'ListOffsets',
  OffsetCommit: 'OffsetCommit',
  TxnOffsetCommit: 'OffsetCommit',
};

function rejecting(api: string, error: ErrorName): Limitation | undefined {
  const refusedTopic = (topic: Tree): Tree => ({ ...topic, errorCode: errorCodes[error], partitions: [] });
  if (api === 'Metadata') return { apis: [api], response: (body) => withRows(body, 'topics', refusedTopic) };
  if (!(api in forms) && !fieldsAlong(messageOf(`${api}Response`).fields, ['errorCode'])) return undefined;
  const answer = ({ version, body }: Sent): Tree | undefined =>
    // Only brokers send the later versions.
    api === 'AddPartitionsToTxn' && version > 3
      ? undefined
      : refusal({ api: forms[api] ?? api, version, request: body }, error);
  return { apis: [api], answer };
}
