/**
 * Makes a fast-check property that fails in a user's case a failure of that case.
 *
 * Shape   the violated requirement is that of the expectation that stopped the property, or else the first in
 *         the case's `checks`.
 */
import type { CaseFacts } from '../../conformance/case.ts';
import { CaseEnded, OperationFailed } from '../../conformance/driver/endings.ts';
import { AdapterError } from '../../conformance/driver/library/subject.ts';

/**
 * fast-check throws a plain `Error`, and the user may have another copy of the library, so only its text
 * identifies it.
 */
const report =
  /^Property failed after \d+ tests\n\{ (seed: -?\d+).*\n(Counterexample: .*?)\nShrunk \d+ time/s;

/** Wraps a user's case, so that a failing fast-check property violates its requirement. */
export const withFailingProperties = <Case extends CaseFacts>(definition: Case): Case => ({
  ...definition,
  async run(context: never): Promise<void> {
    try {
      await definition.run(context);
    } catch (error) {
      throw endingOf(error, definition);
    }
  },
});

/** Converts the error of a failing fast-check property into the ending of a case. Any other error stays. */
function endingOf(error: unknown, { checks }: CaseFacts): unknown {
  const [, seed, counterexample] = (error instanceof Error && report.exec(error.message)) || [];
  if (counterexample === undefined) return error;
  const { cause } = error as Error;
  // These say nothing about the property, and have their own verdicts.
  if (cause instanceof OperationFailed || cause instanceof AdapterError) return cause;
  const ending = cause instanceof CaseEnded ? cause.ending : undefined;
  if (ending && ending.kind !== 'stopped' && ending.kind !== 'unexpected') return cause;
  const reason = (cause instanceof Error ? cause.message : String(cause)).replace(/\s+/g, ' ').trim();
  return new CaseEnded({
    diagnosis: 'counterexample',
    ...ending,
    kind: 'unexpected',
    requirement: ending?.requirement ?? checks[0]!,
    message: `${counterexample} (fast-check ${seed}): ${reason}`,
  });
}
