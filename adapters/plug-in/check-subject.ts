/**
 * Checks what a user's adapter returns, so that a mistake in it is not reported as a bug of the broker. Each
 * check returns a part of a sentence that names the mistake.
 */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { shown } from '../../conformance/driver/library/check-answer.ts';
import { capabilities, currentNameOf } from '../../conformance/driver/subject/capabilities.ts';
import type { OperationName } from '../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { didYouMean, similarName } from '../../spec/protocol/similar-name.ts';
import schema from '../../spec/schemas/answer.schema.json' with { type: 'json' };

let ajv: Ajv2020 | undefined;

/** The properties of every subject, with their types. */
const properties: readonly (readonly [string, string])[] = [
  ['name', 'string'],
  ['version', 'string'],
  ['call', 'function'],
  ['diagnostics', 'function'],
  ['stop', 'function'],
];

type OptionalProperty = {
  [Name in keyof Subject]-?: undefined extends Subject[Name] ? Name : never;
}[keyof Subject];

/**
 * The type makes sure that a new property of `Subject` is listed, and so reaches the runner from an adapter.
 */
export const optionalProperties = Object.keys({
  knownAs: true,
  openUpstream: true,
  hiddenBrokers: true,
  keepsTopics: true,
  discardsStorage: true,
  waits: true,
  excessiveWaits: true,
  limits: true,
  remoteTier: true,
  reusesClusters: true,
  refusesRestart: true,
  startsByCommands: true,
  hasCaseInsensitiveFiles: true,
  stopsAllNodes: true,
  linksCarryMetadata: true,
  controllerCounts: true,
  hasOwnControllers: true,
  mostBrokers: true,
  offeredFaults: true,
  faultLimits: true,
  hasSharedStorage: true,
  survivesWipedVoter: true,
  syncsEveryWrite: true,
  configFault: true,
  outputs: true,
  exits: true,
  virtualMs: true,
  describeNodes: true,
  openAnother: true,
} satisfies Record<OptionalProperty, true>) as OptionalProperty[];

/** Says why this is no subject, if it is none. */
export function subjectError(subject: unknown): string | undefined {
  if (typeof subject !== 'object' || subject === null) return `it returned ${shown(subject)}`;
  const found = subject as Record<string, unknown>;
  const wrong = properties.find(([name, type]) => typeof found[name] !== type);
  if (wrong) return `"${wrong[0]}" must be a ${wrong[1]}, not ${shown(found[wrong[0]])}`;
  const set = 'operations' in found ? 'operations' : 'capabilities';
  const offered = found[set];
  if (!(offered instanceof Set)) return `"${set}" must be a Set, not ${shown(offered)}`;
  if (set === 'operations') return undefined;
  const unknown = [...offered].find((name) => !capabilities.includes(currentNameOf(name)));
  if (unknown !== undefined)
    return `"capabilities" has the unknown value ${unknown}${didYouMean(String(unknown), capabilities)}`;
  // An instance of a class has properties of its own.
  if (Object.getPrototypeOf(found) !== Object.prototype) return undefined;
  const known = ['clock', ...optionalProperties];
  const missing = known.filter((name) => !(name in found));
  const misspelt = Object.keys(found).find((name) => !known.includes(name) && similarName(name, missing));
  return misspelt && `it has the property ${misspelt}${didYouMean(misspelt, missing)}`;
}

/** Says how the answer to an operation differs from its schema, if it does. */
export function brokerAnswerError(operation: OperationName, answer: unknown): string | undefined {
  // Takes long, and most runs check no answer.
  ajv ??= new Ajv2020({ strict: true, strictRequired: false }).addSchema(schema);
  if (ajv.getSchema(`${schema.$id}#/$defs/${operation}`)!(answer)) return undefined;
  const wanted = schema.$defs[operation as 'cluster.stop'].anyOf[0] as {
    properties?: { ok?: { required?: string[] } };
  };
  const fields = wanted.properties?.ok?.required?.map((name) => `"${name}"`).join(', ');
  return `${shown(answer)}; expected {"ok": {${fields ?? '…'}}}, {"error": …} or {"unsupported": …}`;
}
