/**
 * Creates a topic for each *state*: each kind of partition on which faults are tested, such as a compacted
 * one (`state-table.ts`). A topic gets those of its settings that the subject accepts. The cluster places the
 * replicas.
 *
 * An unfinished broker refuses many settings, so a refused state is left out and reported as a gap. Only a
 * refusal of the first state ends the case.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { promised } from '../../driver/waits.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import {
  acceptedConfigs,
  askController,
  createTopic,
  hasAllLeaders,
  type PartitionView,
  readTopicView,
} from '../../testkit/cluster/durable-topics.ts';
import type { WorkloadContext } from './context.ts';
import { type Configs, isDurable, type State } from './state.ts';

export interface StateTopic {
  readonly state: State;
  readonly name: string;
  readonly partitions: readonly PartitionView[];
}

export interface TopicShape {
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** The settings of every topic, so that no check depends on the defaults of the subject. */
const usualConfigs: Configs = {
  'cleanup.policy': 'delete',
  'retention.ms': '-1',
  'retention.bytes': '-1',
  'message.timestamp.type': 'CreateTime',
  'message.timestamp.after.max.ms': '86400000',
  'unclean.leader.election.enable': 'false',
};

export const adminTimeoutMs = 3_000;

/**
 * Whether the state has several replicas, but not three with a minimum ISR of two. Only the ISR then tells
 * whether it must be available.
 */
export const needsIsr = (state: State): boolean => state.replicas > 1 && !isDurable(state);

export class Topics {
  /** The names of the topics that were created and have not been deleted. */
  created: string[] = [];
  readonly #context: WorkloadContext;
  readonly #brokers: Brokers;
  /** Whether the subject accepts a setting, by `key=value`. */
  readonly #isAccepted = new Map<string, boolean>();

  constructor(context: WorkloadContext, brokers: Brokers) {
    this.#context = context;
    this.#brokers = brokers;
  }

  /**
   * Creates a topic for each state, and waits for its leaders. It leaves out the refused states other
   * than `first`.
   */
  async create(
    states: readonly State[],
    shapeOf: (state: State) => TopicShape,
    first: State = states[0]!,
  ): Promise<StateTopic[]> {
    const { topicName, enforces, noteGap } = this.#context;
    const made: State[] = [];
    for (const state of states.filter((each) => !needsIsr(each) || enforces('ELE-033'))) {
      const refusal = await this.#tryCreate(state, shapeOf(state)).catch((error: unknown) => {
        if (state === first || !(error instanceof CaseEnded && 'reason' in error.ending)) throw error;
        return 'its topic is refused';
      });
      if (refusal === undefined) made.push(state);
      else noteGap('not-offered', `the state ${state.name}, because ${refusal}`, []);
    }

    const topics: StateTopic[] = [];
    for (const state of made) {
      const name = topicName(state.name);
      const { partitions } = await this.#brokers.waitFor(
        promised('GUA-003', `leaders for the new topic ${name}`),
        async () => await readTopicView(this.#brokers, name),
        hasAllLeaders,
      );
      const hasFactor = partitions[0]!.replicas.length === shapeOf(state).replicationFactor;
      if (hasFactor || state.replicas === first.replicas) topics.push({ state, name, partitions });
      else
        noteGap(
          'not-offered',
          `the state ${state.name}, because its topic gets another number of replicas`,
          [],
        );
    }
    return topics;
  }

  /**
   * Merges the usual settings, min.insync.replicas and those of the state, and returns the ones that the
   * subject accepts. It probes the subject once for each new value.
   */
  async configsOf(state: State, shape: TopicShape): Promise<Configs> {
    const minimum = state.replicas > 1 && { 'min.insync.replicas': String(state.minimum) };
    const wanted = Object.entries({
      ...usualConfigs,
      ...minimum,
      ...state.configs,
      ...(state.unlessBug &&
        !this.#context.cluster.avoidsKnownBug(
          state.unlessBug.id,
          `some settings of the state ${state.name}`,
        ) &&
        state.unlessBug.configs),
      ...state.requiredConfigs,
    });
    for (const [key, value] of wanted.filter((entry) => !this.#isAccepted.has(entry.join('=')))) {
      const probe = { ...shape, name: this.#context.topicName('settings'), configs: { [key]: value } };
      this.#isAccepted.set(`${key}=${value}`, key in (await acceptedConfigs(this.#brokers, probe)));
    }
    return Object.fromEntries(wanted.filter((entry) => this.#isAccepted.get(entry.join('='))));
  }

  /** Changes one setting of a topic with one request, and returns whether the subject has accepted it. */
  async alter(topic: string, name: string, value: string): Promise<boolean> {
    const { client } = this.#brokers;
    if (!client.versions('IncrementalAlterConfigs')) return false;
    const resources = [
      { resourceType: 2, resourceName: topic, configs: [{ name, configOperation: 0, value }] },
    ];
    const response = await askController(this.#brokers, 'IncrementalAlterConfigs', 1, { resources });
    return response?.responses[0]?.errorCode === errorCodes.NONE;
  }

  /**
   * Sends one DeleteTopics request, by default for all created topics, and returns those that it has deleted.
   */
  async delete(topicNames: readonly string[] = this.created): Promise<string[]> {
    const { client } = this.#brokers;
    if ((client.versions('DeleteTopics')?.min ?? 6) > 5 || topicNames.length === 0) return [];
    const body = { topicNames: [...topicNames], timeoutMs: adminTimeoutMs };
    const response = await askController(this.#brokers, 'DeleteTopics', 5, body);
    const deleted = topicNames.filter((topic) =>
      response?.responses.some(({ name, errorCode }) => name === topic && errorCode === errorCodes.NONE),
    );
    this.created = this.created.filter((name) => !deleted.includes(name));
    return deleted;
  }

  /** Creates the topic of a state, or returns which required setting the subject refuses. */
  async #tryCreate(state: State, shape: TopicShape): Promise<string | undefined> {
    const configs = await this.configsOf(state, shape);
    const required = [
      ...Object.keys(state.requiredConfigs ?? {}),
      ...(needsIsr(state) ? ['min.insync.replicas'] : []),
    ];
    const refused = required.find((key) => !(key in configs));
    if (refused !== undefined) return `${refused} is refused`;
    const name = this.#context.topicName(state.name);
    await createTopic(this.#brokers, { ...shape, name, configs });
    this.created.push(name);
    return undefined;
  }
}
