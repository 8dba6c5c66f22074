/**
 * A trial, which is one test of a client's recovery, that injects one fault of `fault-table.ts`. A brief
 * fault affects two requests, and a long one outlasts the timeouts of the client.
 *
 * Units   real milliseconds.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { faultTable, isErrorOrOutage, lostSession } from '../fuzz/fault-table.ts';
import type { Call, Reaction } from '../proxy/fault.ts';
import { longFaultMs } from './application.ts';
import { type Trial, untilMet } from './trial.ts';

type Duration = 'brief' | 'long';

const briefRequests = 2;
/** Many clients repeat some requests without a pause, which would keep a core busy during a long fault. */
const responseTimeMs = 200;

class TimedFault {
  /** The client has sent a request of the API. The fault need not apply to it. */
  hasSentRequest = false;
  readonly #name: string;
  readonly #duration: Duration;
  #count = 0;
  #endMs = Number.POSITIVE_INFINITY;

  constructor(name: string, duration: Duration) {
    this.#name = name;
    this.#duration = duration;
  }

  /** Whether a request has met the fault. */
  get hasMetFault(): boolean {
    return this.#count > 0;
  }

  /** How much longer a long fault that has begun lasts; otherwise 0. */
  get remainingMs(): number {
    return this.hasMetFault && this.#duration === 'long' ? Math.max(0, this.#endMs - performance.now()) : 0;
  }

  /** Applies the fault to a request, as long as its number of requests or its time lasts. */
  async react(call: Call): Promise<Reaction> {
    this.hasSentRequest = true;
    if (this.#duration === 'brief' ? this.#count >= briefRequests : performance.now() > this.#endMs)
      return undefined;
    const reaction = await faultTable[call.api]![this.#name]!(call);
    if (reaction === undefined) return undefined;
    if (this.#count++ === 0) this.#endMs = performance.now() + longFaultMs;
    if (this.#duration === 'long') await sleep(this.#name === 'late' ? this.remainingMs : responseTimeMs);
    return reaction;
  }
}

/** Defines the trial that gives an API one fault. A brief error or outage is followed by a long one. */
export const faultTrial = (api: string, name: string, duration: Duration = 'brief'): Trial => ({
  part: name,
  label: `${api}: ${name} (${duration})`,
  mayExpire: duration === 'long',
  next: duration === 'brief' && isErrorOrOutage(name) ? faultTrial(api, name, 'long') : undefined,
  async run({ context: { client, proxy, subject }, application }, prompt) {
    const fault = new TimedFault(name, duration);
    proxy.grantsSessions = name === lostSession;
    // Hold the requests until the prompt, which makes the client send the API, is complete.
    const prompted = proxy.gate(api);
    proxy.on(api, (call) => fault.react(call), { isOptional: true });
    await prompt();
    prompted.open();
    await application.work();
    await untilMet(subject, () => fault.hasMetFault);
    await client.sleep(fault.remainingMs);
    return fault;
  },
});
