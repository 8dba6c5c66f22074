/**
 * Checks the JSON answer of a library's adapter against the schema of its operation, so that a case only sees
 * answers of the right form.
 *
 * Errors  `AdapterError` names the adapter, the answer and what was expected.
 */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { allowedValues } from '../../../spec/protocol/similar-name.ts';
import { type LibraryAnswer, type LibraryOperationName, libraryOperations } from './operations.ts';
import { object, type Shape, text } from './shapes.ts';
import { AdapterError } from './subject.ts';

const shownLength = 200;
const ajv = new Ajv2020({ strict: true, strictRequired: false });
const { schema: error } = object({ code: text, message: text });
const { schema: unsupported } = object({ feature: text, reason: text });

/** A value as JSON, cut to a readable length. */
export function shown(value: unknown): string {
  const json = typeof value === 'string' ? value : (JSON.stringify(value) ?? String(value));
  return json.length > shownLength ? `${json.slice(0, shownLength)}… (${json.length} characters)` : json;
}

/** Validates an adapter's answer against the schema of its operation, and returns it with its type. */
export function checkedAnswer<Name extends LibraryOperationName>(
  operation: Name,
  answer: unknown,
  source: string,
): LibraryAnswer<Name> {
  requireForm(operation, libraryOperations[operation].ok, answer, source);
  return answer as LibraryAnswer<Name>;
}

/** Throws unless the answer is `ok` with this shape, `error` or `unsupported`. */
export function requireForm(operation: string, ok: Shape<unknown>, answer: unknown, source: string): void {
  const mistake = checkForm(ok, answer);
  if (mistake !== undefined)
    throw new AdapterError(`${source} answered ${operation} with ${shown(answer)}: ${mistake}`);
}

/** Says what is wrong with the form of an answer; `undefined` if it is valid. */
function checkForm(ok: Shape<unknown>, answer: unknown): string | undefined {
  const kinds = { ok: ok.schema, error, unsupported };
  const [kind, ...others] = Object.keys(kinds).filter(
    (name) => typeof answer === 'object' && answer !== null && Object.hasOwn(answer, name),
  );
  if (kind === undefined || others.length > 0)
    return `expected one of {"ok": …}, {"error": …} and {"unsupported": …}`;
  const validate = ajv.compile(kinds[kind as keyof typeof kinds]); // Compiled once for each schema.
  if (validate((answer as Record<string, unknown>)[kind])) return undefined;
  const [first] = validate.errors!;
  const extra = (first!.params as { additionalProperty?: string }).additionalProperty;
  const where = `"${kind}"${first!.instancePath.replaceAll('/', '.')}`;
  return `${where} ${first!.message}${allowedValues(first!.params)}${extra === undefined ? '' : ` (${extra})`}`;
}
