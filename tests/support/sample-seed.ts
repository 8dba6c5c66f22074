/**
 * The seed that chooses which rows of a slow table run. It changes nothing within a row, so a table whose
 * rows have all passed cannot fail because of it.
 */

/** Returns `KTCK_SAMPLE`, or else `KTCK_SEED`, or else 1. */
export function sampleSeed(): number {
  const { KTCK_SAMPLE, KTCK_SEED } = process.env;
  return Number(KTCK_SAMPLE ?? KTCK_SEED ?? 1);
}

/** The variables with which a command repeats the samples and simulations of this run. */
export function seedVariables(): string {
  const { KTCK_SEED, KTCK_ALL_CASES } = process.env;
  const rows = KTCK_ALL_CASES === '1' ? 'KTCK_ALL_CASES=1' : `KTCK_SAMPLE=${sampleSeed()}`;
  return KTCK_SEED === undefined ? rows : `KTCK_SEED=${KTCK_SEED} ${rows}`;
}
