/**
 * Creates and deletes the topics of one client, and waits until they are served by the brokers that its case
 * needs.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { Client, CreatedTopic, TopicOptions } from '../client/client.ts';
import type { Connections } from '../client/connections.ts';
import type { RetriableErrors } from '../client/retriable-errors.ts';
import type { Router } from '../client/router.ts';
import { CaseEnded, unexpected, untestable } from '../endings.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import { thresholds } from '../thresholds.ts';
import { deleteTopic } from './delete-topics.ts';
import { type DescribedTopic, describeTopics } from './leaders.ts';
import { elsewhere, type NewTopic, requirePlacement } from './placement.ts';
import { settingsInEffect } from './topic-settings.ts';
import { type Creation, createTopic, isOnOneNode, noTopic, zeroTopicId } from './topics.ts';

export const intervalMs = 50;
/**
 * A cluster that places replicas by chance hits one of three brokers within so many attempts, nearly always.
 */
const maxPlacements = 16;

type Owner = Client & { readonly readsFiles: boolean };

export class CaseTopics {
  readonly #client: Owner;
  readonly #session: Session;
  readonly #connections: Connections;
  readonly #router: Router;
  readonly #created = new Set<string>();
  readonly #deleted = new Set<string>();

  constructor(client: Owner, session: Session, connections: Connections, router: Router) {
    this.#client = client;
    this.#session = session;
    this.#connections = connections;
    this.#router = router;
  }

