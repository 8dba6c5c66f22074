/**
 * The broker's copy of the cluster metadata, updated with each committed batch.
 *
 * Shape   an actor. The image changes as soon as a batch is committed; the next turn publishes the changes. Then it gives out what the
 *         controller answered: a response that says "created" leaves only after this broker knows the topic (OURS: Kafka answers at
 *         commit, and its brokers learn it a moment later).
 * Errors  none of its own.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/metadata/BrokerMetadataPublisher.scala
 */

import { MetadataDelta } from '../../cluster/metadata/delta.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import { type MetadataBatch, MetadataLoader } from '../../cluster/metadata/loader.ts';
import type { MetadataSnapshot } from '../../cluster/metadata/snapshot.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import type { MonotonicMs } from '../../core/base/ids.ts';

/** Applies metadata changes: the replica manager, then the coordinators. */
export interface MetadataPublisher {
  publish(delta: MetadataDelta, image: MetadataImage, now: Now): void;
}

/** Several publishers as one. */
export const inOrder = (...publishers: readonly MetadataPublisher[]): MetadataPublisher => ({
  publish(delta, image, now) {
    for (const publisher of publishers) publisher.publish(delta, image, now);
  },
});

export class BrokerMetadata implements Actor {
  readonly name = 'broker-metadata';
  readonly #loader = new MetadataLoader();
  #publisher: MetadataPublisher | undefined;
  /** Not published yet. */
  #delta = new MetadataDelta();
  #afterwards: ((now: Now) => void)[] = [];
  /** Ids of topics that were deleted before the first publication: their logs may still be there. */
  readonly deleted = new Set<string>();

  get image(): MetadataImage {
    return this.#loader.image;
  }

  get loader(): MetadataLoader {
    return this.#loader;
  }

  /** Publishes all that was committed before, once, and every change from now on. */
  start(publisher: MetadataPublisher, now: Now): void {
    this.#publisher = publisher;
    const whole = new MetadataDelta();
    for (const topic of this.image.topics.values()) {
      for (const partition of topic.partitions.keys()) whole.partitionChanged(topic.id, partition);
    }
    publisher.publish(whole, this.image, now);
  }

  /** The next batch is committed. */
  committed(batch: MetadataBatch): void {
    this.#changed(this.#loader.apply(batch, this.#delta)); // GUA-010
  }

  /** The snapshot replaces everything that was committed before. */
  loaded(snapshot: MetadataSnapshot, now: Now): void {
    this.#publish(now);
    this.#changed(this.#loader.load(snapshot));
  }

  /** Calls `run` after the changes that were committed before have been published. */
  afterwards(run: (now: Now) => void): void {
    this.#afterwards.push(run);
  }

  hasMail(): boolean {
    return this.#afterwards.length > 0 || !this.#delta.isEmpty;
  }

  nextDeadline(): MonotonicMs | undefined {
    return undefined;
  }

  turn(now: Now): void {
    this.#publish(now);
    const afterwards = this.#afterwards;
    this.#afterwards = [];
    for (const run of afterwards) run(now);
  }

  /** Before `start` only deletions have to be remembered. */
  #changed(delta: MetadataDelta): void {
    this.#delta = this.#publisher === undefined ? new MetadataDelta() : delta;
    if (this.#publisher === undefined) for (const { id } of delta.deletedTopics) this.deleted.add(id);
  }

  #publish(now: Now): void {
    const delta = this.#delta;
    if (delta.isEmpty) return;
    this.#delta = new MetadataDelta();
    this.#publisher?.publish(delta, this.image, now);
  }
}
