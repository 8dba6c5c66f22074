import type { Expect } from '../driver/expect.ts';
import type { CheckedId } from './client-case.ts';

/** The path of such a check. Its message is the sentence alone. */
export const faultOfTheClient = 'the fault of the client';

/** Checks a requirement by the sentences that say what the client has done wrong. Other values among them mean that nothing was. */
export function expectNone(
  expect: Expect<CheckedId>,
  requirement: CheckedId,
  faults: readonly (string | false | undefined)[],
): void {
  const [first = 'none'] = faults.filter((fault) => typeof fault === 'string');
  expect(requirement, first, faultOfTheClient).equals('none');
}

/** The sentence in the `actual` of such a check, which has it in quotes, and may have cut it. */
export const sentenceIn = (actual = ''): string => actual.replace(/^"|"$/g, '').replace(/\\(["\\])/g, '$1');
