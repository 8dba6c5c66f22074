/**
 * Runs sequences of generated requests on one subject and records the responses for `ktck compare`, each
 * sequence under its own prefix of names. It then removes what they have made.
 *
 * After an interruption the current step ends, and the names are removed. Both together get `graceMs`.
 */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaClient } from '../../driver/client/kafka-client.ts';
import { Transcript } from '../../driver/client/transcript.ts';
import { CaseEnded, OperationFailed } from '../../driver/endings.ts';
import { removeSecurityChanges } from '../../driver/security/remove-security-changes.ts';
import { probeAll, type Session } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { deleteTopics } from '../../driver/topics/delete-topics.ts';
import { step } from '../../properties/requests/fixtures.ts';
import { MetadataBarrier } from '../../properties/requests/metadata-barrier.ts';
import { removeAll } from '../../properties/requests/removal.ts';
import type { Resolved } from '../../properties/requests/resolve.ts';
import { Sender, type Terms } from '../../properties/requests/sender.ts';
import { type Recorded, Sequence } from '../../properties/requests/sequence.ts';
import { type DescribedSettings, describedSettings } from '../../properties/requests/shared-settings.ts';
import type { RequestStep } from '../../properties/requests/templates.ts';
import type { Naming } from './normal-form.ts';

export interface Recording extends Naming {
  readonly exchanges: readonly Recorded[];
  /** Why it ended early, and its last request. */
  readonly ending?: {
    readonly why: string;
    readonly isGone: boolean;
    readonly step: number;
    readonly request: Resolved | undefined;
  };
}

export const graceMs = 3_000;

/**
 * Wraps a subject so that all its calls fail once the time after the interruption is over, also those that
 * are waiting.
 */
function cutOffAfter(interruption: AbortSignal, subject: Subject): Subject {
  const waiting = new Set<(error: CaseEnded) => void>();
  let ended: CaseEnded | undefined;
  void once(interruption, 'abort').then(async () => {
    await sleep(graceMs, undefined, { ref: false });
    const reason = 'it was too slow after the interruption, so some names with the prefix may remain';
    ended = new CaseEnded({ kind: 'inconclusive', cause: 'dismissed', reason });
    for (const reject of waiting) reject(ended);
  });
  const call: Subject['call'] = (operation, args) =>
    new Promise((resolve, reject) => {
      if (ended && operation !== 'wire.close') return reject(ended);
      waiting.add(reject);
      void subject
        .call(operation, args)
        .then(resolve, reject)
        .finally(() => waiting.delete(reject));
    });
  return Object.assign(Object.create(subject) as Subject, { call });
}

export class Recorder {
  readonly #session: Session;
  readonly #terms: Terms;
  readonly #brokers: readonly number[];
  readonly #client: KafkaClient;
  /** Waits until all brokers have applied a change of metadata. It uses the topic `spare` for that. */
  readonly #barrier: MetadataBarrier;
  #administrator: string | undefined;
  #count = 0;
  #sender: Sender | undefined;
  readonly #interruption: AbortSignal | undefined;

  constructor(whole: Session, terms: Terms, interruption?: AbortSignal) {
    const session = interruption ? { ...whole, subject: cutOffAfter(interruption, whole.subject) } : whole;
    this.#session = session;
    this.#interruption = interruption;
    this.#terms = terms;
    this.#brokers = session.nodes.map(({ id }) => id);
    this.#client = new KafkaClient(session, new Transcript());
    this.#barrier = new MetadataBarrier(this.#client, this.#brokers, `${terms.prefix}spare`);
  }

  async open(): Promise<void> {
    const { subject } = this.#session;
    const taken =
      subject.capabilities.has('acls') &&
      (await subject.call('account.take', { role: 'administrator', except: [] }));
    if (taken && 'ok' in taken) this.#administrator = taken.ok.account.name;
    await this.#client.createTopic(`${this.#terms.prefix}spare`).catch(ignoreSubjectError);
  }

  /** The API of the last request of a sequence that has not ended. */
  get busyWith(): string | undefined {
    return this.#sender?.last?.api;
  }

  async settings(): Promise<DescribedSettings> {
    this.#sender = new Sender(this.#client, this.#brokers[0]!, this.#terms, 0);
    const described = await describedSettings(this.#sender, '@spare').catch(ignoreSubjectError);
    this.#sender = undefined;
    return described ?? { topic: [], group: [], broker: [] };
  }

  /**
   * Runs one sequence, and returns its requests and responses. If the subject fails, the recording says why
   * it ended.
   */
  async record(steps: readonly RequestStep[]): Promise<Recording> {
    const prefix = `${this.#terms.prefix}${String(this.#count++).padStart(6, '0')}-`;
    const client = new KafkaClient(this.#session, new Transcript());
    const sender = new Sender(
      client,
      this.#brokers[0]!,
      { ...this.#terms, prefix },
      (await client.now()).wallMs,
    );
    this.#sender = sender;
    if (this.#administrator) sender.loggedIn = client.loggedInAs(this.#administrator);
    const sequence = new Sequence(sender, this.#barrier);
    const { exchanges } = sequence;
    const recording = {
      exchanges,
      prefix,
      brokers: this.#brokers,
      labels: sender.known.labels,
      addresses: sender.known.addresses,
      baseTimeMs: sender.baseTimeMs,
    };
    let isGone = false;
    try {
      await sender.send(step('Metadata', { topics: [] }));
      for (const next of steps) {
        await sequence.run(next);
        if (sequence.hasHung || this.#interruption?.aborted) break;
      }
      return recording;
    } catch (error) {
      ignoreSubjectError(error);
      const liveness = await probeAll(this.#session).catch((failure: unknown) => {
        if (this.#interruption?.aborted) return { alive: true } as const;
        throw failure;
      });
      isGone = !liveness.alive;
      const why = liveness.alive ? (error as Error).message : liveness.message;
      return { ...recording, ending: { why, isGone, step: sequence.at, request: sender.last } };
    } finally {
      if (!isGone) await this.#removeAll(client, sender, [...sequence.names]).catch(ignoreSubjectError);
      await client.dispose();
      this.#sender = undefined;
    }
  }

  async close(): Promise<void> {
    await deleteTopics(this.#session, this.#client, [`${this.#terms.prefix}spare`]).catch(ignoreSubjectError);
    await this.#client.dispose();
  }

  async #removeAll(client: KafkaClient, sender: Sender, names: readonly string[]): Promise<void> {
    await removeAll(sender, names);
    await removeSecurityChanges(this.#session, client);
    if (names.includes('@brokers')) await this.#barrier.pass();
  }
}

function ignoreSubjectError(error: unknown): undefined {
  if (!(error instanceof CaseEnded || error instanceof OperationFailed)) throw error;
}
