/** Tests that a new API or field cannot be left out of the generated requests. */
import { expect, test } from 'vitest';
import { advertisedVersions } from '../../../spec/protocol/api-keys.ts';
import { messageOf } from '../../wire/schema.ts';
import { drawSequence } from '../models/requests.ts';
import { apiSets, generatedApis } from './api-sets.ts';
import { errorInStep } from './resolve.ts';
import { valuesAt } from './values.ts';

test('each API of a broker is in a set, except those of share and streams groups', () => {
  const served = [...advertisedVersions('4.3.1-kraft').values()].map(({ name }) => name);
  expect(new Set(generatedApis)).toEqual(new Set(served.filter((name) => !/Share|Streams/.test(name))));
});

test('each field has values', () => {
  const visit = (fields, path) => {
    for (const field of fields)
      if (field.fields) visit(field.fields, [...path, field.key]);
      else expect(valuesAt([...path, field.key], field).usual).not.toEqual([]);
  };
  for (const api of generatedApis) visit(messageOf(`${api}Request`).fields, [api]);
});

test.each(apiSets)('the steps of $name can be encoded in every version', async (apiSet) => {
  expect((await drawSequence(apiSet, 1)).flatMap((step) => errorInStep(step) ?? [])).toEqual([]);
});

test.each([
  [{ group: 'a' }, 'Heartbeat has no field group'],
  [{ memberId: '$nobody' }, '$nobody is no reference'],
])('the template %o is refused', (request, reason) => {
  expect(errorInStep({ do: 'Heartbeat', request })).toContain(reason);
});
