/**
 * Cases on how a library builds an offset index and a time index, and looks up entries in them. The examples
 * come from Apache Kafka, and the helpers `…AllMagnitudes` repeat them with large offsets and timestamps.
 */

import { inspectIndexes } from '../../../properties/library/indexes.ts';
import { hexToBase64 } from '../../../wire/bytes.ts';
import { specJson } from '../../../wire/fixtures.ts';
import { defineLibraryCase, type LibraryCase } from '../library-case.ts';
import { answersAtAllMagnitudes, forAllMagnitudes } from '../magnitudes.ts';

interface Row {
  readonly index: 'offset' | 'time';
  readonly baseOffset: string;
  readonly entries: readonly (readonly [string, string | number])[];
  readonly target: string;
  readonly expected: Readonly<Record<string, string | number>>;
}

const indexVectors = (index: Row['index']): Row[] =>
  specJson<{ rows: Row[] }>('vectors/index/lookup.json').rows.filter((row) => row.index === index);

interface CleanedLog {
  readonly config: Readonly<Record<string, string>>;
  readonly before: readonly { readonly baseOffset: string; readonly log: string }[];
}

/** The closed segments of all examples that have batches. */
const closedSegments = (): { baseOffset: string; log: string; indexIntervalBytes: number }[] =>
  specJson<{ rows: CleanedLog[] }>('vectors/storage/compaction.json').rows.flatMap(({ config, before }) =>
    before
      .slice(0, -1)
      .filter(({ log }) => log !== '')
      .map(({ baseOffset, log }) => ({
        baseOffset,
        log: hexToBase64(log),
        indexIntervalBytes: Number(config['index.interval.bytes']),
      })),
  );

const built = defineLibraryCase({
  id: 'index/build',
  why: 'Reading begins at the position in the index; with a wrong one a consumer gets invalid data.',
  checks: ['IDX-001', 'IDX-002', 'IDX-003'],
  operations: ['index.build'],
  async run({ call, expect, example }) {
    await forAllMagnitudes('index.build', closedSegments(), async (args, suffix) => {
      const size = Buffer.byteLength(args.log, 'base64');
      const at = `of the segment at offset ${args.baseOffset} with ${size} bytes${suffix}`;
      return await example('IDX-001', `the indexes ${at}`, async () => {
        const { faults, tooNear } = inspectIndexes(args, await call('index.build', args));
        for (const [requirement, field] of [
          ['IDX-001', '/offsetIndex'],
          ['IDX-003', '/timeIndex'],
        ] as const)
          expect(requirement, faults(requirement), `what is wrong with the indexes ${at}`, { field }).equals(
            [],
          );
        expect('IDX-002', tooNear.length === 0, `the distance of the entries ${at}`).equals(true);
      });
    });
  },
});

export const indexCases: readonly LibraryCase[] = [
  built,
  defineLibraryCase({
    id: 'index/offset-lookup',
    why: 'A read begins at the position that the offset index returns.',
    checks: ['IDX-006'],
    operations: ['offsetIndex.lookup'],
    async run(context) {
      await answersAtAllMagnitudes(context, 'offsetIndex.lookup', indexVectors('offset'), (row) => ({
        requirement: 'IDX-006',
        args: {
          baseOffset: row.baseOffset,
          entries: row.entries.map(([offset, position]) => ({
            offset: String(offset),
            position: Number(position),
          })),
          offset: row.target,
        },
        ok: { offset: String(row.expected.offset), position: Number(row.expected.position) },
      }));
    },
  }),
  defineLibraryCase({
    id: 'index/time-lookup',
    why: 'A lookup by time begins at the offset that the time index returns.',
    checks: ['IDX-006'],
    operations: ['timeIndex.lookup'],
    async run(context) {
      await answersAtAllMagnitudes(context, 'timeIndex.lookup', indexVectors('time'), (row) => ({
        requirement: 'IDX-006',
        args: {
          baseOffset: row.baseOffset,
          entries: row.entries.map(([timestamp, offset]) => ({ timestamp, offset: String(offset) })),
          timestamp: row.target,
        },
        ok: { timestamp: String(row.expected.timestamp), offset: String(row.expected.offset) },
      }));
    },
  }),
];
