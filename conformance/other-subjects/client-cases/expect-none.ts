/**
 * Reports what a client has done wrong as a failed check. The message is a whole sentence, because a wrong
 * order or a stall has no single expected value.
 */
import type { Expect } from '../../driver/checks/expect.ts';
import { type Consequence, consequences, type Meaning } from '../../driver/checks/meaning.ts';
import type { CheckedId } from './client-case.ts';
import type { Focus } from './running-client.ts';

/** Stands in place of the name of the checked value, and tells reports to show only the sentence. */
export const bugOfTheClient = 'the fault of the client';

/** What a client has done wrong, and what that means for its application. */
export interface Violation {
  readonly message: string;
  readonly consequence: Consequence;
  readonly focus?: Focus | undefined;
}

/** A sentence that says what was wrong, or `false` or `undefined` if nothing was. */
type Sentence = string | false | undefined;

/** Makes a violation for `expectNone`, or returns `undefined` if `message` is not a string. */
export const violation = (consequence: Consequence, message: Sentence): Violation | undefined =>
  typeof message === 'string' ? { message, consequence } : undefined;

/** Orders violations by their consequence, the worst first. */
export const worstFirst = (one: Violation, other: Violation): number =>
  consequences.indexOf(one.consequence) - consequences.indexOf(other.consequence);

/**
 * Checks that `found` has no violation and no sentence. Otherwise the requirement fails with the first
 * violation of each consequence, and with the first sentence.
 */
export function expectNone(
  expect: Expect<CheckedId>,
  requirement: CheckedId,
  found: readonly (Violation | Sentence)[],
  meaning: Meaning = {},
): void {
  const violations = found.filter((each) => typeof each === 'object' && each !== null).sort(worstFirst);
  const firsts = violations.filter((each, at) => each.consequence !== violations[at - 1]?.consequence);
  for (const { message, consequence, focus } of firsts) {
    focus?.client.foci.push({ requirement, consequence, focus });
    expect(requirement, message, bugOfTheClient, { ...meaning, consequence }).equals('none');
  }
  const sentence = found.find((each) => typeof each === 'string');
  if (sentence !== undefined || violations.length === 0)
    expect(requirement, sentence ?? 'none', bugOfTheClient, meaning).equals('none');
}

/** Recovers the sentence from the `actual` of such a check, which has it in quotes, and may have cut it. */
export const sentenceIn = (actual = ''): string => actual.replace(/^"|"$/g, '').replace(/\\(["\\])/g, '$1');
