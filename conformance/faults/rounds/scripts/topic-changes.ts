/**
 * The script of a topic: it is created, gets another partition and other settings, and is deleted. Each
 * broker must eventually describe the last state, whichever changes it has missed.
 *
 * The script takes one step in each round of faults. After it come its *questions*: requests whose right
 * answer it knows (`script.ts`).
 */
import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../../spec/protocol/generated/error-codes.ts';
import { newTopic } from '../../../testkit/admin/topics.ts';
import { topicNamed } from '../../../testkit/cluster/metadata.ts';
import type { Api, RequestOf } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import { type Question, question, type Script, type ScriptKind, type ScriptStep } from './script.ts';

const timeoutMs = 3_000;
const setting = 'retention.ms';
/** No broker has one of these as its default. */
const values = ['86400001', '86400002'] as const;
const operations = { set: 0, delete: 1 } as const;
const ofEachBroker = { requirement: 'GUA-010', at: 'broker', mayLag: true } as const;

interface TopicState {
  /** The number of partitions; 0 after the deletion. */
  readonly partitions?: number;
  readonly value?: string | undefined;
}

class TopicChanges implements Script {
  readonly steps: readonly ScriptStep[];
  readonly #session: RoundSession;
  readonly #name: string;
  #state: TopicState = {};

  constructor(session: RoundSession, name: string) {
    this.#session = session;
    this.#name = name;

    const alter = (configOperation: number, value: string | null): ScriptStep => {
      const resources = [{ ...this.#resource, configs: [{ name: setting, configOperation, value }] }];
      return this.#step('IncrementalAlterConfigs', 1, { resources }, { value: value ?? 'the default' });
    };
    const hasSettings = session.offers({ DescribeConfigs: 4 });
    const configs = hasSettings ? [{ name: setting, value: values[0] }] : [];
    const creation = { topics: [newTopic(name, { numPartitions: 2, configs })], timeoutMs };
    const growth = { topics: [{ name, count: 3, assignments: null }], timeoutMs };

    this.steps = [
      {
        ...this.#step('CreateTopics', 7, creation, { partitions: 2, value: configs[0]?.value }),
        growsOld: true,
      },
      this.#step('CreatePartitions', 3, growth, { partitions: 3 }),
      ...(hasSettings ? [alter(operations.set, values[1]), alter(operations.delete, null)] : []).map(
        (step): ScriptStep => ({ ...step, growsOld: true }),
      ),
      {
        ...this.#step(
          'DeleteTopics',
          5,
          { topicNames: [name], timeoutMs },
          { partitions: 0, value: undefined },
        ),
        growsOld: true,
      },
    ];
  }

  questions(): Question[] {
    const { partitions, value } = this.#state;
    // With ZooKeeper, a broker that was paused or cut off may never learn of a deletion (AMB-TOP-6).
    const mayMissDeletion = partitions === 0 && this.#session.context.cluster.zookeeper !== undefined;
    if (partitions === undefined || mayMissDeletion) return [];
    return [this.#partitionCount(partitions), ...(value === undefined ? [] : [this.#setting(value)])];
  }

  /** Asks that each broker lists so many partitions, or with 0 no such topic. */
  #partitionCount(expected: number): Question {
    return question({
      ...ofEachBroker,
      withoutFault: expected === 0 ? 'TOP-010' : 'TOP-030',
      what: `the number of partitions of a ${expected === 0 ? 'deleted topic' : 'topic'}`,
      request: this.#session.metadataRequest([this.#name]),
      read: (response) => {
        const { errorCode = UNKNOWN_TOPIC_OR_PARTITION, partitions = [] } =
          topicNamed(response, this.#name) ?? {};
        const isAnswer = errorCode === NONE || errorCode === UNKNOWN_TOPIC_OR_PARTITION;
        return isAnswer && response.brokers.length > 0 ? partitions.length : undefined;
      },
      expected,
    });
  }

  /** Asks that each broker describes this value of retention.ms. */
  #setting(expected: string): Question {
    const version = this.#session.context.client.version('DescribeConfigs', 4);
    const resources = [{ ...this.#resource, configurationKeys: [setting] }];
    return question({
      ...ofEachBroker,
      withoutFault: 'CFG-007',
      what: `${setting} of a topic`,
      request: ['DescribeConfigs', version, { resources }],
      read: ({ results: [result] }) => {
        if (result?.errorCode !== NONE) return undefined;
        const described = result.configs.find(({ name }) => name === setting)?.value;
        return values.find((value) => value === described) ?? 'the default';
      },
      expected,
    });
  }

  get #resource(): { resourceType: number; resourceName: string } {
    return { resourceType: 2, resourceName: this.#name };
  }

  /** Builds a step that sends the request to the controller, and expects `change` from then on. */
  #step<Name extends Api>(
    api: Name,
    mostVersion: number,
    body: RequestOf<Name>,
    change: TopicState,
  ): ScriptStep {
    const session = this.#session;
    const send = (node: number): Promise<unknown> => {
      this.#state = { ...this.#state, ...change };
      return session.succeed<Name>(node, [api, session.context.client.version(api, mostVersion), body]);
    };
    return { at: 'controller', apis: { [api]: mostVersion }, send };
  }
}

export const topicChanges: ScriptKind = {
  name: 'changes of topics',
  newClient: (session, newName) => () => new TopicChanges(session, newName()),
};
