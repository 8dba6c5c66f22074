/**
 * Waits for progress that a requirement promises, and decides when its absence is a failure.
 *
 * Shape   a stall is certain once it has outlasted `waits.failoverMs` and ten times the longest failover so
 *         far, while all running nodes answered promptly. Any other one times out as the waits of other cases
 *         do, and counts only if a retry repeats it.
 * Units   milliseconds. Only pauses count, so a busy machine gets more time.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Awaited, endAfterTimeout } from '../../driver/waits.ts';
import type { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { RoundSession } from './session.ts';

interface Requiring {
  /** Describes what the cluster does instead. */
  readonly seen?: () => string | undefined;
  /** The least time for work that takes longer than an election, such as copying a log. */
  readonly leastMs?: number;
  /** For so long the state has already been absent, while faults went on. */
  readonly lastedMs?: number;
}

const probeIntervalMs = 1_000;
/** Faults may have delayed the state, so the time of so many failovers must pass without one. */
const leastCalmFailovers = 3;

export class Stalls {
  readonly #session: RoundSession;
  readonly #faults: LastingFaults;
  #longestFailoverMs = 0;
  #hasSeenFailover = false;

  constructor(session: RoundSession, faults: LastingFaults) {
    this.#session = session;
    this.#faults = faults;
  }

  /** Notes how long the cluster has taken to serve again after a fault. */
  noteRecovery(ms: number): void {
    this.#longestFailoverMs = Math.max(this.#longestFailoverMs, ms);
  }

  /** Notes a recovery from the loss of the leader. Before the first one, no stall is certain. */
  noteFailover(ms: number): void {
    this.#hasSeenFailover = true;
    this.noteRecovery(ms);
  }

  /** Waits for a promised state, and ends the rounds if it does not come. It repairs nothing. */
  async require(awaited: Awaited, holds: () => boolean, options: Requiring = {}): Promise<void> {
    const stall = await this.wait(awaited, holds, options);
    if (stall === undefined) return;

    const seen = options.seen?.();
    const actual = `absent ${stall}${seen ? ` (${seen})` : ''}`;
    const meaning = { consequence: 'stall', after: [], message: `${awaited.what} was ${actual}` } as const;
    this.#session.judge.check(awaited.promisedBy as RequirementId, awaited.what, actual, 'present', meaning);
    // The check of a soak only notes the failure.
    endAfterTimeout(awaited, stall);
  }

  /** Returns how long a wait must last until the stall is certain. */
  certainMs({ leastMs = 0, lastedMs = 0 }: Requiring): number {
    if (!this.#hasSeenFailover) return Infinity;

    const { judge, partition } = this.#session;
    const statedMs = Math.max(leastMs, partition.brokers.failoverMs);
    const measuredMs = Math.max(
      thresholds.failoversPerStall * this.#longestFailoverMs - lastedMs,
      leastCalmFailovers * this.#longestFailoverMs,
    );
    return Math.max(statedMs, judge.cluster.scaled(statedMs), measuredMs);
  }

  /** Waits for a promised state, and describes the stall once it is certain. Wrong data ends the wait. */
  async wait(awaited: Awaited, holds: () => boolean, options: Requiring = {}): Promise<string | undefined> {
    const session = this.#session;
    const { client } = session.judge;
    const { failoverMs } = session.partition.brokers;
    const certainMs = this.certainMs(options);
    const usualMs = Math.max(thresholds.recoveryMs, 2 * failoverMs);
    const timeoutMs = certainMs > 2 * usualMs ? usualMs : Math.max(usualMs, certainMs + probeIntervalMs);

    let spentMs = 0;
    let promptMs = 0;
    const read = async (): Promise<true | string | undefined> => {
      if ((await session.within(probeIntervalMs, holds)) || session.hasWrongData) return true;
      await this.#faults.expectRunning();
      spentMs += probeIntervalMs;
      promptMs = (await this.#areNodesPrompt()) ? promptMs + probeIntervalMs : 0;
      return promptMs > certainMs || options.seen?.();
    };
    const limits = { timeoutMs, intervalMs: 1, spentMs: () => spentMs };
    await client.waitFor(awaited, read, (value) => value === true, limits);

    if (promptMs <= certainMs || holds()) return undefined;
    const longest = (this.#longestFailoverMs / 1000).toFixed(1);
    return `for ${spentMs / 1000} s, although the nodes answered promptly, the longest failover took ${longest} s, and waits.failoverMs is ${failoverMs}`;
  }

  /** Whether each running node answers ApiVersions without stalling. */
  async #areNodesPrompt(): Promise<boolean> {
    const session = this.#session;
    const { stopped, paused } = this.#faults;
    const running = session.judge.cluster.nodes.filter((node) => !stopped.has(node) && !paused.has(node));
    const responses = running.map((node) => session.ask(node, ['ApiVersions', 0, {}], thresholds.stallMs));
    return (await Promise.all(responses)).every(Boolean);
  }
}
