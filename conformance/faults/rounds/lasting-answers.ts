/**
 * Decides which wrong answers remain after their questions were asked again. A node that has gone silent, or
 * another broker's right answer, must not clear one.
 *
 * A question is a request whose right answer a client knows. It goes to each broker, or to the nodes that
 * hold a *role*: the leader of a partition, a coordinator or the controller.
 */
import { type Answer, isRight } from './scripts/scripted-client.ts';

/**
 * Returns the wrong answers that the repeated question has got, or the earlier one if no node has answered. A
 * question for each broker is cleared only by the same node, and any other one by the present holders of its
 * role.
 */
function remainderOf(wrong: Answer, answers: readonly Answer[]): Answer[] {
  const { client, question, node } = wrong;
  const repeated = answers.filter((each) => each.client === client && each.question.what === question.what);
  // The question was not repeated: the client's state may have expired, so it has started anew.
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
