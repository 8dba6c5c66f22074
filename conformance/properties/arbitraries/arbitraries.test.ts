import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { messageNames } from '../../../spec/protocol/messages.ts';
import { parseBatches } from '../../wire/batch.ts';
import { messageOf, versionsOf } from '../../wire/schema.ts';
import { decode, encode } from '../../wire/typed-codec.ts';
import { messageArbitrary } from './messages.ts';
import { batchArbitrary } from './records.ts';

test.each(messageNames)('a generated %s is decoded as it was encoded', async (name) => {
  const versions = fc.constantFrom(...versionsOf(messageOf(name).validVersions));
  const messages = versions.chain((version) =>
    fc.tuple(fc.constant(version), messageArbitrary(name, version)),
  );
  const property = fc.property(messages, ([version, value]) => {
    expect(decode(name, version, encode(name, version, value))).toStrictEqual(value);
  });
  await fc.assert(property, { numRuns: 3 });
});

test('the bytes of a generated batch have its records and a valid checksum', async () => {
  const property = fc.property(batchArbitrary(), ({ bytes, records }) => {
    expect(parseBatches(bytes)).toMatchObject([{ crcValid: true, baseOffset: 0n, records }]);
  });
  await fc.assert(property, { numRuns: 30 });
});
