/**
 * Creates and deletes topics, deletes records, and moves replicas between brokers.
 *
 * Shape   one topic stays for ever; the others are deleted, and their names are given to new topics with
 *         other settings.
 * Errors  none: what a broker refuses is tried again in another form.
 */
import type { Now } from '../../core/base/actor.ts';
import { logSettings } from '../log-settings.ts';
import { tieredTopicConfigs } from '../tiered-run.ts';
import { Client, LASTING_TOPIC, SHORT_LIVED_TOPICS } from './client.ts';

const REPLICAS = 3;
const MIN_ISR = 2;
const PAUSES_MS = [250, 1_000];
const TIMEOUT_MS = 1_500;
/** Segments are small, so that logs roll; release 4.0 and later have another name for sizes like this. */
const smallSegments = (isZk: boolean) => [
  { name: isZk ? 'segment.bytes' : 'internal.segment.bytes', value: '4000' },
];
const LOCAL_RETENTIONS_BYTES = [1, 1, 3_000];

export class Administrator extends Client {
  readonly #pauseMs = this.pick('pace', PAUSES_MS)!;
  /** Some seeds use one name again and again. */
  readonly #names = SHORT_LIVED_TOPICS.slice(this.draw('names', SHORT_LIVED_TOPICS.length));
  #hasLearned = false;

  act(now: Now): void {
    this.#hasLearned = !this.#hasLearned;
    if (this.#hasLearned || this.isFinishing) {
      this.learn(1);
      return;
    }
    const topics = new Set(this.partitions.map(({ topic }) => topic));
    if (!topics.has(LASTING_TOPIC)) this.#create(LASTING_TOPIC, 2);
    else {
      const works = [this.#createOrDelete, this.#deleteRecords, this.#reassign, this.#elect];
      this.pick('work', works)!.call(this, topics, now);
    }
  }

  readonly #done = (_answer: unknown, now: Now): void => {
    this.wakeAtMs = now.monotonicMs + this.draw('pause', 2 * this.#pauseMs);
  };

  #createOrDelete(topics: ReadonlySet<string>): void {
    const name = this.pick('topic', this.#names)!;
    if (topics.has(name)) {
      const body = { topics: [{ name }], timeoutMs: TIMEOUT_MS };
      this.ask(this.anyAdministrator(), 'DeleteTopics', 6, body, this.#done);
    } else this.#create(name, 1 + this.draw('partitions', 2));
  }

  #create(name: string, partitions: number): void {
    const { isZk, isTiered } = this.context;
    const ofSegments = isTiered
      ? tieredTopicConfigs(isZk, this.pick('local retention', LOCAL_RETENTIONS_BYTES)!)
      : smallSegments(isZk);
    const configs = [
      { name: 'min.insync.replicas', value: String(MIN_ISR) },
      ...ofSegments,
      ...this.#drawSettings(),
    ];
    // With two replicas the loss of one is enough to fall below min.insync.replicas.
    const replicas = name === LASTING_TOPIC ? REPLICAS : REPLICAS - this.draw('fewer replicas', 2);
    const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
      partitionIndex,
      brokerIds: this.#place(replicas),
    }));
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
    this.ask(
      this.anyAdministrator(),
      'CreateTopics',
      7,
      { topics: [topic], timeoutMs: TIMEOUT_MS },
      this.#done,
    );
  }

  /**
   * Tiered topics do not wait for a broker that starts late, so that they need the remote metadata before it
   * is there.
   */
  #place(replicas: number): number[] {
    const drawn = this.someBrokers(replicas);
    const live = drawn.filter((id) => this.liveBrokers.includes(id));
    return this.context.isTiered && live.length >= MIN_ISR ? live : drawn;
  }

  #deleteRecords(_topics: unknown, now: Now): void {
    const among = this.partitions.filter(({ topic, leader }) => topic === LASTING_TOPIC && leader > 0);
    const found = this.pick('partition', among);
    if (found === undefined) {
      this.#done(undefined, now);
      return;
    }
    const { topicId, topic, partition: partitionIndex, leader } = found;
    const history = this.context.histories.of(topicId, partitionIndex, topic);
    const kept = history.committedEnd - history.deletableEnd;
    const offset = history.deletableEnd + this.draw('offset', kept + 1);
    history.deletes(offset);
    const topics = [{ name: topic, partitions: [{ partitionIndex, offset }] }];
    this.ask(leader, 'DeleteRecords', 2, { topics, timeoutMs: TIMEOUT_MS }, this.#done);
  }

  #reassign(_topics: unknown, now: Now): void {
    const found = this.pick('partition', this.partitions);
    if (found === undefined) {
      this.#done(undefined, now);
      return;
    }
    const partitions = [{ partitionIndex: found.partition, replicas: this.someBrokers(REPLICAS) }];
    const body = { timeoutMs: TIMEOUT_MS, topics: [{ name: found.topic, partitions }] };
    this.ask(this.anyAdministrator(), 'AlterPartitionReassignments', 0, body, this.#done);
  }

  /** The first replica of each partition leads again, if it can. */
  #elect(): void {
    const body = { electionType: 0, topicPartitions: null, timeoutMs: TIMEOUT_MS };
    this.ask(this.anyAdministrator(), 'ElectLeaders', 2, body, this.#done);
  }

  /** The next topic of a name has other settings than the last one. */
  #drawSettings(): { readonly name: string; readonly value: string }[] {
    return logSettings
      .filter(() => this.draw('has setting', 2) === 0)
      .map(({ ofTopic, least }) => ({ name: ofTopic, value: String(least + this.draw('value', least)) }));
  }
}
