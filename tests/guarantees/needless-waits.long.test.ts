/** Tests that no case waits for a state that only a check outside the profile `protocol` needs. */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseContext, CaseDefinition } from '../../conformance/case.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { isrClaims } from '../support/equal-nodes.ts';
import { seed, simRun } from '../support/sim-run.ts';

/** A later check of the profile `protocol` needs these states too. */
const neededLater = [
  'controller/what-was-created TOP-060',
  'election/killed-leader ELE-001',
  'fetch/closest-replica FET-034',
  'idempotence/expiry IDM-009',
  'reassignment/add-and-remove RAS-002',
  'transactions/expiry TXN-019',
];

const applies = (id: string): boolean => requirements[id as RequirementId].profile === 'protocol';

/** Adds each check that does not apply to `found` if it follows a wait without `onlyFor`. */
function watched(definition: CaseDefinition, found: Set<string>): CaseDefinition {
  async function run(context: CaseContext): Promise<void> {
    const { eventually } = context.client;
    let hasWaited = false;
    context.client.eventually = (read, isDone, limits) => {
      hasWaited = limits?.onlyFor === undefined;
      return eventually(read, isDone, limits);
    };
    const check = new Proxy(context.expect, {
      apply(target, self, args) {
        const [id] = args[0].split('.');
        if (hasWaited && !applies(id)) found.add(`${definition.id} ${id}`);
        hasWaited = false;
        return Reflect.apply(target, self, args);
      },
    });
    await definition.run({ ...context, expect: check });
  }
  return { ...definition, run };
}

test('a wait before a check that does not apply has onlyFor', async () => {
  const claims = { ...isrClaims, profiles: ['protocol'] };
  const found = new Set<string>();
  const cases = (await loadSuite())
    .filter(({ checks, run }) => checks.some(applies) && !checks.every(applies) && /eventual/.test(`${run}`))
    .map((each) => watched(each, found));
  await simRun(await openSimulated(claims, undefined, seed), cases, {}, { claims });
  expect([...found].sort()).toEqual(neededLater);
});
