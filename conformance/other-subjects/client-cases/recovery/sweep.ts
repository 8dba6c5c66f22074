/**
 * A *sweep* gives one API of a client every fault that it can meet, each as one trial, on several clients at
 * once.
 *
 * After a failure it repeats the simpler steps of that trial alone on a new client, as a control. The report
 * then names the simplest cause, and not the fault that happened to come with it.
 */
import { CaseEnded } from '../../../driver/endings.ts';
import { type ClientContext, withNewClient } from '../client-case.ts';
import type { Situation } from '../proxy/situation.ts';
import type { Topic } from '../topic.ts';
import { type Checks, type ClientSetup, expectRecovery, noFault } from './application.ts';
import type { Prompt, Role } from './roles.ts';
import { type Trial, untilMet } from './trial.ts';

interface SweepSetting {
  readonly role: Role;
  readonly api: string;
  readonly checks: Checks;
  readonly newTopic: (context: ClientContext, partitions: number) => Promise<Topic>;
}

export class Sweep {
  readonly context: ClientContext;
  readonly setting: SweepSetting;
  /**
   * The action that makes a running client send the API again. Without one, each trial starts a new client.
   */
  prompt: Prompt | null;
  /** By the name of a step: the result of `#control`, so that each step is tried alone only once. */
  readonly #controls = new Map<string, Promise<string | undefined>>();
  /** Without any trial that has affected the client, the case has no verdict. */
  readonly #anyFault: Situation;
  #clients = 0;

  constructor(context: ClientContext, setting: SweepSetting) {
    this.context = context;
    this.setting = setting;
    this.#anyFault = context.proxy.situation({ what: `a fault of ${setting.api}` });
    this.prompt = setting.role.requests[setting.api] ?? null;
  }

  /** Whether the client has met the fault of any trial, or has done something wrong in one. */
  get hasAffectedClient(): boolean {
    return this.#anyFault.isReceived;
  }

  noteAffectedClient(): void {
    this.#anyFault.receive();
  }

  /**
   * Runs the trials with `give`. The case does not apply if the client never sends the API. A repetition of a
   * failed case begins with the trials that failed, and ends there if they all fail again. Otherwise the rest
   * run too, because a trial may fail only after others.
   */
  async run(
    trials: readonly Trial[],
    give: (trials: readonly Trial[], isRepetition: boolean) => Promise<void>,
  ): Promise<void> {
    const { failedBefore, testBed } = this.context;
    if (failedBefore.size > 0)
      await give(
        trials.filter(({ part }) => failedBefore.has(part)),
        true,
      );
    if (failedBefore.size === 0 || testBed.failedParts.size < failedBefore.size)
      await give(
        trials.filter(({ part }) => !testBed.failedParts.has(part)),
        false,
      );
    if (this.hasAffectedClient || testBed.blamed !== undefined) return;
    throw new CaseEnded({ kind: 'inapplicable', reason: `the client sends no ${this.setting.api}` });
  }

  /** Prepares a new client with its own topic and application, without opening it. */
  async newSetup(): Promise<ClientSetup> {
    const context = await withNewClient(this.context, ++this.#clients);
    const hasTransactions = this.setting.role.name === 'consumer' && context.variation?.transactions;
    const topic = await this.setting.newTopic(context, hasTransactions ? 3 : 2);
    return { context, topic, application: this.setting.role.application(context, topic) };
  }

  /** Prepares a new client, opens it, and lets it work once without a fault. */
  async workingSetup(): Promise<ClientSetup> {
    const setup = await this.newSetup();
    await setup.application.open();
    await setup.application.warmUp();
    return setup;
  }

  /**
   * Tries the prompt alone, and then the simpler form of the trial, each on a new client. Records the first
   * of them that fails, and returns its name.
   */
  async simplerCause({ simpler }: Trial, prompt: Prompt | null): Promise<string | undefined> {
    const ofPrompt =
      prompt && (await this.#control(prompt.name, (setup) => this.#promptAlone(setup, prompt)));
    if (ofPrompt) {
      this.prompt = null;
      return ofPrompt;
    }
    return simpler && (await this.#control(simpler.label, (setup) => simpler.run(setup, () => undefined)));
  }

  /** Applies only the prompt, and waits for the request that it should cause. */
  async #promptAlone({ context, topic, application }: ClientSetup, prompt: Prompt): Promise<void> {
    const sent = (): number => context.proxy.sent(this.setting.api).length;
    const before = sent();
    await prompt.run(context, topic);
    await application.work();
    await untilMet(context.subject, () => sent() > before);
  }

  /**
   * Tries one step alone on a new client, once for each name. Returns the name if the client does not recover
   * from it.
   */
  #control(name: string, step: (setup: ClientSetup) => Promise<unknown>): Promise<string | undefined> {
    const control = async (): Promise<string | undefined> => {
      const setup = await this.workingSetup();
      setup.context.subject.beginEvidence();
      await step(setup);
      const outcome = await setup.application.recover(false);
      await setup.context.subject.kill();
      if (expectRecovery(setup.context, this.setting.checks, name, outcome)) return undefined;
      return outcome.isFromWarmUp ? noFault : name;
    };
    // A control that cannot run must not hide the failure that it was to explain.
    const undecided = (error: unknown): undefined => {
      if (error instanceof CaseEnded) return undefined;
      throw error;
    };
    if (!this.#controls.has(name)) this.#controls.set(name, control().catch(undecided));
    return this.#controls.get(name)!;
  }
}
