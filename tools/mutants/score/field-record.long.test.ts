/**
 * Goal    each field of each served response has a case that notices it, or is free.
 * Method  compares the record of `npm run mutants -- --fields` with the APIs that the reference announces
 *         now.
 */
import { expect, test } from 'vitest';
import { propertyCases } from '../../../conformance/properties/property-cases.ts';
import { caseFiles } from '../../../conformance/runner/case-files.ts';
import { idOfFile } from '../../../conformance/runner/suite.ts';
import { freeFields, isNamedBy, whyFree } from '../../../spec/free-fields.ts';
import { readFields } from './field-record.ts';
import { servedFields } from './served-fields.ts';

const served = await servedFields();

test('each field is noticed by a case that exists, or is free', () => {
  const { fields } = readFields();
  const cases = new Set([...caseFiles().map(idOfFile), ...propertyCases.map(({ id }) => id)]);
  const open = served.filter((field) => whyFree(field) === undefined && !cases.has(fields[field]?.[0]));
  expect(open, 'npm run mutants -- --fields --changed --write').toEqual([]);
});

test('each free field exists', () => {
  const patterns = freeFields.flatMap(({ fields }) => fields);
  expect(patterns.filter((pattern) => !served.some((field) => isNamedBy(pattern, field)))).toEqual([]);
});
