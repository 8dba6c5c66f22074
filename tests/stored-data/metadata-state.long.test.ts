/**
 * Goal    the inspector and the reference broker read the same state from the metadata logs of Apache Kafka.
 * Method  both read each directory; the state of the reference goes through records to the inspector's form.
 *         They share no code.
 */
import { expect, test } from 'vitest';
import { imageFiles } from '../../conformance/inspect/archive.ts';
import { MetadataState } from '../../conformance/inspect/metadata-state.ts';
import { readMetadata } from '../../conformance/inspect/read-metadata.ts';
import { memoryTree } from '../../conformance/inspect/source.ts';
import { readBatches } from '../../conformance/wire/batch.ts';
import type { Json } from '../../conformance/wire/json.ts';
import { decodeStored } from '../../conformance/wire/stored.ts';
import { imageRecords } from '../../reference/cluster/metadata/image-records.ts';
import { MetadataLoader } from '../../reference/cluster/metadata/loader.ts';
import { frameRecord, unframeRecord } from '../../reference/cluster/metadata/record-framing.ts';

const LOG = '__cluster_metadata-0/00000000000000000000.log';

/** The state that the reference makes of a log from its beginning. */
function stateOfReference(log: Uint8Array): Json {
  const loader = new MetadataLoader();
  for (const { baseOffset, lastOffsetDelta, control, records } of readBatches(log).batches) {
    const values = control ? [] : records.map(({ value }) => unframeRecord(value as Uint8Array));
    const base = Number(baseOffset);
    loader.apply({ baseOffset: base, nextOffset: base + lastOffsetDelta + 1, records: values });
  }
  const state = new MetadataState();
  for (const record of imageRecords(loader.image)) {
    const { message, value } = decodeStored('metadata', frameRecord(record));
    state.apply(message, value);
  }
  return state.tree().toJSON();
}

test.each(
  ['3.9.2', '4.3.1'].flatMap((release) =>
    ['clean', 'killed', 'compacted'].map((state) => `${release}-${state}`),
  ),
)('%s', (image) => {
  const files = imageFiles(image);
  const read = readMetadata(memoryTree(files));
  expect(read.unknown.size).toBe(0);
  const { provenance, quorum, ...state } = read.root.toJSON() as { [name: string]: Json };
  expect(provenance).toMatchObject({ offset: expect.stringMatching(/^\d+$/) });
  expect(state).toEqual(stateOfReference(files.get(LOG) as Uint8Array));
});
