/**
 * Shows that requests are refused and have no effect.
 *
 *     const send = async () => (await old.tryEnd(true)).errorCode;
 *     await expectNoEffect(context, async () => await describeTransaction(client, id), [
 *       { id: 'TXN-003', what: 'EndTxn with an older epoch', error: 'PRODUCER_FENCED', send },
 *     ]);
 *
 * Shape   each request must be one that would change the state if it were carried out.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Outcome } from '../../driver/checks/expect.ts';
import type { Tree } from '../../wire/tree.ts';

export interface Refusal {
  readonly id: RequirementId;
  readonly what: string;
  /** The name of the error, or the names of all that the requirement permits. */
  readonly error: string | readonly string[];
  /** Sends the request and returns its error code. */
  send(): Promise<unknown>;
}

/** A state that a case has prepared, with the requests that must not change it. */
interface Refusing {
  readonly refusals: readonly Refusal[];
  /** Reads the state that must not change. Without it only the errors are checked. */
  readonly read?: () => Promise<unknown>;
}

/** Checks the error of the request and the state after it. */
async function sendRefusal(
  { expect }: Pick<CaseContext, 'expect'>,
  { id, what, error, send }: Refusal,
  read: Refusing['read'],
): Promise<{ isIntact: boolean; state: Outcome | undefined }> {
  const before = await read?.();
  const errorCode = await send();
  const { passed } = expect(id, errorCode, `error code of ${what}`).isOneOfErrors([error].flat());
  const state = read && expect(id, await read(), `state after ${what}`, 'cluster-state').equals(before);
  // A request that has had an effect may still get an error, such as CONCURRENT_TRANSACTIONS.
  return { isIntact: state ? state.passed && errorCode !== NONE : passed, state };
}

/**
 * Expects the error of a request that has a state of its own, and that `read` returns after it what it
 * returned before. Returns whether later steps can rely on that state.
 */
export async function expectRefusal(
  context: Pick<CaseContext, 'expect'>,
  refusal: Refusal,
  read: () => Promise<unknown>,
): Promise<boolean> {
  return (await sendRefusal(context, refusal, read)).isIntact;
}

/**
 * Expects the error of each request, and that `read` returns after it what it returned before. A changed
 * state ends the case, so prefer `expectRefusals` for a state that can be prepared again.
 */
export async function expectNoEffect(
  context: Pick<CaseContext, 'expect' | 'eachRequiredExample'>,
  read: () => Promise<unknown>,
  refusals: readonly Refusal[],
): Promise<void> {
  await context.eachRequiredExample(refusals, async (refusal) =>
    (await sendRefusal(context, refusal, read)).state?.orStop(),
  );
}

/**
 * Expects that each request of a prepared state is refused and has no effect, and returns a state that has
 * seen only such requests. After any other outcome it prepares the state again, with a context that gives
 * new names to topics, groups and producers. So a request that is accepted hides no later step.
 */
export async function expectRefusals<State extends Refusing>(
  context: CaseContext,
  prepare: (context: CaseContext) => Promise<State>,
): Promise<State> {
  let intact: State | undefined = await prepare(context);
  let states = 1;
  const prepareAgain = async (): Promise<State> => {
    const number = ++states;
    const topicName = (suffix = 'topic'): string => context.topicName(`${suffix}-${number}`);
    return await prepare({ ...context, topicName });
  };

  await context.eachExample(intact.refusals.keys(), async (at) => {
    const prepared = intact ?? (await prepareAgain());
    intact = undefined;
    const { isIntact } = await sendRefusal(context, prepared.refusals[at]!, prepared.read);
    if (isIntact) intact = prepared;
  });
  return intact ?? (await prepareAgain());
}

/** The first error code in a response, wherever it is. */
export function firstErrorIn(answer: Tree): number {
  const codes = JSON.stringify(answer, (_, value) => (typeof value === 'bigint' ? Number(value) : value));
  return Number(/"errorCode":(-?[1-9]\d*)/.exec(codes)?.[1] ?? 0);
}
