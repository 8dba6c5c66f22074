/**
 * Gives some faults of one API to a client, one after another.
 *
 * Shape   starting a process costs more than a fault does, so a client is replaced only when it has failed, or
 *         does not send the request again. Each client has its own proxy, topic and group.
 * Units   real milliseconds.
 */
import type { ClientContext } from '../client-case.ts';
import { isErrorOrOutage, lostSession } from '../fuzz/fault-table.ts';
import type { Situation } from '../proxy/situation.ts';
import { Topic } from '../topic.ts';
import { type Application, type Checks, expectRecovery } from './application.ts';
import type { Prompt, Role } from './roles.ts';
import { type Duration, TimedFault } from './timed-fault.ts';

/** A working client that has not sent the request this long after its prompt is not going to. */
const promptMs = 2_000;

export interface SeriesSetting {
  readonly role: Role;
  readonly api: string;
  readonly checks: Checks;
  readonly situation: Situation;
  readonly newContext: () => Promise<ClientContext>;
}

interface Scene {
  readonly context: ClientContext;
  readonly topic: Topic;
  readonly application: Application;
}

export class FaultSeries {
  readonly #setting: SeriesSetting;
  #working: Scene | undefined;

  constructor(setting: SeriesSetting) {
    this.#setting = setting;
  }

  /** Starts the first client, if it can be started before its fault. */
  async prepare(): Promise<void> {
    const { role, api } = this.#setting;
    if (role.requests[api] === null || this.#working !== undefined) return;
    this.#working = await this.#newScene();
    await this.#working.application.open();
    await this.#working.application.warmUp();
  }

  async run(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const { isAsked, isMet } = await this.#give(name, 'brief');
      if (!isAsked && !this.#setting.situation.isReceived) break;
      if (isMet && isErrorOrOutage(name)) await this.#give(name, 'long');
    }
    await this.#stop();
  }

  async #give(name: string, duration: Duration): Promise<TimedFault> {
    const prompt = this.#setting.role.requests[this.#setting.api];
    await this.prepare();
    const fault = prompt && (await this.#apply(name, duration, prompt));
    if (fault?.isAsked) return fault;
    await this.#stop();
    const scene = await this.#newScene();
    this.#working = scene;
    return await this.#apply(name, duration, () => scene.application.open());
  }

  async #apply(name: string, duration: Duration, prompt: Prompt): Promise<TimedFault> {
    const { api, checks, situation } = this.#setting;
    const { context, topic, application } = this.#working!;
    const { client, proxy, subject } = context;
    const fault = new TimedFault(name, duration);
    proxy.grantsSessions = name === lostSession;
    subject.beginEvidence();
    const prompted = proxy.gate(api);
    proxy.on(api, (call) => fault.react(call), { isOptional: true });
    await prompt(context, topic);
    prompted.open();
    await application.work();
    await this.#untilMet(context, fault);
    await client.sleep(fault.remainingMs);
    const outcome = await application.recover(duration === 'long');
    for (const each of proxy.faults) each.end();

    const label = `${api}: ${name} (${duration})`;
    if (fault.isMet) context.evidence(label);
    if (fault.isMet || outcome.wrong.length > 0) situation.receive();
    const hasRecovered = expectRecovery(context, checks, fault.isMet ? label : `before ${label}`, outcome);
    if (!hasRecovered) context.testBed.failedParts.add(name);
    // An error that the client has reported for this fault must not excuse a stall after the next one.
    if (!hasRecovered || subject.allErrors.length > 0) await this.#stop();
    return fault;
  }

  /** The time runs once the client has results, because a new client may take long to start. */
  async #untilMet({ proxy, subject }: ClientContext, fault: TimedFault): Promise<void> {
    const nowMs = (): number => performance.now() - proxy.delay.totalMs;
    await subject.until(() => fault.isMet || subject.events.length > 0);
    const endMs = nowMs() + promptMs;
    await subject.until(() => fault.isMet || nowMs() > endMs);
  }

  async #newScene(): Promise<Scene> {
    const context = await this.#setting.newContext();
    const topic = await Topic.create(context, 2);
    return { context, topic, application: this.#setting.role.application(context, topic) };
  }

  async #stop(): Promise<void> {
    await this.#working?.context.subject.kill();
    this.#working = undefined;
  }
}
