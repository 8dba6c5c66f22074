/** Runs steps of a case on which no later step relies, so that one which goes wrong hides no other. */
import type { CaseContext } from '../../case.ts';

/**
 * Runs the steps in order, each as an example of `eachExample`: a closed connection, a missing response or a
 * refusal ends only that step, and `.orStop()` ends the case after the last one. It suits a read, a request
 * that must be refused, and the last use of a topic.
 */
export async function independently(
  { eachExample }: Pick<CaseContext, 'eachExample'>,
  ...steps: readonly (() => Promise<unknown>)[]
): Promise<void> {
  await eachExample(steps, (step) => step());
}
