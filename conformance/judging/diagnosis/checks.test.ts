/**
 * Goal    whatever values a check compares, its result is valid by the schema of reports.
 * Method  generated values with each quantity; the lists of codes beside those of the schema.
 */

import { Ajv2020 } from 'ajv/dist/2020.js';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { triggers } from '../../../spec/requirements/define.ts';
import challengeSchema from '../../../spec/schemas/challenge.schema.json' with { type: 'json' };
import resultSchema from '../../../spec/schemas/result.schema.json' with { type: 'json' };
import { consequences, quantities } from '../../driver/checks/meaning.ts';
import { endingCauses } from '../../driver/endings.ts';
import { storedResult } from '../../reports/result-fields.ts';
import { checked } from '../../runner/testing/made-results.ts';

test('the schema has every cause, consequence and trigger', () => {
  const { cause, consequence, trigger } = resultSchema.$defs;
  expect(cause.enum.toSorted()).toEqual(Object.values(endingCauses).flat().sort());
  expect([consequence.enum, trigger.enum]).toEqual([consequences, triggers]);
});

test('any two values give a valid result', async () => {
  const isResult = new Ajv2020({ strictRequired: false })
    .addSchema([resultSchema, challengeSchema])
    .getSchema(`${resultSchema.$id}#/$defs/case`);
  const value = fc.anything({
    withBigInt: true,
    withTypedArray: true,
    withMap: true,
    maxDepth: 2,
    key: fc.constantFrom('offset', 'value', 'errorCode', 'kind'),
  });
  const quantity = fc.constantFrom(...quantities);
  await fc.assert(
    fc.property(
      value,
      value,
      fc.oneof(quantity, fc.array(quantity), fc.constant(undefined)),
      (actual, wanted, compares) => {
        const result = checked((check) => check('PRD-009', actual, 'x', compares).equals(wanted));
        expect(
          isResult(JSON.parse(JSON.stringify(storedResult(result)))),
          JSON.stringify(isResult.errors),
        ).toBe(true);
      },
    ),
    { numRuns: 1_000 },
  );
});

test('a check with an unknown word is a bug of its case, also if it holds', () => {
  expect(() => checked((check) => check('PRD-009', 1, 'x', 'rekords').equals(1))).toThrow(
    'not one of error, log',
  );
});
