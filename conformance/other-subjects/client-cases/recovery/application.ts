/**
 * The application around a consumer or producer that meets one fault after another, and the check that it has
 * recovered from each. Its timeouts are short, so that a fault can outlast them.
 *
 * Units   real milliseconds.
 */
import type { CheckedId, ClientContext } from '../client-case.ts';
import { expectNone, type Violation, violation } from '../expect-none.ts';
import { type ClientViolation, expectInvariants } from '../invariants/invariants.ts';
import type { Topic } from '../topic.ts';

export const timeouts = { sessionTimeoutMs: 3_000, requestTimeoutMs: 3_500, deliveryTimeoutMs: 4_000 };
/** Longer than each of these timeouts. */
export const longFaultMs = 4_500;

export const noFault = 'without a fault';

/** The requirement that wrong data or a stall violates, and the one that giving up violates. */
export type Checks = readonly [must: CheckedId, should: CheckedId];

export interface Outcome {
  /** Records or offsets that are lost, repeated, changed or wrongly visible. */
  readonly wrong: readonly Violation[];
  /** The data in `wrong` was already wrong before the first fault. */
  readonly isFromWarmUp?: boolean;
  /** The client has neither done its work nor reported an error. */
  readonly stalled?: string | undefined;
  /** The client has reported an error, and so left the fault to the application. */
  readonly gaveUp?: string | undefined;
  /** The client has done its work, and then broken an invariant. */
  readonly broken?: readonly ClientViolation[];
}

export interface Application {
  open(): Promise<void>;
  /** Works without a fault, so that the client has its metadata, its coordinator and its connections. */
  warmUp(): Promise<void>;
  /** Gives the client work while a fault lasts. */
  work(): Promise<void>;
  /** Gives it more work, and checks all results. With `mayExpire`, the earlier work may have timed out. */
  recover(mayExpire: boolean): Promise<Outcome>;
}

/** A client with its own proxy, topic and group. */
export interface ClientSetup {
  readonly context: ClientContext;
  readonly topic: Topic;
  readonly application: Application;
}

/** Whether the application has gone on without wrong data, a broken invariant, a stall or giving up. */
export const hasRecovered = ({ wrong, stalled, gaveUp, broken = [] }: Outcome): boolean =>
  wrong.length + broken.length === 0 && stalled === undefined && gaveUp === undefined;

/** Checks the outcome of one fault. Returns whether the client has recovered. */
export function expectRecovery(
  { expect, subject, testBed }: ClientContext,
  [requirement, recovery]: Checks,
  label: string,
  outcome: Outcome,
): boolean {
  const { wrong, stalled, gaveUp } = outcome;
  const fault = outcome.isFromWarmUp ? noFault : label;
  if (outcome.isFromWarmUp) subject.shownFromMs = 0;
  const named = (found: Violation | undefined): Violation | undefined =>
    found && { ...found, message: `${fault}: ${found.message}` };
  // Choose the client whose requests the report shows. A violated MUST takes precedence.
  const isViolated = wrong.length > 0 || stalled !== undefined;
  if (isViolated) testBed.blamed = subject;
  else if (gaveUp !== undefined) testBed.blamed ??= subject;
  if (!hasRecovered(outcome) && !testBed.blamedFor.has(fault)) testBed.blamedFor.set(fault, subject);
  expectNone(expect, requirement, [...wrong, violation('stall', stalled)].map(named), { key: fault });
  expectNone(expect, recovery, [named(violation('error', gaveUp))], { key: fault });
  for (const each of outcome.broken ?? []) {
    testBed.blamed ??= subject;
    expectInvariants(expect, [{ ...each, ...named(each) }]);
  }
  return hasRecovered(outcome);
}
