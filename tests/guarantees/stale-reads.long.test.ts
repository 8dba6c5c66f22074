/** Tests that a replaced record is called a loss only if the partition lacks it. */
import { expect, test } from 'vitest';
import { openMutant } from '../../adapters/reference/mutant-adapter.ts';
import { isViolation } from '../../conformance/judging/diagnosis/checks.ts';
import { readMutants } from '../../conformance/mutants/source/catalogue.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import pause from '../../conformance/suites/situations/pause.case.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { repeating, seed, simRun } from '../support/sim-run.ts';

const command = repeating('tests/guarantees/stale-reads.long.test.ts');

test.each([
  ['only a former leader serves another record', 'GUA-019', 'Acknowledged data was served incorrectly'],
  ['the new leader lacks the record', 'GUA-014', 'Acknowledged records were LOST'],
])('if %s, %s fails, and the run says: %s', async (_, requirement, headline) => {
  const mutant = readMutants().find(({ id }) => id === `${requirement}-a`);
  const subject = await openMutant(mutant, 'builtin:mutant', seed);
  const select = ['situations/pause[situation=truncated,state=plain]'];
  const { results: cases } = await simRun(subject, [pause], {}, { claims: isrClaims, select });

  const violated = cases.flatMap(({ checks }) => checks.filter(isViolation).map(({ req }) => req));
  expect(violated, command).toContain(requirement);
  expect(durabilityOf({ cases }).alarm, command).toContain(headline);
});
