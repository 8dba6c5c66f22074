/**
 * Tests that the cases of each operation cover its schema: they send every documented value of every input,
 * and notice a wrong value in every field of an answer that is not listed as free.
 */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chanceOf } from '../../conformance/driver/chance.ts';
import { makeExpect } from '../../conformance/driver/checks/expectations.ts';
import { type FieldSchema, fieldsOf, meaningOfField } from '../../conformance/driver/library/fields.ts';
import { libraryMeanings } from '../../conformance/driver/library/meanings.ts';
import { libraryMechanisms, operationsOf } from '../../conformance/driver/library/mechanisms.ts';
import { type LibraryOperationName, libraryOperations } from '../../conformance/driver/library/operations.ts';
import { bytes, int64, uuid } from '../../conformance/driver/library/shapes.ts';
import { freeDecisionFields } from '../../conformance/other-subjects/library-cases/decision-fields.ts';
import {
  argsOf,
  decisionVectors,
  expectDecision,
} from '../../conformance/other-subjects/library-cases/decision-vectors.ts';
import type {
  LibraryCase,
  ModelContext,
} from '../../conformance/other-subjects/library-cases/library-case.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { recordedExamples } from '../../conformance/other-subjects/library-cases/recorded-examples.ts';
import { executeOnLibrary } from '../../conformance/runner/other-subjects/library-attempt.ts';
import { axesOf } from '../../conformance/runner/other-subjects/run-each.ts';
import { libraryRuns } from '../support/library-runs.ts';

const { reference, workDirectory } = await libraryRuns();
const names = Object.keys(libraryOperations) as LibraryOperationName[];
const files = [
  'membership',
  'fencing',
  'leader-and-isr',
  'election',
  'isr',
  'high-watermark',
  'truncation',
  'votes',
];
const vectors = files.flatMap(decisionVectors);
const isDecision = (name: string): boolean => vectors.some(({ operation }) => operation === name);
/** The examples whose whole answer is compared. */
const examples = await recordedExamples(libraryCases);

/** The objects that have the field with this path, such as `a[].b`, each with the name of the field. */
function placesOf(whole: object, path: string): [owner: object, name: string][] {
  const parts = path.replaceAll('[]', '').split('.');
  const name = parts.pop();
  const owners = parts.reduce((found, part) => found.flatMap((each) => each[part] ?? []), [whole]);
  return owners.filter((owner) => name in owner).map((owner) => [owner, name]);
}

/** The values that the schema or the meaning of an input names. */
function documentedValues(schema: FieldSchema, meaning: string): string[] {
  const numbers = meaning.match(/−1\b|(?<=[A-Z] \()\d+(?=\))/g) ?? [];
  return [
    ...(schema.enum ?? []),
    ...(schema.type === 'boolean' ? [true, false] : []),
    ...(schema.anyOf?.some(({ type }) => type === 'null') ? [null] : []),
    ...numbers.map((number) => number.replace('−', '-')),
  ].map(String);
}

/** Another value of the same type, or `undefined` if there is no simple one. */
function otherValue(schema: FieldSchema, value: unknown): unknown {
  if (schema.anyOf) return value === null ? undefined : null;
  if (schema.enum) return schema.enum.find((each) => each !== value);
  if (Array.isArray(value))
    return value.length > 0 ? value.slice(1) : schema.items.type === 'integer' ? [1] : undefined;
  if (typeof value === 'boolean') return !value;
  if (typeof value === 'number') return value + 1;
  if (schema.pattern === int64.schema.pattern) return String(BigInt(value as string) + 1n);
  if (schema.pattern === uuid.schema.pattern) return 'Q'.repeat(22);
  if (schema.pattern === bytes.schema.pattern) return `AQID${value}`;
  return typeof value === 'string' ? `${value}x` : {};
}

/** Copies of an answer, each with one wrong value in the field. */
function wrongAnswers(ok: object, path: string, schema: FieldSchema): object[] {
  return placesOf(ok, path).flatMap((_, at) => {
    const copy = structuredClone(ok);
    const [owner, name] = placesOf(copy, path)[at];
    owner[name] = otherValue(schema, owner[name]);
    return owner[name] === undefined ? [] : [copy];
  });
}

