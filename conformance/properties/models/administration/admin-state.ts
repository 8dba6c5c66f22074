/**
 * What the model `administration` expects of the cluster, and the way in which it sends requests.
 *
 * The model expects no error code, because brokers may refuse different requests. A request is accepted,
 * refused, or has an unknown result, and the state follows that. What a request with an unknown result has
 * named is not checked any more.
 */

import { errorRow } from '../../../../spec/protocol/errors.ts';
import * as code from '../../../../spec/protocol/generated/error-codes.ts';
import { firstErrorOf } from '../../../driver/responses/wrong-response.ts';
import { Brokers } from '../../../testkit/cluster/brokers.ts';
import { askController } from '../../../testkit/cluster/durable-topics.ts';
import { Partition } from '../../../testkit/cluster/partition-requests.ts';
import type { Api, RequestOf } from '../../../wire/messages.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { ScenarioContext } from '../../scenarios/model.ts';
import { DataClients } from './clients.ts';
import type { Effect } from './effects.ts';
import { Resource, type Values } from './resource.ts';
import { showSent } from './sent-step.ts';

export type Outcome = 'accepted' | 'refused' | 'unknown';

/**
 * How a step sends its request: once, twice, only to validate it, or with a flaw for which it must be
 * refused. For an API without `validate_only`, `validated` also sends the flaw.
 */
export type Manner = 'once' | 'twice' | 'validated' | 'refused';

/** Whether a request that is sent in this manner must be accepted. */
export const isValid = (manner: Manner): boolean => manner === 'once' || manner === 'twice';

/** The timeout in a request, which is shorter than the wait for its response. */
export const timeoutMs = 5_000;

export interface Log {
  readonly partition: Partition;
  /** The offset is −1 where the response has named none. */
  readonly acknowledged: { readonly offset: bigint; readonly value: string }[];
  /** Whether a consumer has once got all acknowledged records. */
  wasRead?: boolean;
  /** The records below it may have been deleted. */
  start: bigint;
  /** The replicas of an accepted reassignment, until it has ended. */
  target?: readonly number[] | undefined;
}

export interface Topic {
  readonly settings: Resource;
  readonly logs: Log[];
  /** The values of its records begin with this, and those of no other topic. */
  readonly prefix: string;
  written: number;
  /** A deleted topic has had its name. */
  readonly isSuccessor: boolean;
  /** Whether its first records have been written, and its first offset committed. */
  isUsed: boolean;
  mayHaveOpenTransaction: boolean;
  /** It has got a reassignment since the model last saw all moves ended. */
  mayBeMoving?: boolean;
  /** Whether the topic gets no further records, because a newer one would keep its segment. */
  isSealed?: boolean;
}

/** A topic name, with the topic that has it now and the settings of the earlier ones. */
export interface Slot {
  readonly name: string;
  readonly label: string;
  topic?: Topic | undefined;
  deletions: number;
  /** The settings that its topics have had at any time, as `name=value`, and those of the deleted ones. */
  readonly everSet: Set<string>;
  readonly ofDeleted: Set<string>;
}

export class AdminState {
  readonly context: ScenarioContext;
  readonly brokers: Brokers;
  readonly clients: DataClients;
  readonly replicationFactor: number;
  /** The topics that the steps name. */
  readonly slots: Slot[];
  /** The topics that no step names. No request may change their settings, partitions or records. */
  readonly bystanders: Slot[] = [];
  readonly defaults = new Resource('broker', '', 'all brokers');
  /** The settings of each broker. `defaults` has the cluster-wide ones. */
  readonly ofBrokers: ReadonlyMap<number, Resource>;
  readonly ofGroup: Resource;
  /** The settings of a topic that has none of its own. */
  topicDefaults: Values = new Map();
  /** The settings that every topic gets. */
  neededSettings: Readonly<Record<string, string>> = {};
  /** The effects of settings that the subject has shown at the beginning. */
  effects: readonly Effect[] = [];
  /** The quotas, credentials and ACLs, by their names in messages; `undefined` where they are unknown. */
  readonly entries = new Map<string, number | null | undefined>();
  /** What refused and validated requests would have brought about, as `what=value`. */
  readonly refused = new Set<string>();
  /** For each API of a valid request, whether the subject has accepted one. */
  readonly succeeded = new Map<Api, boolean>();
  readonly names: string[] = [];
  /** The links that the current fault has cut. */
  readonly cutLinks: (readonly [from: number, to: number])[] = [];
  hasHadFault = false;
  /** Since the last fault all replicas have been seen in sync. */
  hasRecovered = true;
  hasMoved = false;
  /** Metadata shows three replicas of a partition. */
  hasReplicas = false;
  #topics = 0;

