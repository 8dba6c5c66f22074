/**
 * Works around a known bug of Apache Kafka (FAULT-30): a group coordinator that has missed a rise of its high
 * watermark serves no group of that partition until the next write to it.
 */
import { COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR } from '../../../spec/protocol/generated/error-codes.ts';
import type { Request } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { hasError } from './destinations.ts';

/** A text whose Java hash code is 0, so that a group id with this prefix keeps its partition. */
const neutralPrefix = 'f5a5a608';

/** A request that creates an empty group in the partition of this group. Each `number` gives another one. */
export function writeBeside(groupId: string, number = 1): Request<'JoinGroup'> {
  const body = {
    groupId: `${neutralPrefix.repeat(number)}${groupId}`,
    sessionTimeoutMs: 10_000,
    rebalanceTimeoutMs: 10_000,
    memberId: '',
    protocolType: 'ktck',
    protocols: [{ name: 'none', metadata: new Uint8Array() }],
  };
  return ['JoinGroup', 4, body];
}

/** Such a coordinator returns these when its wait for the high watermark has timed out. */
const timeoutErrors: ReadonlySet<unknown> = new Set([NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE]);

/** Counts the refusals of the requests that a client repeats on one connection. */
export class StuckCoordinator {
  readonly #refusals = new Map<string, number>();

  /** The write to send before this request: after 2, 4, 8 and so on refusals in a row. */
  writeBefore(api: string, { groupId }: Tree): Request<'JoinGroup'> | undefined {
    const number = Math.log2(this.#refusals.get(`${api} ${groupId}`) ?? 0);
    return Number.isInteger(number) && number > 0 ? writeBeside(String(groupId), number) : undefined;
  }

  /**
   * Counts a response with NOT_COORDINATOR or COORDINATOR_NOT_AVAILABLE for its API and group. Any other
   * response resets the count.
   */
  note(api: string, { groupId }: Tree, response: Tree): void {
    if (typeof groupId !== 'string') return;

    const name = `${api} ${groupId}`;
    if (hasError(response, timeoutErrors)) this.#refusals.set(name, (this.#refusals.get(name) ?? 0) + 1);
    else this.#refusals.delete(name);
  }
}
