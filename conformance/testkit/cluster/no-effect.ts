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
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

export interface Refusal {
  readonly id: RequirementId;
  readonly what: string;
  /** The name of the error, or the names of all that the requirement permits. */
  readonly error: string | readonly string[];
  /** Sends the request and returns its error code. */
  send(): Promise<unknown>;
}

/** Expects the error of each request, and that `read` returns after it what it returned before. */
export async function expectNoEffect(
  { expect, eachRequiredExample }: Pick<CaseContext, 'expect' | 'eachRequiredExample'>,
  read: () => Promise<unknown>,
  refusals: readonly Refusal[],
): Promise<void> {
  await eachRequiredExample(refusals, async ({ id, what, error, send }) => {
    const before = await read();
    expect(id, await send(), `error code of ${what}`).isOneOfErrors([error].flat());
    expect(id, await read(), `state after ${what}`, 'cluster-state')
      .equals(before)
      .orStop();
  });
}

/** The first error code in a response, wherever it is. */
export function firstErrorIn(answer: Tree): number {
  const codes = JSON.stringify(answer, (_, value) => (typeof value === 'bigint' ? Number(value) : value));
  return Number(/"errorCode":(-?[1-9]\d*)/.exec(codes)?.[1] ?? 0);
}
