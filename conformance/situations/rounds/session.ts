/** What the clients of the rounds have in common: their partition, their connections, and where they report. */
import { errorName } from '../../../spec/protocol/errors.ts';
import { errorsOfLostState, faultErrors } from '../../../spec/protocol/fault-errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Meaning } from '../../driver/checks/meaning.ts';
import { firstErrorOf } from '../../driver/responses/wrong-response.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { ConcurrentClient } from '../../testkit/cluster/concurrent-client.ts';
import { Partition } from '../../testkit/cluster/partition-requests.ts';
import type { Api, Request, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Judge } from '../workload/judge.ts';

export interface Comparison extends Meaning {
  readonly node: number;
  readonly api: Api;
  readonly what: string;
  readonly actual: unknown;
  readonly expected: unknown;
}

export class RoundSession extends ConcurrentClient {
  readonly judge: Judge;
  readonly partition: Partition;
  /** Rises with each fault and each repair. */
  phase = 0;
  /** The faults that make a disk or a service fail. While there is one, a node may answer with any error. */
  storageFailures = 0;
  /** The comparisons of this round. They wait, because lost records would explain them. */
  readonly pending: Parameters<Judge['advise']>[] = [];
  /** By node, the error of its last response to Produce. */
  readonly #writeErrors = new Map<number, unknown>();
  readonly #reported = new Set<string>();
  /** The errors of each API before the first fault. Other cases report them. */
  readonly #usualErrors = new Set<string>();

  constructor(judge: Judge) {
    super(judge.client);
    this.judge = judge;
    this.partition = new Partition(new Brokers(judge), judge.topicName('rounds'));
    this.onResponse = (node, api, response) => this.#checkError(node, api, response);
  }

  /** Whether the subject has a version of each API up to this one. */
  offers(apis: Readonly<Record<string, number>>): boolean {
    const { client } = this.judge;
    return Object.entries(apis).every(([api, most]) => (client.versions(api)?.min ?? Infinity) <= most);
  }

  /** The response, if it has no error. */
  async succeed<Name extends Api>(
    node: number,
    request: Request<Name>,
  ): Promise<ResponseOf<Name> | undefined> {
    const response = await this.ask(node, request);
    return response && !firstErrorOf(response as Tree) ? response : undefined;
  }

  /** Repeats the attempt, at growing intervals, until it returns true or the phase ends. */
  repeat(attempt: () => Promise<unknown>): () => boolean {
    const { phase, intervalMs } = this;
    return this.spawn(async () => {
      for (let pausedMs = 0; this.phase === phase && (await attempt()) !== true; ) {
        const pauseMs = intervalMs * Math.min(2 + Math.floor(pausedMs / 500), 15);
        await this.sleep(pauseMs);
        pausedMs += pauseMs;
      }
    });
  }

  /** Says how the nodes have answered their last writes, if any has refused one. */
  get refusedWrites(): string | undefined {
    const errors = [...this.#writeErrors]
      .filter(([, code]) => code)
      .map(([node, code]) => `${errorName(Number(code)) ?? code} at node ${node}`);
    return errors.length > 0 ? `Produce to ${this.partition.topic}-0: ${errors.join(', ')}` : undefined;
  }

  /** The last exchange of this kind. Other tasks may have had later ones. */
  exchangeOf(node: number, api: Api): NonNullable<Meaning['after']> {
    const recent = this.judge.recentExchanges();
    return recent.filter(([sent]) => sent?.node === node && sent.api === api).slice(0, 1);
  }

  /** After the first fault, keeps the first comparison that holds and the first that does not. */
  compare(requirement: RequirementId, { node, what, actual, expected, ...meaning }: Comparison): void {
    const outcome = `${requirement} ${actual === expected}`;
    if (this.phase === 0 || this.#reported.has(outcome)) return;
    this.#reported.add(outcome);
    const after = this.exchangeOf(node, meaning.api);
    this.pending.push([requirement, `${what} at node ${node}`, actual, expected, { after, ...meaning }]);
  }

  #checkError(node: number, api: Api, response: Tree): void {
    const listed: readonly unknown[] | undefined = faultErrors[api as keyof typeof faultErrors];
    const code = listed && firstErrorOf(response);
    if (api === 'Produce') this.#writeErrors.set(node, code);
    if (this.phase === 0) this.#usualErrors.add(`${api} ${code}`);
    if (!code || this.storageFailures > 0 || this.#usualErrors.has(`${api} ${code}`)) return;
    const actual = errorName(Number(code)) ?? code;
    const isListed = [...listed, ...errorsOfLostState].includes(actual);
    const expected = isListed ? actual : 'an error after which clients go on';
    this.compare('GUA-094', {
      node,
      api,
      what: `the error of ${api}`,
      actual,
      expected,
      consequence: 'stall',
    });
  }
}
