import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Expect } from '../driver/expect.ts';

/** Checks a requirement by the sentences that say what the client has done wrong. Other values among them mean that nothing was. */
export function expectNone(
  expect: Expect,
  requirement: RequirementId,
  faults: readonly (string | false | undefined)[],
): void {
  const [first = 'none'] = faults.filter((fault) => typeof fault === 'string');
  expect(requirement, first, 'the fault of the client').equals('none');
}
