/**
 * Draws the settings and the workload for the clients of a case, because some bugs show only with unusual
 * settings. The seed and the name of the case decide them.
 */
import type { Arbitrary } from 'fast-check';
import type { LibrarySettings, OfferedSettings } from '../../driver/subject/client-adapter.ts';
import type { FastCheck } from '../../properties/scenarios/fields.ts';
import type { ClientContext, Variation } from './client-case.ts';

/**
 * Returns the arbitrary for the maximum age of a client's metadata. With a short age, a client can miss that
 * it has to ask for Metadata after an error. So the long one is drawn most often.
 */
export const metadataAges = (fc: FastCheck): Arbitrary<number> =>
  fc.constantFrom(300_000, 300_000, 5_000, 1_000);

/** Returns the arbitrary that chooses one offered value for each setting of a library. */
export const librarySettings = (fc: FastCheck, offered: OfferedSettings = {}): Arbitrary<LibrarySettings> =>
  fc.record(
    Object.fromEntries(Object.entries(offered).map(([name, values]) => [name, fc.constantFrom(...values)])),
    { noNullPrototype: true },
  );

/** Draws one value from an arbitrary, with the seed of the case. */
export async function drawn<Value>(
  { random }: ClientContext,
  of: (fc: FastCheck) => Arbitrary<Value>,
): Promise<Value> {
  const fc = await import('fast-check');
  return (await fc.sample(fc.noBias(of(fc)), { seed: random(2 ** 31), numRuns: 1 }))[0]!;
}

/**
 * Draws the settings and the workload of a case's clients. Call it before anything else draws, so that a
 * repetition of the case gets the same variation.
 */
export async function varied(context: ClientContext): Promise<ClientContext> {
  const { consumer, producer } = context.testBed.library.settings;
  const variation = await drawn<Variation>(context, (fc) =>
    fc.record({
      consumer: librarySettings(fc, consumer),
      producer: librarySettings(fc, producer),
      metadataMaxAgeMs: metadataAges(fc),
      transactions: fc.constantFrom(undefined, 'read_committed', 'read_committed', 'read_uncommitted'),
      streamRecords: fc.constantFrom(6, 10, 14),
    }),
  );
  return { ...context, variation };
}
