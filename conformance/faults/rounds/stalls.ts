/**
 * Waits for progress that a requirement promises, and decides when its absence is a failure.
 *
 * A busy machine can delay any progress. So only the time counts in which all running nodes answer
 * ApiVersions promptly. That is the rule of `driver/stall-rule.ts`, applied while the clients of the rounds
 * go on.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { grantedMsOf, moreTimeText } from '../../driver/stall-rule.ts';
import { thresholds } from '../../driver/thresholds.ts';
import { type Awaited, endAfterTimeout } from '../../driver/waits.ts';
import type { LastingFaults } from '../../testkit/cluster/lasting-faults.ts';
import type { RoundSession } from './session.ts';

interface Requiring {
  /** Describes what the cluster does instead. */
  readonly seen?: () => string | undefined;
}

const probeIntervalMs = 1_000;

export class Stalls {
  readonly #session: RoundSession;
  readonly #faults: LastingFaults;

  constructor(session: RoundSession, faults: LastingFaults) {
    this.#session = session;
    this.#faults = faults;
  }

  /** Waits for a promised state, and ends the rounds if it does not come. It repairs nothing. */
  async require(awaited: Awaited, holds: () => boolean, options: Requiring = {}): Promise<void> {
    const stall = await this.wait(awaited, holds, options);
    if (stall === undefined) return;

    const seen = options.seen?.();
    const actual = `absent ${stall}${seen ? ` (${seen})` : ''}`;
    const meaning = { consequence: 'stall', after: [], message: `${awaited.what} was ${actual}` } as const;
    this.#session.context.check(
      awaited.promisedBy as RequirementId,
      awaited.what,
      actual,
      'present',
      meaning,
    );
    endAfterTimeout(awaited, stall);
  }

  /** How long a wait must last until the stall is certain. */
  get certainMs(): number {
    const { waits, scaled } = this.#session.context.cluster;
    return Math.max(grantedMsOf(waits), scaled(grantedMsOf(waits)));
  }

  /** Waits for a promised state, and describes the stall once it is certain. Wrong data ends the wait. */
  async wait(awaited: Awaited, holds: () => boolean, options: Requiring = {}): Promise<string | undefined> {
    const session = this.#session;
    const { client } = session.context;
    const { certainMs } = this;
    // The wait scales its limit itself.
    const timeoutMs = grantedMsOf(session.context.cluster.waits) + probeIntervalMs;

    let spentMs = 0;
    let promptMs = 0;
    const read = async (): Promise<true | string | undefined> => {
      if ((await session.within(probeIntervalMs, holds)) || session.hasWrongData) return true;
      await this.#faults.expectRunning();
      spentMs += probeIntervalMs;
      promptMs = (await this.#areNodesPrompt()) ? promptMs + probeIntervalMs : 0;
      return promptMs >= certainMs || options.seen?.();
    };
    const limits = { timeoutMs, intervalMs: 1, spentMs: () => spentMs };
    await client.waitFor(awaited, read, (value) => value === true, limits);

    if (promptMs < certainMs || holds()) return undefined;
    return `for ${spentMs / 1000} s, although all nodes answered promptly (${moreTimeText})`;
  }

  /** Whether each running node answers ApiVersions without stalling. */
  async #areNodesPrompt(): Promise<boolean> {
    const session = this.#session;
    const { running } = this.#faults;
    const responses = running.map((node) => session.ask(node, ['ApiVersions', 0, {}], thresholds.stallMs));
    return (await Promise.all(responses)).every(Boolean);
  }
}