  constructor(context: ScenarioContext, replicationFactor: number) {
    this.context = context;
    this.brokers = new Brokers(context);
    this.clients = new DataClients(context, this.brokers);
    this.replicationFactor = replicationFactor;
    this.slots = ['a', 'b'].map((label) => this.newSlot(label));
    this.ofBrokers = new Map(
      context.cluster.nodes.map((node) => [
        node,
        new Resource('broker', `${node}`, `broker ${node}`, this.defaults),
      ]),
    );
    this.ofGroup = new Resource('group', context.topicName('configured'), 'a group', this.defaults);
  }

  /** All topics that exist in the model. */
  get topics(): Topic[] {
    return [...this.bystanders, ...this.slots].flatMap(({ topic }) => topic ?? []);
  }

  /** Reserves a new topic name, without creating the topic. */
  newSlot(label: string): Slot {
    const name = this.context.topicName(`${label}${this.names.length}`);
    this.names.push(name);
    return { name, label: `topic ${label}`, deletions: 0, everSet: new Set(), ofDeleted: new Set() };
  }

  /** Gives a slot another name, after a request with an unknown result. */
  abandon(at: number): void {
    this.slots[at] = this.newSlot(this.slots[at]!.label.at(-1)!);
  }

  /** Returns the model of the settings that a new topic has. */
  settingsOfNewTopic({ name, label } = { name: '', label: '' }): Resource {
    const resource = new Resource('topic', name, label, this.defaults);
    resource.initial = this.topicDefaults;
    resource.apply(new Map(Object.entries(this.neededSettings)));
    for (const key of resource.own.keys()) resource.needed.add(key);
    return resource;
  }

  /** Adds a created topic to the model, and returns it. */
  noteCreation(slot: Slot, partitions: number, settings: Values): Topic {
    const resource = this.settingsOfNewTopic(slot);
    resource.apply(settings);
    for (const entry of settings) slot.everSet.add(entry.join('='));
    slot.topic = {
      settings: resource,
      logs: [],
      prefix: `t${++this.#topics}-`,
      written: 0,
      isSuccessor: slot.deletions > 0,
      isUsed: false,
      mayHaveOpenTransaction: false,
    };
    this.notePartitions(slot.topic, partitions);
    return slot.topic;
  }

  /** Extends the model of a topic to `count` partitions. */
  notePartitions({ logs, settings }: Topic, count: number): void {
    while (logs.length < count)
      logs.push({
        partition: new Partition(this.brokers, settings.name, logs.length),
        acknowledged: [],
        start: 0n,
      });
  }

  /**
   * Sends the request to this broker or to the controller. A flawed request that is accepted has an unknown
   * result.
   */
  async send<Name extends Api>(
    api: Name,
    body: RequestOf<Name>,
    { manner = 'once', node, upTo }: { manner?: Manner; node?: number | undefined; upTo?: number } = {},
  ): Promise<Outcome> {
    const { brokers } = this;
    const version = brokers.client.version(api, upTo);
    showSent(this.context, api, body);
    const response = await (node === undefined
      ? askController(brokers, api, version, body)
      : brokers.ask(node, api, version, body));
    const outcome = outcomeOf(response as Tree | undefined);
    if (isValid(manner) && !this.succeeded.get(api)) this.succeeded.set(api, outcome === 'accepted');
    if (outcome !== 'accepted' || isValid(manner)) return outcome;
    return manner === 'validated' ? 'refused' : 'unknown';
  }
}

/** Classifies a response as accepted, refused, or of unknown effect. */
export function outcomeOf(response: Tree | undefined): Outcome {
  if (response === undefined) return 'unknown';
  const errorCode = Number(firstErrorOf(response) ?? code.NONE);
  if (errorCode === code.NONE) return 'accepted';
  const isOpen = errorCode === code.UNKNOWN_SERVER_ERROR || (errorRow(errorCode)?.retriable ?? true);
  return isOpen && errorCode !== code.UNKNOWN_TOPIC_OR_PARTITION ? 'unknown' : 'refused';
}
