/**
 * Gives fields of responses another value: `wrong:FIELD:other` in the catalogue.
 *
 * Shape   a field is named by its API and its path: `Fetch.responses.partitions.highWatermark`. It changes in
 *         every response that has it, in all versions and entries: a number by one, a time by a day, an error
 *         code to another, a flag to its opposite, a text by one more letter. A list or bytes lose their last
 *         entry; if they are empty they get one, except for lists of structs.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import { type Field, messageOf } from '../../wire/schema.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { withBody } from './limitation.ts';

const dayMs = 86_400_000;
const isTime = /(Ms|[tT]ime|[tT]imestamp)$/;

/** Returns the response with other values in the fields for which `isChanged` holds. */
export function withOtherValues(
  payload: Uint8Array,
  sent: Sent,
  isChanged: Place['isChanged'],
): Uint8Array | undefined {
  const { api, version } = sent;
  const { fields } = messageOf(`${api}Response`);
  return withBody(payload, sent, (body) => changedStruct(fields, body, { path: api, version, isChanged }));
}

interface Place {
  readonly path: string;
  readonly version: number;
  isChanged(field: string): boolean;
}

/** Returns `struct` itself if nothing in it changes. */
function changedStruct(fields: readonly Field[], struct: Tree, place: Place): Tree {
  let result = struct;
  for (const field of fields.filter(({ inVersion }) => inVersion(place.version))) {
    const value = changedField(field, struct[field.key]!, { ...place, path: `${place.path}.${field.key}` });
    if (value !== struct[field.key]) result = { ...result, [field.key]: value };
  }
  return result;
}

function changedField(field: Field, value: Value, place: Place): Value {
  const { path, isChanged } = place;
  const { fields, isArray } = field;
  if (fields === undefined) return isChanged(path) ? otherValue(field, value) : value;
  if (value === null) return value;
  if (!isArray) return changedStruct(fields, value as Tree, place);
  const entries = value as readonly Tree[];
  if (entries.length === 0) return value;
  const kept = isChanged(path) ? entries.slice(0, -1) : entries;
  const changed = kept.map((entry) => changedStruct(fields, entry, place));
  return entries.every((entry, at) => entry === changed[at]) ? value : changed;
}

function otherValue(field: Field, value: Value): Value {
  if (!field.isArray) return otherScalar(field, value);
  const entries = (value ?? []) as readonly Value[];
  return entries.length > 0 ? entries.slice(0, -1) : [otherScalar(field, null)];
}

function otherScalar({ key, type }: Field, value: Value): Value {
  const step = isTime.test(key) ? dayMs : 1;
  if (/errorCode$/i.test(key))
    return value === errorCodes.UNKNOWN_SERVER_ERROR
      ? errorCodes.INVALID_REQUEST
      : errorCodes.UNKNOWN_SERVER_ERROR;
  switch (type) {
    case 'bool':
      return !value;
    case 'string':
      return `${value ?? ''}x`;
    case 'uuid':
      return `${String(value).startsWith('B') ? 'C' : 'B'}${String(value ?? 'A'.repeat(22)).slice(1)}`;
    case 'bytes':
      return value instanceof Uint8Array && value.length > 0 ? value.slice(0, -1) : Uint8Array.of(1);
    case 'records':
      // A client ignores an incomplete batch at the end.
      return new Uint8Array(0);
    case 'int64':
      return BigInt.asIntN(64, ((value ?? 0n) as bigint) + BigInt(step));
    default:
      return (Number(value) + step) | 0;
  }
}
