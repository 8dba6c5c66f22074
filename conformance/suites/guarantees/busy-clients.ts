/**
 * Clients that keep a cluster busy until it is killed: with records, commits, the end of a transaction and new topics.
 *
 * Shape   each sends many requests on one connection without waiting, so that the broker is at work whenever the kill comes.
 *         They check nothing, because the checker of acknowledged data sees their responses.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { coordinatorFailoverErrors } from '../../driver/client/retriable-errors.ts';
import type { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import type { Partition } from '../../testkit/cluster/partition-requests.ts';
import { commitRequest, offsetsOf } from '../../testkit/groups/commits.ts';
import { TransactionalProducer } from '../../testkit/producers/transactional-producer.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';

/** The requests of one client, and the broker that gets them. */
export interface Burst {
  readonly node: number;
  readonly requests: readonly Request<Api>[];
}

export const requestsPerBurst = 40;
const numbers = Array.from({ length: requestsPerBurst }, (_, at) => at + 1);

export async function writes(partition: Partition, leader: number, round: number): Promise<Burst> {
  const requests: Request<'Produce'>[] = [];
  for (const number of numbers)
    requests.push(partition.produceRequest(await partition.batchOf(`${round}-${number}`)));
  return { node: leader, requests };
}

/** Each round has its own group, so that no later commit covers a lost one. */
export async function commits({ brokers, topic }: Partition, round: number): Promise<Burst | undefined> {
  const coordinator = new Coordinator(brokers, 'group', `${topic}-${round}`);
  const commit = (offset: number): Request<'OffsetCommit'> =>
    commitRequest(brokers, coordinator.key, offsetsOf(topic, 0, BigInt(offset)));
  const node = (await succeed(coordinator, commit(0)))?.node;
  return node === undefined ? undefined : { node, requests: numbers.map(commit) };
}

export async function creations(brokers: Brokers, names: readonly string[]): Promise<Burst> {
  const { client, running } = brokers;
  const metadata = await brokers.askAny('Metadata', client.version('Metadata', 12), { topics: [] });
  const create = (name: string): Request<'CreateTopics'> => [
    'CreateTopics',
    client.version('CreateTopics', 7),
    {
      topics: [{ name, numPartitions: 1, replicationFactor: Math.min(3, running.length) }],
      timeoutMs: 5_000,
    },
  ];
  return {
    node: running.find((id) => id === metadata?.controllerId) ?? running[0]!,
    requests: names.map(create),
  };
}

export class Transactions {
  readonly #partition: Partition;
  readonly #coordinator: Coordinator;
  readonly #producer: TransactionalProducer;

  constructor(partition: Partition) {
    const { brokers, topic } = partition;
    this.#partition = partition;
    this.#coordinator = new Coordinator(brokers, 'transaction', topic);
    this.#producer = new TransactionalProducer(brokers.client, topic, {
      versions: { InitProducerId: 4, Produce: 9, EndTxn: 3 },
    });
  }

  /** Ends the transaction that a kill has left open. Returns whether the coordinator has done so. */
  async newEpoch(): Promise<boolean> {
    const answer = await succeed(this.#coordinator, this.#producer.initRequest());
    if (answer) this.#producer.take(answer.response);
    return answer !== undefined;
  }

  /** Writes one record. Only the EndTxn is left for the burst. */
  async ending(round: number, committed: boolean): Promise<Burst | undefined> {
    const partition = this.#partition;
    const { topic } = partition;
    const added =
      (await this.newEpoch()) && (await succeed(this.#coordinator, this.#producer.addRequest([[topic, 0]])));
    if (!added) return undefined;
    await partition.deliver(
      this.#producer.produceRequest(topic, [await partition.recordOf(`${round}`)], { sequence: 0 }),
    );
    return { node: added.node, requests: [this.#producer.endRequest(committed)] };
  }
}

/** `undefined` if the coordinator refuses the request, or does not come about. Other cases report that. */
async function succeed<Name extends Api>(
  coordinator: Coordinator,
  request: Request<Name>,
): Promise<{ readonly node: number; readonly response: ResponseOf<Name> } | undefined> {
  const { brokers } = coordinator;
  const answer = await brokers.firstUse(async () => {
    const node = await coordinator.find();
    const response = node === undefined ? undefined : await brokers.ask(node, ...request);
    const isFinal = response && !coordinatorFailoverErrors.has(errorCodeOf(request[0], response));
    return isFinal ? { node: node!, response } : undefined;
  });
  return answer && errorCodeOf(request[0], answer.response) === NONE ? answer : undefined;
}

/** Sends the bursts, and kills all nodes after so many responses to the first one. Then it reads the responses that had been sent. */
export async function killDuring(
  { cluster }: Pick<CaseContext, 'cluster'>,
  brokers: Brokers,
  bursts: readonly Burst[],
  responses: number,
): Promise<void> {
  const open: { readonly connection: Connection; unanswered: number }[] = [];
  for (const { node, requests } of bursts.toReversed()) {
    const connection = await brokers.client.connect(node);
    for (const request of requests) await connection.send(...request);
    open.unshift({ connection, unanswered: requests.length });
  }
  const receive = async (each: (typeof open)[number], most: number): Promise<void> => {
    for (let count = 0; count < most && each.unanswered > 0; count++)
      each.unanswered = (await brokers.answerOn(each.connection)) ? each.unanswered - 1 : 0;
  };
  await receive(open[0]!, responses);
  await brokers.kill(...cluster.nodes, ...cluster.controllers);
  for (const each of open) await receive(each, requestsPerBurst);
  for (const { connection } of open) await connection.close();
}
