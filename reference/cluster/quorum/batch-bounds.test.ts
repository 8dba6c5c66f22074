/** Goal: any number of metadata records of any size can be written, for example those of a migration. */
import { expect, test } from 'vitest';
import type { MetadataRecord } from '../metadata/records.ts';
import { batchBytes, inBatches } from './batch-bounds.ts';
import { MAX_METADATA_BATCH_BYTES } from './metadata-log.ts';

const setting = (value: string): MetadataRecord => ({
  type: 'ConfigRecord',
  version: 0,
  value: { resourceType: 2, resourceName: 't', name: 'n', value },
});

test.each([
  [0, 1, []],
  [10_001, 1, [10_000, 1]],
  [300, 30_000, [279, 21]],
])('%i records of %i bytes fill batches of %j', (count, bytes, lengths) => {
  const batches = [...inBatches(Array(count).fill(setting('x'.repeat(bytes))))];
  expect(batches.map(({ length }) => length)).toEqual(lengths);
  for (const batch of batches) expect(batchBytes(batch)).toBeLessThanOrEqual(MAX_METADATA_BATCH_BYTES);
});
