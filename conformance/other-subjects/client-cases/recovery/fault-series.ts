/**
 * Runs trials one after another on the same client, and checks after each that the client has recovered. A
 * trial is one fault or one late message (`trial.ts`). It needs a request of one API, which a *prompt*
 * causes: closing the connections, for example, makes the client send ApiVersions again. Several series run
 * side by side, and share a `Sweep`: it has the API and the prompt, and makes the clients.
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
    const { context } = this.#sweep;
    for (const trial of trials) {
      if (context.signal?.aborted) {
        context.noteGap('time', 'the faults for which no time was left', []);
        context.testBed.isCutShort = true;
        break;
      }
      const { hasSentRequest, hasMetFault } = await this.#give(trial);
      // The client has not sent this API in any trial, so further trials are useless.
      if (!hasSentRequest && !this.#sweep.hasAffectedClient) break;
      // A follow-up, such as the same fault for longer, is of use only if this fault has reached the client.
      if (hasMetFault && trial.next) await this.#give(trial.next);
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
    if (prompted?.hasSentRequest) {
      this.#hasPromptWorked = true;
      return prompted;
    }
    await this.#stop();
    this.#working = await this.#sweep.newSetup();
    const started = await this.#apply(trial, null);
    // This client sends the API only when it starts, so no series needs to try the prompt again.
    if (started.hasSentRequest && !this.#hasPromptWorked) this.#sweep.prompt = null;
    return started;
  }

  /** Runs a trial on the working client, and checks that the client recovers. */
  async #apply(trial: Trial, prompt: Prompt | null): Promise<Reached> {
    const { setting } = this.#sweep;
    const setup = this.#working!;
    const { context, topic, application } = setup;
    context.subject.beginEvidence();
    const reached = await trial.run(setup, () => (prompt ? prompt.run(context, topic) : application.open()));
    const outcome = await application.recover(trial.mayExpire);
    for (const each of context.proxy.faults) each.end();
    const hasFailed = !hasRecovered(outcome);
    // An error that the client has reported for this fault must not excuse a stall after the next one.
    if (hasFailed || context.subject.allErrors.length > 0) await this.#stop();

    // Find out whether a part of the trial, such as the prompt alone, already makes a client fail. A failure
    // from the warm-up came before all of them.
    const cause =
      hasFailed && !outcome.isFromWarmUp ? await this.#sweep.simplerCause(trial, prompt) : undefined;
    if (reached.hasMetFault) context.evidence(trial.label);
    if (reached.hasMetFault || outcome.wrong.length > 0 || cause !== undefined)
      this.#sweep.noteAffectedClient();
    if (hasFailed) context.testBed.failedParts.add(trial.part);
    const label = reached.hasMetFault ? trial.label : `before ${trial.label}`;
    // A simpler cause has been reported with its own stall or error, so only wrong data is left to report.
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
