/**
 * Performs the same steps with a plain id and with one outside ASCII, so that a failure is caused by the id.
 */
import { errorText } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import { transactionErrors } from '../../driver/client/retriable-errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { mustSucceed } from '../../testkit/cluster/retries.ts';

/** What the steps check. Each check ends the case if it fails. */
export interface IdChecks {
  succeeds(api: string, errorCode: number | undefined): void;
  equals(what: string, actual: bigint | boolean | string | undefined, expected: typeof actual): void;
}

export type IdSteps = (id: string, checks: IdChecks) => Promise<void>;

type IdRequirement = 'WIRE-026' | 'WIRE-027' | 'WIRE-028';

/** Appends a character of two bytes and one of three, so that the length of the id differs from its size. */
export const beyondAscii = (name: string): string => `${name}-é€`;

/** Performs the steps with a plain id. If they fail, this case is untestable, and another one reports it. */
export async function withPlainId({ untestable }: CaseContext, id: string, steps: IdSteps): Promise<void> {
  await steps(id, {
    succeeds(api, errorCode) {
      if (errorCode === undefined || transactionErrors.has(errorCode)) return mustSucceed(api, errorCode);
      if (errorCode !== NONE) untestable(`${api} returns ${errorText(errorCode)} even for a plain id`);
    },
    equals(what, actual, expected) {
      if (actual !== expected) untestable(`${what} is wrong even for a plain id`);
    },
  });
}

/**
 * Performs the steps with an unusual id. A wrong, missing or unreadable response violates the requirement.
 */
export async function withUnusualId(
  { expect }: CaseContext,
  requirement: IdRequirement,
  [noun, id]: readonly [noun: string, id: string],
  steps: IdSteps,
): Promise<void> {
  const forId = `for a ${noun} that ends with "${id.slice(-3)}"`;
  try {
    await steps(id, {
      succeeds: (api, errorCode) =>
        expect(requirement, errorCode, `error code of ${api} ${forId}`, 'error').isError('NONE').orStop(),
      equals: (what, actual, expected) =>
        expect(requirement, actual, `${what} ${forId}`).equals(expected).orStop(),
    });
  } catch (error) {
    if (!(error instanceof CaseEnded) || error.ending.kind !== 'unexpected') throw error;
    throw new CaseEnded({ ...error.ending, requirement, message: `${error.ending.message}, ${forId}` });
  }
}

/** Performs the steps with a plain id, and then with one outside ASCII. */
export async function compareIds(
  context: CaseContext,
  requirement: IdRequirement,
  noun: string,
  steps: IdSteps,
): Promise<void> {
  await withPlainId(context, context.topicName('plain'), steps);
  await withUnusualId(context, requirement, [noun, beyondAscii(context.topicName('other'))], steps);
}

/** Asks for the coordinator of the id until there is one, checks the response, and returns that node. */
export async function coordinatorOf(
  { client }: CaseContext,
  checks: IdChecks,
  key: string,
  keyType: 'group' | 'transaction' = 'group',
): Promise<number> {
  const body = { key, ...(keyType === 'transaction' && { keyType: 1 }) };
  const { errorCode, nodeId } = await client.eventually(
    async () => await client.call('FindCoordinator', client.version('FindCoordinator', 3), body),
    (response) => !transactionErrors.has(response.errorCode),
  );
  checks.succeeds('FindCoordinator', errorCode);
  return nodeId!;
}
