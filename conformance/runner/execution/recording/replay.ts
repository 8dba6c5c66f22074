/**
 * Stands in for the subject when a stored attempt is judged again. Each operation gets the answer that
 * recorder.ts has recorded for the same arguments, and the answers come in their recorded order.
 *
 * A case that asks for something else than it did then gets no answer, and `missing` names the operation.
 */
import { gunzipSync } from 'node:zlib';
import { deadlinesOf } from '../../../driver/deadlines.ts';
import { AdapterError } from '../../../driver/library/subject.ts';
import type { Capability } from '../../../driver/subject/capabilities.ts';
import type { OperationName } from '../../../driver/subject/operations.ts';
import { usableRange } from '../../../driver/subject/ranges.ts';
import type { Session } from '../../../driver/subject/session.ts';
import type { Subject } from '../../../driver/subject/subject.ts';
import type { RecordedCall, RecordedSession } from './recorder.ts';

/** A recording that cannot be read. */
export class BadRecording extends Error {
  override readonly name = 'BadRecording';
}

/** After so many turns of the event loop without progress, an answer no longer waits for those before it. */
const mostIdleTurns = 20;

/**
 * After a failed case the runner asks whether the subject is there. The recording of a case that passed has
 * no answer to this; the subject was there, or the case would not have passed.
 */
const afterTheCase: Partial<Record<OperationName, object>> = {
  'node.alive': { alive: true },
  'wire.open': { connection: -1 },
  'wire.close': {},
};

export class Replay {
  readonly facts: RecordedSession;
  readonly #calls = new Map<string, RecordedCall[]>();
  #next = 0;
  #missing: string | undefined;

  constructor(recording: Uint8Array) {
    try {
      const [facts, ...calls] = gunzipSync(recording)
        .toString('utf8')
        .split('\n')
        .map((line) => JSON.parse(line) as unknown);
      this.facts = facts as RecordedSession;
      for (const call of calls as RecordedCall[]) {
        const key = keyOf(call.operation, call.args);
        this.#calls.set(key, [...(this.#calls.get(key) ?? []), call]);
      }
    } catch (error) {
      throw new BadRecording((error as Error).message);
    }
  }

  /** The operation that the recording does not have, if the case asked for one. */
  get missing(): string | undefined {
    return this.#missing;
  }

  /** Returns the session as the case saw it. `release` is the one whose requirements are judged. */
  session(subject: Pick<Subject, 'name' | 'version' | 'address'>, release: string): Session {
    const { cluster, advertised, capabilities, clock, waits = {}, knownAs } = this.facts;
    const ranges = new Map(advertised);
    return {
      ...cluster,
      subject: {
        ...subject,
        capabilities: new Set(capabilities as readonly Capability[]),
        clock,
        waits,
        ...(knownAs && { knownAs }),
        call: async (operation, args) => (await this.#answer(operation, args)) as never,
        diagnostics: () => '',
        stop: async () => undefined,
      },
      release,
      deadlines: deadlinesOf(clock, 1, 0),
      advertised: ranges,
      common: (api) => usableRange(ranges, api, release, cluster.unserved),
    };
  }

  /**
   * Returns the recorded answer to an operation when its turn has come. It throws a recorded error, and if
   * the recording lacks the operation, except those in `afterTheCase`. A call that was recorded without an
   * answer never returns.
   */
  async #answer(operation: OperationName, args: object): Promise<RecordedCall['answer']> {
    const call = this.#calls.get(keyOf(operation, args))?.shift();
    if (call === undefined && operation in afterTheCase) return { ok: afterTheCase[operation]! };
    if (call === undefined || this.#missing !== undefined) return this.#refuse(operation);
    // The recording has no answer because the case ended first: it ends before this one too.
    if (call.done === undefined) return await new Promise(() => undefined);
    await this.#awaitTurn(call.done);
    this.#next = Math.max(this.#next, call.done + 1);
    if (call.fault !== undefined) throw new AdapterError(call.fault);
    return call.answer;
  }

  /** Notes the operation as `missing`, and throws `BadRecording`. */
  #refuse(operation: OperationName): never {
    this.#missing ??= operation;
    throw new BadRecording(`the record has no such ${operation}`);
  }

  /** Waits until the answers before this place have been given, or the replay makes no progress. */
  async #awaitTurn(place: number): Promise<void> {
    for (let idle = 0, seen = this.#next; this.#next < place && idle < mostIdleTurns; idle++) {
      await new Promise((resolve) => setImmediate(resolve));
      if (seen !== this.#next) [idle, seen] = [0, this.#next];
    }
  }
}

/**
 * Returns the key by which a call is found in the recording: its operation and arguments, without the
 * timeout.
 */
function keyOf(operation: OperationName, args: object): string {
  const { timeoutMs: _, ...rest } = args as { timeoutMs?: number };
  const sorted = Object.entries(rest).sort(([a], [b]) => (a < b ? -1 : 1));
  return `${operation} ${JSON.stringify(sorted)}`;
}
