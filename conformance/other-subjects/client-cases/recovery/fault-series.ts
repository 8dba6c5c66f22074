/**
 * Runs trials one after another on the same client, and checks after each that the client has recovered. A
 * trial is one fault or one late message (`trial.ts`). It needs a request of one API, which a *prompt*
 * causes: closing the connections, for example, makes the client send ApiVersions again.
 *
 * Shape   starting a process costs more than a fault does, so a client is replaced only when it has failed,
 *         or does not send the request again.
 */
import { type ClientSetup, expectRecovery, hasRecovered } from './application.ts';
import type { Prompt } from './roles.ts';
import type { Sweep } from './sweep.ts';
import type { Reached, Trial } from './trial.ts';

export class FaultSeries {
  readonly #sweep: Sweep;
  #working: ClientSetup | undefined;
  #hasPromptWorked = false;

  constructor(sweep: Sweep) {
    this.#sweep = sweep;
  }

  /** Starts the first client, if it can be started before its fault. */
  async prepare(): Promise<void> {
    if (this.#sweep.prompt) this.#working ??= await this.#sweep.workingSetup();
  }

  /** Gives the client one trial after the other while there is time, and then stops it. */
  async run(trials: readonly Trial[]): Promise<void> {
    const { context, situation } = this.#sweep;
    for (const trial of trials) {
      if (context.signal?.aborted) {
        context.noteGap('time', 'the faults for which no time was left', []);
        context.testBed.isCutShort = true;
        break;
      }
      const { isAsked, isMet } = await this.#give(trial);
      // The client has not sent this API in any trial, so further trials are useless.
      if (!isAsked && !situation.isReceived) break;
      if (isMet && trial.next) await this.#give(trial.next);
    }
    await this.#stop();
  }

  /**
   * Gives one trial to the working client. If the prompt brings no request of the API, it gives the trial to
   * a new client, which may send the request when it starts.
   */
  async #give(trial: Trial): Promise<Reached> {
    await this.prepare();
    const { prompt } = this.#sweep;
    const prompted = prompt && (await this.#apply(trial, prompt));
    if (prompted?.isAsked) {
      this.#hasPromptWorked = true;
      return prompted;
    }
    await this.#stop();
    this.#working = await this.#sweep.newSetup();
    const started = await this.#apply(trial, null);
    if (started.isAsked && !this.#hasPromptWorked) this.#sweep.prompt = null;
    return started;
  }

  /** Runs a trial on the working client, and checks that the client recovers. */
  async #apply(trial: Trial, prompt: Prompt | null): Promise<Reached> {
    const { setting, situation } = this.#sweep;
    const setup = this.#working!;
    const { context, topic, application } = setup;
    context.subject.beginEvidence();
    const reached = await trial.run(setup, () => (prompt ? prompt.run(context, topic) : application.open()));
    const outcome = await application.recover(trial.mayExpire);
    for (const each of context.proxy.faults) each.end();
    const hasFailed = !hasRecovered(outcome);
    // An error that the client has reported for this fault must not excuse a stall after the next one.
    if (hasFailed || context.subject.allErrors.length > 0) await this.#stop();

    // Find out whether a part of the trial, such as the prompt alone, already makes a client fail.
    const cause =
      hasFailed && !outcome.isFromWarmUp ? await this.#sweep.simplerCause(trial, prompt) : undefined;
    if (reached.isMet) context.evidence(trial.label);
    if (reached.isMet || outcome.wrong.length > 0 || cause !== undefined) situation.receive();
    if (hasFailed) context.testBed.failedParts.add(trial.part);
    const label = reached.isMet ? trial.label : `before ${trial.label}`;
    if (cause === undefined) expectRecovery(context, setting.checks, label, outcome);
    else expectRecovery(context, setting.checks, cause, { wrong: outcome.wrong });
    return reached;
  }

  /** Kills the working client. */
  async #stop(): Promise<void> {
    await this.#working?.context.subject.kill();
    this.#working = undefined;
  }
}
