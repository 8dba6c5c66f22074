/**
 * Injects the faults of a random scenario for a client library. A step such as `Produce: NOT_ENOUGH_REPLICAS`
 * only plans its fault, which the proxy then applies to the next request of that API.
 */
import type { Call, Reaction } from '../proxy/fault.ts';
import type { BrokerProxy } from '../proxy/proxy.ts';
import type { Situation } from '../proxy/situation.ts';
import { faultTable } from './fault-table.ts';
import type { Step } from './steps.ts';

type FaultStep = Extract<Step, { do: 'fault' }>;

/**
 * The proxy writes these timeouts into each JoinGroup. So a member that is killed, or has lost its id, holds
 * up its group only this long, whatever the library has asked for.
 */
const groupTimeouts = { sessionTimeoutMs: 4_000, rebalanceTimeoutMs: 6_000 };

export class PlannedFaults {
  /** The steps whose fault the client has got. */
  readonly met = new Set<Step>();
  /** How many answers were changed. */
  count = 0;
  /** While it is set, each OffsetCommit loses its connection. */
  dropsCommits = false;
  /** Records that the client has met a fault. Otherwise the case has no verdict. */
  readonly #situation: Situation;
  #waiting: { readonly step: FaultStep; readonly api: string; readonly name: string; left: number }[] = [];

  constructor(proxy: BrokerProxy, situation: Situation) {
    this.#situation = situation;
    for (const api of Object.keys(faultTable))
      proxy.on(api, (call) => this.#react(call), { isOptional: true });
  }

  /** Plans the fault of a step for the next requests of its API. */
  add(step: FaultStep): void {
    const [api, name] = step.fault.split(': ') as [string, string];
    this.#waiting.push({ step, api, name, left: step.times });
  }

  /** Drops the faults that no request has met yet. */
  end(): void {
    this.#waiting = [];
  }

  /** Gives a request the first planned fault that applies to it, and otherwise forwards it. */
  async #react(call: Call): Promise<Reaction> {
    if (this.dropsCommits && call.api === 'OffsetCommit') return 'close';
    const request = call.api === 'JoinGroup' ? { ...call.request, ...groupTimeouts } : call.request;
    const forward = (): ReturnType<Call['forward']> => call.forward(call.node, request);
    for (const fault of this.#waiting.filter(({ api }) => api === call.api)) {
      if (fault.left === 0) continue;
      fault.left -= 1; // Another connection may ask while this one waits for the broker.
      const reaction = await faultTable[fault.api]![fault.name]!({ ...call, forward });
      if (reaction === undefined) {
        fault.left += 1;
        continue;
      }
      this.count += 1;
      this.met.add(fault.step);
      this.#situation.receive();
      return reaction;
    }
    await forward();
    return undefined;
  }
}
