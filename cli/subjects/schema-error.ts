/** Says in plain words, and with an example, why the schema refuses a key of a subject file. */
import type { ErrorObject } from 'ajv/dist/2020.js';
import { didYouMean } from '../../spec/protocol/similar-name.ts';
import { durationMs } from '../duration.ts';
import { expectedForm } from '../io/schema-wording.ts';
import { derivationError, unknownRelease } from './releases.ts';
import type { SettingError } from './subject-settings.ts';

/** The keys that have a flag, with the function that words the refusals of that flag. */
const errorsOfFlags: Readonly<Record<string, (value: string) => string | undefined>> = {
  derivedFrom: derivationError,
  'claims.release': unknownRelease,
};

/** Converts an error of the schema, which must be `verbose`, into the place of the key and the reason. */
export function schemaError(error: ErrorObject): SettingError {
  const { instancePath, params, parentSchema, propertyName, data } = error;
  const unknown = params.additionalProperty as string | undefined;
  const place = instancePath
    .split('/')
    .slice(1)
    .concat(unknown ?? propertyName ?? []);
  const key = place.join('.') || 'the file';
  if (unknown !== undefined) {
    const hint = didYouMean(unknown, Object.keys(parentSchema?.properties ?? {}));
    return { place, reason: `${key} is not a known key${hint}` };
  }

  const flagError = errorsOfFlags[key]?.(String(data));
  if (flagError !== undefined) return { place, reason: `${key} is invalid. ${flagError.slice(0, -1)}` };
  return { place, reason: `${key} ${expectedForm(error) ?? expectedValue(key, error) ?? error.message}` };
}

/** Names the allowed values or the type, if the error is about these. */
function expectedValue(key: string, { keyword, params, data }: ErrorObject): string | undefined {
  if (keyword === 'type') return expectedType(key, String(params.type), data);
  if (keyword !== 'enum' && keyword !== 'const') return undefined;

  const allowed: readonly unknown[] = params.allowedValues ?? [params.allowedValue];
  const isQuoted = allowed.some((value) => String(value) === data);
  return `must be ${allowed.join(' or ')}${isQuoted ? ': remove the quotes' : ''}`;
}

function expectedType(key: string, type: string, value: unknown): string | undefined {
  const isScalar = typeof value !== 'object';
  switch (type) {
    case 'integer':
      return expectedInteger(key, String(value));
    case 'number':
      return 'must be a number, such as 2.5';
    case 'boolean':
      return 'must be true or false, without quotes';
    case 'string':
      return isScalar ? `must be a text: write "${value}"` : 'must be a text';
    case 'array':
      return `must be a list, such as [${isScalar ? String(value).split(/,? +/).join(', ') : 'a, b'}]`;
    case 'object':
      return 'must have keys, each on an indented line of its own';
    default:
      return undefined;
  }
}

/** Says how to write a whole number. The end of the key names its unit. */
function expectedInteger(key: string, written: string): string {
  if (/^\d+$/.test(written)) return 'must be a whole number: remove the quotes';
  if (/bytes$/i.test(key)) return 'must be a whole number of bytes, such as 1048576';
  if (!key.endsWith('Ms')) return 'must be a whole number, such as 3';

  const ms = durationMs(written);
  return `must be a whole number of milliseconds${ms ? `: write ${ms} for ${written}` : ', such as 30000'}`;
}
