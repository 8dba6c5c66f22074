/**
 * Lets tests that run at the same time on one cluster share their faults. Each stop, start, pause or cut is a
 * barrier: it is held back until all tests have asked for it, and is then injected once.
 *
 * A test sees exactly the faults that it has asked for, only later. When all tests have arrived, those that
 * ask for another fault than most do are *dismissed*: they end before the fault, and run again later. So are
 * those that keep the others waiting.
 */
import { CaseEnded } from '../../driver/endings.ts';
import { intercepting } from '../../driver/subject/intercepting.ts';
import type { OperationName } from '../../driver/subject/operations.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Sharing } from '../execution/attempt.ts';

/** Operations that every test on the cluster would notice, each with the one that undoes it. */
const repairs: Partial<Record<OperationName, OperationName>> = {
  'node.stop': 'node.start',
  'node.pause': 'node.resume',
  'disk.fail': 'disk.mend',
};
/** Further operations that every test would notice. No operation counts as their repair. */
const lastingFaults: readonly OperationName[] = [
  'node.wipe',
  'node.isolate',
  'link.set',
  'remote.set',
  'fault.begin',
];
const barriers: readonly string[] = [...Object.entries(repairs).flat(), ...lastingFaults];

/** An operation for which a test waits at the barrier. */
interface PendingFault {
  readonly key: string;
  /** The key without the node. */
  readonly kind: string;
  readonly perform: () => Promise<unknown>;
  readonly settle: (answer: Promise<unknown>) => void;
}

/** One of the tests that share a barrier. */
export interface Participant extends Sharing {
  /** It was ended by the barrier. Only checks that had failed before count. */
  isDismissed: boolean;
  /**
   * It needed the first fault of the others at another node. With new names it may get a leader or
   * coordinator on theirs.
   */
  mayRejoin?: boolean;
  /** It has kept the others waiting, and would do so again. */
  isLate?: boolean;
  hasSharedFault: boolean;
  readonly pending: PendingFault[];
}

const dismissal = (): CaseEnded =>
  new CaseEnded({
    kind: 'inconclusive',
    cause: 'dismissed',
    reason: 'the cases that share its cluster need a different fault',
  });

export class FaultBarrier {
  readonly #subject: Subject;
  readonly #patienceMs: number;
  readonly #present = new Set<Participant>();
  readonly #late = new Set<Participant>();
  /** The repairs that no test has asked for yet. */
  readonly #due = new Set<string>();
  #timer: NodeJS.Timeout | undefined;
  #isPerforming = false;
  readonly #awaitingEnd: (() => void)[] = [];

  /** `patienceMs`: how long tests wait at the barrier for the others. */
  constructor(subject: Subject, patienceMs: number) {
    this.#subject = subject;
    this.#patienceMs = patienceMs;
  }

  /** Whether the tests have undone their faults. */
  get isRepaired(): boolean {
    return this.#due.size === 0;
  }

  /**
   * Adds a participant, whose subject waits at the barrier for each fault and repair. Tests join before the
   * first fault.
   */
  join(): Participant {
    const call: Subject['call'] = async (operation, args) => {
      const isBarrier = barriers.includes(operation);
      // A late test ends at its next pause. It may pause again while it deletes its topics.
      if (operation === 'time.advance' && this.#late.delete(participant)) throw dismissal();
      if (isBarrier && participant.isDismissed) throw dismissal();
      if (!isBarrier) return await this.#subject.call(operation, args);

      const perform = async (): Promise<unknown> => {
        this.#trackRepairs(operation, args);
        return await this.#subject.call(operation, args);
      };
      return (await new Promise<unknown>((settle) => {
        const [key, kind] = [args, { ...args, node: 0 }].map((each) => JSON.stringify([operation, each]));
        participant.pending.push({ key: key!, kind: kind!, perform, settle });
        this.#advance();
      })) as never;
    };

    const subject = intercepting(this.#subject, ['time.advance', ...barriers] as OperationName[], call);
    const awaitOthers = async (): Promise<void> =>
      await new Promise((resolve) => {
        this.#awaitingEnd.push(resolve);
        this.leave(participant);
      });
    const participant: Participant = {
      wrap: () => subject,
      awaitOthers,
      isDismissed: false,
      hasSharedFault: false,
      pending: [],
    };
    this.#present.add(participant);
    return participant;
  }

  /**
   * Removes a participant, so that the others no longer wait for it. That may start their next fault. The
   * last one to leave ends each `awaitOthers`.
   */
  leave(participant: Participant): void {
    this.#present.delete(participant);
    if (this.#present.size === 0) for (const resolve of this.#awaitingEnd.splice(0)) resolve();
    this.#advance();
  }

  /** Updates the repairs that are due after this fault or repair. */
  #trackRepairs(operation: OperationName, args: object): void {
    const { node } = args as { readonly node?: number };
    this.#due.delete(`${operation} ${node}`);
    if (operation in repairs || lastingFaults.includes(operation))
      this.#due.add(`${repairs[operation]} ${node}`);
  }

  /**
   * Injects the next fault if all participants wait for the same one, or dismisses those that differ from
   * most. While some have not arrived, it starts the timer for late ones.
   */
  #advance(): void {
    if (this.#isPerforming) return;
    const waiting = [...this.#present].filter(({ pending }) => pending.length > 0);
    const hasAll = waiting.length === this.#present.size;
    if (waiting.length > 0 && !hasAll) {
      this.#timer ??= setTimeout(() => this.#dismissLate(), this.#patienceMs).unref();
      return;
    }

    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (waiting.length === 0) return;

    const [most, ...others] = [...Map.groupBy(waiting, ({ pending }) => pending[0]!.key).values()].sort(
      (a, b) => b.length - a.length,
    );
    if (others.length === 0) void this.#perform(most!);
    for (const participant of others.flat()) {
      participant.isDismissed = true;
      participant.mayRejoin =
        !participant.hasSharedFault && participant.pending[0]!.kind === most![0]!.pending[0]!.kind;
      for (const { settle } of participant.pending.splice(0)) settle(Promise.reject(dismissal()));
    }
  }

  /**
   * Dismisses the participants that have not reached the barrier in time. Each ends only at its next sleep or
   * fault.
   */
  #dismissLate(): void {
    for (const participant of this.#present) {
      if (participant.pending.length > 0 || participant.isDismissed) continue;
      participant.isDismissed = true;
      participant.isLate = true;
      this.#late.add(participant);
    }
  }

  /** Injects the fault that the participants wait for once, and gives each the answer. */
  async #perform(participants: readonly Participant[]): Promise<void> {
    this.#isPerforming = true;
    const answer = participants[0]!.pending[0]!.perform();
    await answer.catch(() => undefined);
    for (const participant of participants) {
      participant.hasSharedFault = true;
      participant.pending.shift()!.settle(answer);
    }
    this.#isPerforming = false;
    this.#advance();
  }
}
