/**
 * Decides which wrong answers remain after their questions were asked again. A node that has gone silent, or
 * another broker's right answer, must not clear one.
 */
import { type Answer, isRight } from './scripts/scripted-client.ts';

/**
 * Returns what remains of one wrong answer. A question for each broker is cleared only by the same node, and
 * any other one by the present holders of its role.
 */
function remainderOf(wrong: Answer, answers: readonly Answer[]): Answer[] {
  const { client, question, node } = wrong;
  const repeated = answers.filter((each) => each.client === client && each.question.what === question.what);
  // Its state may have expired, so the client has begun its script again.
  if (repeated.length === 0) return [];

  const served = repeated.filter(
    (each) => each.node !== undefined && (question.at !== 'broker' || each.node === node),
  );
  return served.length > 0
    ? served.filter((each) => !isRight(each))
    : [{ ...wrong, isFinal: false, isUnconfirmed: node !== undefined }];
}

/** Returns the answers that are still wrong. Neither silence nor a new holder of the role clears one. */
export const lastingAnswers = (wrong: readonly Answer[], answers: readonly Answer[]): Answer[] => [
  ...new Set(wrong.flatMap((each) => remainderOf(each, answers))),
];

/** Returns the wrong answers of which nothing is left among the lasting ones. */
export const correctedAnswers = (wrong: readonly Answer[], lasting: readonly Answer[]): Answer[] =>
  wrong.filter(({ client, question, node }) =>
    lasting.every(
      (each) =>
        each.client !== client ||
        each.question.what !== question.what ||
        (question.at === 'broker' && each.node !== node),
    ),
  );
