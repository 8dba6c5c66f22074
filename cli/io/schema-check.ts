/**
 * Checks files that a user names against their JSON Schema.
 *
 * Errors  the caller's function `refuse` builds the error from a clause that says what was expected.
 */

import { Ajv2020, type ErrorObject, type ValidateFunction } from 'ajv/dist/2020.js';
import { allowedValues, didYouMean } from '../../spec/protocol/similar-name.ts';
import { CommandError } from '../exit.ts';
import { compiledSchemas } from './compiled-schemas.ts';
import { expectedForm } from './schema-wording.ts';

/** The value that a schema has rejected, and the keys that lead to it. */
export interface Rejected {
  readonly place: readonly string[];
  readonly value: unknown;
}

type Refuse = (why: string, rejected?: Rejected) => Error;

/**
 * Caches the validators. Compiling a schema takes longer than checking a report, and `ktck merge` reads many
 * reports.
 */
const compiled = new WeakMap<object, ValidateFunction>();

/** The options of Ajv, here and in the build. */
export const schemaOptions = { strict: true, strictRequired: false, verbose: true } as const;

/** Returns the validator of one of our schemas; `others` are those that it refers to. */
export function validatorOf<Content>(schema: object, others: object[] = []): ValidateFunction<Content> {
  // The tests check the schemas themselves, which takes as long as compiling a small one.
  const options = { ...schemaOptions, meta: false, validateSchema: false, code: { optimize: false } };
  const validate =
    compiled.get(schema) ??
    compiledSchemas.get((schema as { $id?: string }).$id)?.() ??
    new Ajv2020(options).addSchema(others).compile(schema);
  compiled.set(schema, validate);
  return validate as ValidateFunction<Content>;
}

/** Returns the result of the parser `read`, and refuses a syntax error. */
export function contentOf(read: () => unknown, refuse: Refuse): unknown {
  try {
    return read();
  } catch (error) {
    throw error instanceof CommandError ? error : refuse(oneLine((error as Error).message));
  }
}

/**
 * Returns the content if it matches the schema, and otherwise refuses it. `others` are the schemas to which
 * that one refers.
 */
export function checked<Content>(
  schema: object,
  content: unknown,
  refuse: Refuse,
  others: object[] = [],
): Content {
  const validate = validatorOf<Content>(schema, others);
  if (validate(content)) return content;

  const error = validate.errors![0]!;
  const place = error.instancePath
    .split('/')
    .slice(1)
    .concat(error.params.additionalProperty ?? []);
  const otherVersion = otherVersionIn(content, schema);
  throw otherVersion ? refuse(otherVersion) : refuse(expectedBy(error), { place, value: error.data });
}

/**
 * Says so if the file has a version that its schema does not know. A schema that lists none has version 1.
 */
function otherVersionIn(content: unknown, schema: object): string | undefined {
  const { properties } = schema as { properties?: { schemaVersion?: { enum?: readonly unknown[] } } };
  const known = properties?.schemaVersion?.enum ?? [1];
  const version = versionOf(content);
  if (version === undefined || known.includes(version)) return undefined;

  const advice = known.map(String).includes(version as string) ? ': remove the quotes' : '';
  return `expected schemaVersion ${known.join(' or ')}, found ${JSON.stringify(version)}${advice}`;
}

/** Converts an error of the schema into a sentence that says what was expected. */
function expectedBy(error: ErrorObject): string {
  const { instancePath, message, params, parentSchema, propertyName } = error;
  const extra = (params as { additionalProperty?: string }).additionalProperty;
  const where = instancePath.slice(1).replaceAll('/', '.') || 'the file';
  const subject = propertyName === undefined ? where : `each key of ${where}`;
  return extra === undefined
    ? `${subject} ${expectedForm(error) ?? message}${allowedValues(params)}`
    : `${where} has the unknown key ${JSON.stringify(extra)}${didYouMean(extra, Object.keys(parentSchema?.properties ?? {}))}`;
}

/** Finds the schema version of a file. A baseline has its version at the top, a report in its header. */
function versionOf(content: unknown): unknown {
  const { schemaVersion, header } = (content ?? {}) as {
    schemaVersion?: unknown;
    header?: { schemaVersion?: unknown } | null;
  };
  return schemaVersion ?? header?.schemaVersion;
}

/** Makes the text of a parser fit the end of a sentence. */
export const oneLine = (text: string): string => text.replace(/\s+/g, ' ').replace(/\.$/, '');
