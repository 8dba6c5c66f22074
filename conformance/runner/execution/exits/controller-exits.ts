/**
 * A case rarely connects to a dedicated controller. If that crashes, the case would wait until its deadlines,
 * and then blame the broker that has lost the controller. So while a case waits, this file asks whether the
 * controllers still run.
 *
 * It asks only after long waits and around the start of a node. It goes by the operations of the case alone,
 * so that a replay asks at the same places.
 */
import type { Ending } from '../../../driver/endings.ts';
import type { OperationName } from '../../../driver/subject/operations.ts';
import { goneEnding, processExitOf } from '../../../driver/subject/session.ts';
import type { Subject } from '../../../driver/subject/subject.ts';
import type { ControlCall } from '../../../judging/acknowledged/state/cluster-watch.ts';
import { mayCauseExit } from './exit-causes.ts';

/** Most waits end before this, and send no further request to the adapter. */
const waitedPerQuestionMs = 5_000;

export class ControllerExits {
  readonly #subject: Subject;
  /** The controllers that must run unless the runner has stopped them. */
  readonly #watched: Set<number>;
  #waitedMs = 0;

  constructor(subject: Subject, controllers: readonly number[]) {
    this.#subject = subject;
    this.#watched = new Set(controllers);
  }

  /** Notes an operation of the case. After one that may cause an exit, exit-causes.ts judges the exits. */
  noteOperation(operation: OperationName, args: object): void {
    if (mayCauseExit({ operation, args } as Pick<ControlCall, 'operation' | 'args'>)) this.#watched.clear();
  }

  /** Notes a failed start, which the case may expect. */
  noteFailedStart(node: number): void {
    this.#watched.delete(node);
  }

  /** Adds the time of a pause or a timeout, and returns whether it is time to ask. */
  noteWait(ms: number): boolean {
    this.#waitedMs += ms;
    return this.#waitedMs >= waitedPerQuestionMs;
  }

  /** Returns the ending for the first controller that has ended, although the runner has not stopped it. */
  async find(isStopped: (node: number) => boolean): Promise<Ending | undefined> {
    this.#waitedMs = 0;
    for (const controller of [...this.#watched].filter((node) => !isStopped(node))) {
      const gone = await processExitOf(this.#subject, controller);
      // Another part of the case may have stopped it meanwhile.
      if (gone && !isStopped(controller)) return goneEnding(gone, gone.message);
    }
    return undefined;
  }
}
