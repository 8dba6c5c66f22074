/**
 * Topics that two clients create and delete at the same time, each at another broker.
 *
 * Shape   a request without a final answer may take effect at any later time. So each attempt has a new name, and
 *         a topic is deleted only if both of its creations were answered.
 */

import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Connection } from '../../driver/client/client.ts';
import { promised } from '../../driver/waits.ts';
import { aTopic } from '../../testkit/admin/topics.ts';
import { type Brokers, rowsOf } from '../../testkit/cluster/brokers.ts';
import { type View, viewOf } from '../../testkit/cluster/durable-topics.ts';
import { vanishedAmong } from '../../testkit/cluster/vanished-partitions.ts';
import type { Request } from '../scenarios/concurrent-requests.ts';
import type { Stage } from '../scenarios/model.ts';

const { NONE, TOPIC_ALREADY_EXISTS, UNKNOWN_TOPIC_OR_PARTITION, INVALID_REPLICATION_FACTOR } = errorCodes;
const timeoutMs = 3_000;
/** More records in the metadata log than an election and the next changes add. */
const manyPartitions = 40;

const isKnown = ({ errorCode }: View): boolean => errorCode !== UNKNOWN_TOPIC_OR_PARTITION;

export class RacedTopics {
  readonly #stage: Stage;
  readonly #brokers: Brokers;
  /** Whether each topic exists, by its last acknowledged change. */
  readonly #exists = new Map<string, boolean>();
  readonly #ids = new Map<string, string | undefined>();
  readonly #deletable: string[] = [];
  #attempts = 0;

  constructor(stage: Stage, brokers: Brokers) {
    this.#stage = stage;
    this.#brokers = brokers;
  }

  /** A creation must succeed. The deletion of an older topic may wait for a replica. */
  async change(): Promise<void> {
    const brokers = this.#brokers;
    const needsAllBrokers = this.#stage.client.replicationFactor > brokers.running.length;
    const isCreated = (codes: unknown[]): boolean =>
      codes.includes(NONE) || (needsAllBrokers && codes.includes(INVALID_REPLICATION_FACTOR));
    await brokers.waitFor(brokers.topicChange('a new topic'), () => this.#create(1, timeoutMs), isCreated);
    if (this.#deletable.length > 2) await this.#delete();
  }

  /** No answer is due. */
  async changeWithoutMajority(): Promise<void> {
    await this.#create(manyPartitions, 500);
  }

  /** At every running broker. */
  async verify(requirement: RequirementId = 'GUA-080'): Promise<void> {
    for (const node of this.#brokers.running)
      for (const name of this.#exists.keys()) await this.#verifyAt(node, name, requirement);
  }

  async #verifyAt(node: number, name: string, requirement: RequirementId): Promise<void> {
    const { check, advise, eventually } = this.#stage;
    const brokers = this.#brokers;
    const exists = this.#exists.get(name);
    const read = async (): Promise<View> =>
      await brokers.waitFor(promised(requirement, `Metadata from broker ${node}`), () =>
        viewOf(brokers, name, node),
      );
    const view = await eventually(read, (found) => isKnown(found) === exists);
    const isLost =
      exists && !isKnown(view) && (await vanishedAmong(brokers, [{ topic: name, index: 0 }])).length > 0;
    const what = `whether broker ${node} knows a topic whose ${exists ? 'creation' : 'deletion'} was acknowledged`;
    check(requirement, what, isKnown(view), exists, isLost ? { consequence: 'lost' } : {});
    if (view.errorCode !== NONE) return;
    const id = this.#ids.get(name) ?? view.topicId;
    this.#ids.set(name, id);
    advise(requirement, `the id of a topic at broker ${node}`, view.topicId, id);
  }

  async #create(numPartitions: number, waitMs: number): Promise<unknown[]> {
    const { client, topicName, advise } = this.#stage;
    const name = topicName(`raced-${this.#attempts++}`);
    const body = { topics: [aTopic(name, { numPartitions })], timeoutMs: waitMs };
    const codes = await this.#race(['CreateTopics', client.version('CreateTopics', 7), body], waitMs);
    const successes = codes.filter((code) => code === NONE).length;
    if (successes === 0) return codes;
    advise('TOP-006', 'the number of simultaneous creations of a topic that succeed', successes, 1);
    this.#exists.set(name, true);
    if (codes.includes(TOPIC_ALREADY_EXISTS)) this.#deletable.push(name);
    return codes;
  }

  async #delete(): Promise<void> {
    const { client } = this.#stage;
    if ((client.versions('DeleteTopics')?.min ?? 6) > 5) return;
    const name = this.#deletable.shift()!;
    this.#exists.delete(name);
    const body = { topicNames: [name], timeoutMs };
    const codes = await this.#race(['DeleteTopics', client.version('DeleteTopics', 5), body], timeoutMs);
    if (codes.includes(NONE)) this.#exists.set(name, false);
  }

  /** Sends both requests before it reads a response, and returns their error codes. */
  async #race(request: Request, waitMs: number): Promise<unknown[]> {
    const brokers = this.#brokers;
    const { running } = brokers;
    const connections: Connection[] = [];
    for (const turn of [this.#attempts, this.#attempts + 1]) {
      const connection = await brokers.connect(running[turn % running.length]!);
      if (connection) connections.push(connection);
    }
    for (const connection of connections) await connection.send(...request);
    const codes: unknown[] = [];
    for (const connection of connections) {
      const response = await brokers.answerOn(connection, waitMs);
      codes.push(rowsOf(response?.topics ?? response?.responses)[0]?.errorCode);
      await connection.close();
    }
    return codes;
  }
}
