/**
 * Makes a fast-check property that fails in a user's case a failure of that case.
 *
 * Shape   the violated requirement is that of the expectation that stopped the property, or else the first in
 *         the case's `checks`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { CaseFacts } from '../../conformance/case.ts';
import { CaseEnded, OperationFailed } from '../../conformance/driver/endings.ts';
import { AdapterError } from '../../conformance/driver/library/subject.ts';

/**
 * Matches the message of a failed property. fast-check throws a plain `Error`, and the user may have another
 * copy of the library, so only its text identifies it.
 */
const failureMessage =
  /^Property failed after \d+ tests\n\{ (seed: -?\d+).*\n(Counterexample: .*?)\nShrunk \d+ time/s;

/** The number of properties that the current case has begun and that have not ended. */
const openProperties = new AsyncLocalStorage<{ count: number }>();
let counting: Promise<void> | undefined;

/** Makes fast-check count its properties in `openProperties`. */
async function countProperties(): Promise<void> {
  const { installGlobalPlugin } = await import('fast-check');
  installGlobalPlugin(() => {
    const open = openProperties.getStore() ?? { count: 0 };
    open.count += 1;
    return {
      afterAll() {
        open.count -= 1;
      },
    };
  });
}

/**
 * Wraps a user's case, so that a failing fast-check property violates its requirement. It throws if the case
 * returns while a property is still running, because the case would pass whatever that property finds later.
 */
export const withFailingProperties = <Case extends CaseFacts>(definition: Case): Case => ({
  ...definition,
  async run(context: never): Promise<void> {
    counting ??= countProperties();
    await counting;

    const open = { count: 0 };
    try {
      await openProperties.run(open, () => definition.run(context));
    } catch (error) {
      throw endingOf(error, definition);
    }
    if (open.count > 0)
      throw new Error('The case has ended before its property. Write `await fc.assert(…)`.');
  },
});

/** Converts the error of a failing fast-check property into the ending of a case. Any other error stays. */
function endingOf(error: unknown, { checks }: CaseFacts): unknown {
  const [, seed, counterexample] = (error instanceof Error && failureMessage.exec(error.message)) || [];
  if (counterexample === undefined) return error;
  const { cause } = error as Error;
  // A failed operation or a broken adapter says nothing about the property. These errors have their own
  // verdicts.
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