const fixedCasesOf = (name: LibraryOperationName): LibraryCase[] =>
  libraryCases.filter(({ operations, isDrawn }) => !isDrawn && operations.includes(name));

/** Runs the fixed cases of an operation until an example fails, and returns whether one has. */
async function failsWith(name: LibraryOperationName, call: typeof reference.call): Promise<boolean> {
  for (const definition of fixedCasesOf(name))
    for (const axis of axesOf(definition, [])) {
      let isPassing = true;
      const run = async (context: ModelContext): Promise<void> =>
        await definition.run({
          ...context,
          example: async (...given) => (isPassing &&= await context.example(...given)),
        });
      const { trace } = await executeOnLibrary({
        definition: { ...definition, run },
        axis,
        subject: { ...reference, call },
        directory: mkdtempSync(join(workDirectory, 'case-')),
        random: chanceOf(1, definition.id),
        enforces: () => true,
        keepScenario: () => undefined,
      });
      if (trace.observations.some(({ passed }) => !passed)) return true;
    }
  return false;
}

/** The requests of the fixed cases, which do not depend on a seed. */
async function requestsOf(name: LibraryOperationName): Promise<object[]> {
  if (isDecision(name)) return vectors.filter(({ operation }) => operation === name).map(argsOf);
  const requests: object[] = [];
  await failsWith(name, async (operation, args) => {
    if (operation === name) requests.push(args);
    return { unsupported: { feature: operation, reason: 'only the request is needed' } };
  });
  return requests;
}

test('each operation belongs to one mechanism', () => {
  expect(libraryMechanisms.flatMap(operationsOf).sort()).toEqual(names.toSorted());
});

test.each(names)('the cases of %s send every documented value', async (name) => {
  const wanted = fieldsOf(libraryOperations[name].args.schema).flatMap(([path, , schema]) =>
    documentedValues(schema, meaningOfField(name, 'args', path, libraryMeanings)).map((value) => [
      path,
      value,
    ]),
  );
  const requests = wanted.length > 0 ? await requestsOf(name) : [];
  const isSent = ([path, value]: string[]): boolean =>
    requests.some((args) => placesOf(args, path).some(([owner, field]) => String(owner[field]) === value));
  expect(wanted.filter((each) => !isSent(each)).map((each) => each.join(' = '))).toEqual([]);
});

test.each(names.filter(isDecision))(
  'every vector of %s checks every field that is not listed as free',
  (name) => {
    const free = freeDecisionFields
      .filter(({ operations }) => operations.some((each) => each === name))
      .flatMap(({ fields }) => fields);
    for (const [path, , schema] of fieldsOf(libraryOperations[name].ok.schema)) {
      const outcomes = vectors
        .filter(({ operation }) => operation === name)
        .flatMap((vector) =>
          wrongAnswers(vector.expected, path, schema).map((answer) => {
            const results: boolean[] = [];
            const declared = vector.checks.map(({ requirement }) => requirement);
            expectDecision(
              makeExpect(declared, ({ passed }) => void results.push(passed)),
              vector,
              answer,
            );
            return results.includes(false) ? 'noticed' : vector.title;
          }),
        );
      // A field is free only in some situations.
      expect(outcomes, path).toContain('noticed');
      const isListed = free.some((field) => `${path.replaceAll('[]', '')}.`.startsWith(`${field}.`));
      if (!isListed) expect([...new Set(outcomes)], path).toEqual(['noticed']);
    }
  },
);

test.each(names.filter((name) => !isDecision(name)))(
  'the cases of %s check every field',
  async (name) => {
    for (const [path, , schema] of fieldsOf(libraryOperations[name].ok.schema)) {
      if (examples.some(({ operation, ok }) => operation === name && ok && placesOf(ok, path).length > 0))
        continue;
      const isNoticed = await failsWith(name, async (operation, args) => {
        const answer = await reference.call(operation, args);
        const [wrong] = operation === name && 'ok' in answer ? wrongAnswers(answer.ok, path, schema) : [];
        return wrong ? { ok: wrong as never } : answer;
      });
      expect(isNoticed, path).toBe(true);
    }
  },
  60_000,
);
