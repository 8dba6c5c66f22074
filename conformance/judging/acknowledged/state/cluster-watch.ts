/**
 * Records every fault and repair on a cluster, with its time on the subject's clock. Tests may share a
 * cluster, so the record is kept below all of them, by wrapping the subject.
 *
 * Units   milliseconds of the subject's clock; on a real one those of `performance.now()`.
 */

import { limits } from '../../../driver/limits.ts';
import { Permits } from '../../../driver/permits.ts';
import type { BoundaryKind } from '../../../driver/subject/boundary-faults.ts';
import type { LostRange, OperationName, Operations, PowerLoss } from '../../../driver/subject/operations.ts';
import type { Subject } from '../../../driver/subject/subject.ts';

export interface ControlCall {
  readonly operation: OperationName;
  readonly args: {
    readonly node?: number;
    readonly how?: 'clean' | 'kill';
    readonly powerLoss?: PowerLoss;
    readonly from?: number;
    readonly to?: number;
    readonly isCut?: boolean;
    readonly apiKey?: number;
    readonly isDown?: boolean;
    readonly delayMs?: number;
    readonly path?: string;
    readonly kind?: BoundaryKind;
    readonly service?: string;
    readonly config?: Readonly<Record<string, string>>;
  };
  readonly atMs: number;
  doneMs?: number;
  /** What a power loss has taken, if the subject says it. */
  lost?: readonly LostRange[] | undefined;
  /** Why it could remove nothing. */
  noEffect?: string | undefined;
  /** The files that a power loss has left as they were. */
  skipped?: readonly string[] | undefined;
  /** A clean stop has ended in a kill. */
  wasKilled?: boolean;
  /** What the fault that `fault.end` has ended did, if it had an effect. */
  effect?: string | undefined;
  /** The code with which it failed. */
  error?: string;
}

const controls: ReadonlySet<OperationName> = new Set([
  'node.stop',
  'node.start',
  'node.pause',
  'node.resume',
  'node.wipe',
  'node.isolate',
  'link.set',
  'disk.write',
  'disk.truncate',
  'disk.remove',
  'disk.fail',
  'disk.mend',
  'remote.set',
  'remote.write',
  'remote.remove',
  'fault.begin',
  'fault.end',
] as const);
const tickMs = 0.0001;

export class ClusterWatch {
  readonly subject: Subject;
  readonly #inner: Subject;
  #calls: ControlCall[];
  readonly #underWay = new Set<Promise<unknown>>();
  readonly #turns = new Permits(1);
  #lastMs = 0;
  /** The time of a virtual clock that cannot be read. */
  #advancedMs = 0;

  /** `calls` are those of a stored journal. */
  constructor(subject: Subject, calls: readonly ControlCall[] = []) {
    this.#calls = [...calls];
    this.#inner = subject;
    const call: Subject['call'] = (operation, args) => {
      if (operation === 'time.advance') this.#advancedMs += (args as { readonly ms: number }).ms;
      if (operation === 'cluster.start') [this.#calls, this.#lastMs] = [[], 0];
      return controls.has(operation)
        ? this.#performAndRecord(operation, args)
        : subject.call(operation, args);
    };
    this.subject = { ...subject, call };
  }

  /**
   * The faults and repairs since the cluster started, oldest first; beyond their limit only the last ones.
   */
  get calls(): readonly ControlCall[] {
    return this.#calls;
  }

  /**
   * Reads the subject's clock. Each call returns a later time, so that times also give the order on a virtual
   * clock.
   */
  nowMs(): number {
    const { clock, virtualMs } = this.#inner;
    const ms = virtualMs?.() ?? (clock === 'real' ? performance.now() : this.#advancedMs);
    this.#lastMs = Math.max(ms, this.#lastMs + tickMs);
    return this.#lastMs;
  }

  /** Does the work when no control call is under way, one piece at a time. */
  async whenIdle<Result>(work: () => Promise<Result>): Promise<Result> {
    return await this.#turns.use(async () => {
      await Promise.allSettled(this.#underWay);
      return await work();
    });
  }

  /**
   * Performs a fault or repair on the subject, and records it in `calls` with its times and outcome. A call
   * that the subject does not support is removed again.
   */
  readonly #performAndRecord: Subject['call'] = async (operation, args) => {
    const { bytes: _, ...kept } = args as ControlCall['args'] & { readonly bytes?: string };
    const call: ControlCall = { operation, args: kept, atMs: this.nowMs() };
    if (this.#calls.push(call) > limits.faults.most) this.#calls.shift();

    const performing = this.#inner.call(operation, args);
    this.#underWay.add(performing);
    const answer = await performing
      .catch((error: unknown) => {
        call.error = 'ADAPTER_FAULT';
        throw error;
      })
      .finally(() => this.#underWay.delete(performing));

    call.doneMs = this.nowMs();
    if ('ok' in answer) {
      const { lost, noEffect, skipped, bySignal } = answer.ok as Partial<Operations['node.stop']['ok']>;
      Object.assign(call, { lost, noEffect, skipped, wasKilled: kept.how === 'clean' && bySignal === true });
      if ('effect' in answer.ok) call.effect = answer.ok.effect;
    }
    if ('error' in answer) call.error = answer.error.code;

    // The run keeps this list to count its faults, so it must change in place.
    if ('unsupported' in answer && this.#calls.includes(call))
      this.#calls.splice(this.#calls.indexOf(call), 1);
    return answer;
  };
}