  /**
   * Creates a topic and waits until it is served. While the subject places it on the wrong brokers, it is
   * deleted and created again; if that does not help, the case is untestable.
   */
  async create(name: string, options: TopicOptions): Promise<CreatedTopic> {
    for (let attempt = 1; ; attempt++) {
      const created = await this.#createOnce(name, options);
      if (created) return created;
      const mayFit =
        attempt < maxPlacements && (options.partitions ?? 1) === 1 && this.#client.versions('DeleteTopics');
      if (!mayFit || !(await this.#discard(name))) untestable('declined', elsewhere);
    }
  }

  /**
   * Deletes the topic, and returns whether it is gone from Metadata. The cases of DeleteTopics report a
   * failure.
   */
  async #discard(name: string): Promise<boolean> {
    if (!(await deleteTopic(this.#session, this.#client, name))) return false;
    const described = await this.#untilEverywhere(name, 'unknown');
    return described.every((topic) => topic?.errorCode !== NONE);
  }

  /**
   * Creates the topic and waits until it is served. Returns `undefined` if it is not as the case needs it,
   * because the subject has chosen its brokers.
   */
  async #createOnce(name: string, options: TopicOptions): Promise<CreatedTopic | undefined> {
    const isFirst = this.#created.size + this.#deleted.size === 0;
    // A broker that still has the deleted topic would answer for it as if it were the new one.
    if (this.#deleted.delete(name)) await this.#untilEverywhere(name, 'unknown');
    const session = { ...this.#session, learnt: this.#client.preconditions.learnt };
    const created: Creation =
      isFirst && session.roles?.topic === name
        ? { topicId: zeroTopicId, accepted: session.roles.accepted }
        : await createTopic(session, this.#client, name, options);

    const { topicId, accepted = {}, described = [] } = created;
    this.#created.add(name);
    this.#router.topicIds.set(name, topicId);
    if (name === this.#session.existingTopic?.name) await requireEmpty(this.#client, name);
    if (options.replicas) this.#router.placedByCase.add(name);

    // If the case has started again with its brokers in another order, a setting that names brokers may now
    // have another value than the topic has.
    const hasStaleSettings = Object.entries(options.configs ?? {}).some(
      ([key, value]) => (accepted[key] ?? value) !== value,
    );
    if (hasStaleSettings) return undefined;
    if (isOnOneNode(session, options)) await this.#untilEverywhere(name, 'known');
    else if (!(await this.#untilPlaced({ ...options, ...created, name, isFirst }))) return undefined;

    // The first broker may not have known the topic when it was asked for the id.
    if (topicId === zeroTopicId) this.#router.topicIds.delete(name);
    const settings = await this.#settingsInEffect(name, options, accepted, described);
    return { topicId: await this.#client.topicId(name), settings };
  }

  /**
   * Returns the names of the settings that are in effect. On a broker that claims to sync every write,
   * flush.messages=1 always is.
   */
  async #settingsInEffect(
    name: string,
    { configs = {}, optionalConfigs }: TopicOptions,
    accepted: Readonly<Record<string, string>>,
    described: NonNullable<Creation['described']>,
  ): Promise<string[]> {
    const isFlushedByClaim =
      this.#session.design?.syncsEveryWrite && { ...optionalConfigs, ...configs }['flush.messages'] === '1';
    if (!isFlushedByClaim) return await settingsInEffect(this.#client, name, configs, accepted, described);

    const { 'flush.messages': _, ...needed } = configs;
    const settings = await settingsInEffect(this.#client, name, needed, accepted, described);
    return [...new Set([...settings, 'flush.messages'])];
  }

  /** Deletes the topic. The case ends if the subject lacks DeleteTopics, or does not confirm the deletion. */
  async delete(name: string): Promise<void> {
    this.#client.version('DeleteTopics');
    const isDeleted = await deleteTopic(this.#session, this.#client, name);
    this.#router.topicIds.delete(name);
    if (!isDeleted) unexpected('not-deleted', `the topic ${name} could not be deleted`);
    this.#created.delete(name);
    this.#deleted.add(name);
  }

  has(name: string): boolean {
    return this.#created.has(name);
  }

  /**
   * Waits for a limited time until the topic is in this state in the Metadata of each running broker, and
   * returns how each of them has described it last. A single broker can lag too (GUA-002).
   */
  async #untilEverywhere(topic: string, state: 'known' | 'unknown'): Promise<(DescribedTopic | undefined)[]> {
    // Asked for by name, some brokers would create a deleted topic again.
    const names = state === 'known' ? [topic] : null;
    const isDone = (found?: { readonly errorCode: number }): boolean =>
      found === undefined || (found.errorCode === NONE) === (state === 'known');
    const described = [];
    for (const { id } of runningNodes(this.#session)) {
      const read = async () => {
        const topics = await describeTopics(this.#session, await this.#connections.shared(id), names);
        return names === null ? topics.find(({ name }) => name === topic) : topics[0];
      };
      described.push(await this.#client.within(thresholds.metadataMs, read, isDone, { intervalMs }));
    }
    return described;
  }

  /**
   * Waits until a new topic of a cluster is served. Returns whether it is on the brokers that the case needs.
   * It may instead end the case or start it again.
   */
  async #untilPlaced(topic: NewTopic): Promise<boolean> {
    const { name, partitions = 1, replicas } = topic;
    // A coordinator refuses offsets and transactions for a topic until its own broker has the metadata.
    const [described] = await this.#untilEverywhere(name, 'known');
    const rows = described?.partitions ?? [];
    this.#router.noteDescribed(name, rows);
    await this.#untilServed(name, 0, 1);
    const factor = await requirePlacement(this.#session, this.#client, topic, rows);
    if (factor === undefined) return false;

    await this.#untilServed(name, 1, partitions);
    if (!replicas) {
      this.#connections.restrictions.hasUnaskedReplicas ||= factor > 1;
      await this.#router.noteCreated(name, partitions, this.#client.readsFiles);
    }
    return true;
  }

  /**
   * Waits until ListOffsets succeeds for the partitions from `first` to before `end`, and otherwise ends the
   * case as inconclusive. Without ListOffsets it returns at once.
   */
  async #untilServed(topic: string, first: number, end: number): Promise<void> {
    if (!this.#client.versions('ListOffsets')) return;
    for (let partition = first; partition < end; partition++)
      await whenLed(
        this.#client,
        'no-topic',
        `${noTopic}: it gets no leader`,
        async () => await this.#client.listOffset(topic, partition, -1n),
        { has: () => true },
      );
  }
}

/**
 * Sends the request again after retriable errors, and returns the successful answer. Another error, or a
 * timeout, ends the case as inconclusive with this reason.
 */
export async function whenLed<Answer extends { readonly errorCode: number }>(
  client: Client,
  cause: 'refused' | 'no-topic',
  reason: string,
  ask: () => Promise<Answer>,
  retriableErrors: RetriableErrors,
): Promise<Answer> {
  const isFinal = ({ errorCode }: Answer): boolean => errorCode === NONE || !retriableErrors.has(errorCode);
  const answer = await client.within(thresholds.recoveryMs, ask, isFinal, { intervalMs });
  if (answer.errorCode === NONE) return answer;
  const error = errorName(answer.errorCode) ?? answer.errorCode;
  throw new CaseEnded({ kind: 'inconclusive', cause, reason: `${reason}: ${error}` });
}

/**
 * Ends the case unless the user's topic of `--topic` is empty, because the case would blame the broker for
 * any records in it.
 */
async function requireEmpty(client: Client, topic: string): Promise<void> {
  const { errorCode, highWatermark } = await client.fetch(topic, 0, 0n, { maxWaitMs: 0 });
  if (errorCode === 0 && highWatermark === 0n) return;
  throw new CaseEnded({
    kind: 'inconclusive',
    cause: 'not-reached',
    reason: `--topic ${topic} is not an empty topic: create or recreate it`,
  });
}
