/**
 * Creates and deletes topics while a node is lost, and checks afterwards that every broker knows the result.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import type { Brokers } from './brokers.ts';
import {
  createDurableTopic,
  deleteTopic,
  errorOfCreation,
  readTopicView,
  topicSettingAt,
  tryCreateTopic,
  type View,
} from './durable-topics.ts';

const setting = 'retention.ms';
const configs = { [setting]: '987654000' };
const shownWithinMs = 5_000;

type Fields = Readonly<Record<string, string | number | null | undefined>>;
const unknownTopic: Fields = { state: 'unknown' };

/**
 * Changes the metadata of a cluster during faults, and remembers what every broker must know afterwards. A
 * case that uses it has GUA-061 in its `checks`.
 *
 * @example
 * ```ts
 * const changes = new TopicChanges(context, brokers);
 * await brokers.kill(controller);
 * await changes.replaceTopic();
 * await brokers.start(controller);
 * await changes.expectAtEveryBroker('GUA-080');
 * ```
 */
export class TopicChanges {
  readonly #context: CaseContext;
  readonly #brokers: Brokers;
  /** The topics that were created and deleted, each as a broker has to describe it. */
  readonly #topics = new Map<string, Fields>();
  /** The fields that were reported as wrong, and are not awaited again. */
  readonly #wrong = new Set<string>();
  /**
   * The topics whose creation had an attempt without an answer. A new controller may have put a partition on
   * the lost node.
   */
  readonly #retried = new Set<string>();
  /** Whether the first topic has shown the setting, so that the cluster neither refuses nor ignores it. */
  #hasSetting: boolean | undefined;
  #last: string | undefined;

  constructor(context: CaseContext, brokers: Brokers) {
    this.#context = context;
    this.#brokers = brokers;
  }

  /** Creates a replicated topic that is never deleted. */
  async createDurable(name: string): Promise<void> {
    const view = await createDurableTopic(this.#brokers, name, { optionalConfigs: configs });
    await this.#note(name, view);
  }

  /** Creates a topic, and deletes the one of the call before. GUA-061 fails if the creation is refused. */
  async replaceTopic(): Promise<void> {
    const created = (await this.#create()) ?? (await this.#create());
    if (this.#last !== undefined && this.#context.canCheck({ DeleteTopics: 0 })) {
      await deleteTopic(this.#brokers, this.#last);
      this.#topics.set(this.#last, unknownTopic);
    }
    this.#last = created;
  }

  /**
   * Creates a topic, and returns its name if it may be deleted. It may not after a CreateTopics without a
   * response, which could still create the topic again.
   */
  async #create(): Promise<string | undefined> {
    const brokers = this.#brokers;
    const name = this.#context.topicName(`change-${this.#topics.size}`);
    const errorCode = await tryCreateTopic(brokers, {
      name,
      partitions: 2,
      replicationFactor: 1,
      optionalConfigs: configs,
      onOpenAttempt: () => void this.#retried.add(name),
    });
    this.#context
      .expect('GUA-061', errorCode, 'error code of CreateTopics while one node is lost')
      .isError('NONE')
      .orStop();
    const view = await brokers.waitFor(promised('GUA-002', `${name} in Metadata`), async () => {
      const found = await readTopicView(brokers, name);
      const least = this.#retried.has(name) ? 1 : 2;
      return found !== undefined && found.partitions.length >= least ? found : undefined;
    });
    await this.#note(name, view);
    return this.#retried.has(name) ? undefined : name;
  }

  /**
   * Returns the error code of a second creation of the newest topic. Only a controller that has lost the
   * topic accepts it, whereas Metadata may merely lag.
   */
  async createAgain(): Promise<number | undefined> {
    if (this.#last === undefined) return undefined;
    const topic = { name: this.#last, partitions: 2, replicationFactor: 1 };
    return await errorOfCreation(this.#brokers, topic, false);
  }

  /**
   * Validates a creation of each deleted topic. In ZooKeeper mode a deletion ends only when the lost broker
   * has returned.
   */
  async expectNamesFree(): Promise<void> {
    const { client, expect } = this.#context;
    for (const [name] of [...this.#topics].filter(([, wanted]) => wanted === unknownTopic)) {
      const errorCode = await client.eventually(
        async () => await errorOfCreation(this.#brokers, { name, partitions: 1, replicationFactor: 3 }, true),
        (code) => code === errorCodes.NONE,
      );
      expect(
        'TOP-045',
        errorCode,
        'error code of CreateTopics for a name that was deleted while a broker was lost',
        { trigger: 'node-loss' },
      )
        .isError('NONE')
        .orStop();
    }
  }

  /**
   * Expects that each running broker eventually shows the id, partitions and setting of each created topic,
   * and no deleted topic.
   */
  async expectAtEveryBroker(requirement: RequirementId): Promise<void> {
    for (const node of this.#brokers.running)
      for (const [topic, wanted] of this.#topics) await this.#expectAt(node, topic, wanted, requirement);
  }

  async #expectAt(node: number, topic: string, wanted: Fields, requirement: RequirementId): Promise<void> {
    const names = Object.keys(wanted).filter((name) => wanted[name] !== undefined && !this.#wrong.has(name));
    const isRight = (found: Fields): boolean => names.every((name) => found[name] === wanted[name]);
    const found = await this.#brokers.eventually(async () => await this.#described(node, topic), isRight);
    // GUA-010 is about settings, so its checks show nothing on a subject that does not describe the setting.
    const isVacuous = requirement === 'GUA-010' && !this.#hasSetting;
    for (const name of names) {
      const outcome = this.#context
        .expect(requirement, found?.[name], `${name} of ${topic} at broker ${node}`, { isVacuous })
        .equals(wanted[name]);
      if (name === 'state') outcome.orStop();
      if (!outcome.passed) this.#wrong.add(name);
    }
  }

  async #note(name: string, view: View): Promise<void> {
    const { client, canCheck } = this.#context;
    const isShown = async (): Promise<boolean> => {
      for (const node of this.#brokers.running)
        if ((await topicSettingAt(this.#brokers, node, name, setting)) === configs[setting]) return true;
      return false;
    };
    this.#hasSetting ??=
      canCheck({ DescribeConfigs: 0 }) && (await client.within(shownWithinMs, isShown, Boolean));
    if (!this.#hasSetting)
      this.#context.noteGap(
        'not-offered',
        `${setting}, which the subject does not describe for a new topic`,
        [],
      );
    this.#topics.set(name, { ...this.#shapeOf(name, view), ...(this.#hasSetting && configs) });
  }

  /**
   * Returns the fields that Metadata must show. After a retry they lack the number of partitions, because in
   * ZooKeeper mode Metadata omits a partition until it has had a leader.
   */
  #shapeOf(name: string, { topicId: id, partitions }: View): Fields {
    return { state: 'known', id, partitions: this.#retried.has(name) ? undefined : partitions.length };
  }

  async #described(node: number, topic: string): Promise<Fields | undefined> {
    const view = await readTopicView(this.#brokers, topic, node);
    if (view === undefined) return undefined;
    if (view.errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION) return unknownTopic;
    if (!this.#hasSetting) return this.#shapeOf(topic, view);
    return {
      ...this.#shapeOf(topic, view),
      [setting]: await topicSettingAt(this.#brokers, node, topic, setting),
    };
  }
}
