/** Asks the coordinator of one group or transactional id, and looks for it again after a failure. */
import type { Api } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import type { EnduringClient } from './enduring-client.ts';

const keyTypes = { group: 0, transaction: 1 } as const;

export class CoordinatorClient {
  readonly key: string;
  readonly #client: EnduringClient;
  readonly #kind: keyof typeof keyTypes;
  #node: number | undefined;

  constructor(client: EnduringClient, kind: keyof typeof keyTypes, key: string) {
    this.key = key;
    this.#client = client;
    this.#kind = kind;
  }

  /** One attempt, in the highest common version up to `atMost`. Without a response there is no error code. */
  async ask(
    api: Api,
    atMost: number,
    body: Tree,
    errorOf: (answer: Tree) => unknown = ({ errorCode }) => errorCode,
  ): Promise<{ readonly answer?: Tree; readonly errorCode?: number }> {
    const client = this.#client;
    this.#node ??= await this.#find();
    if (this.#node === undefined) return {};
    const answer = await client.ask(this.#node, api, client.version(api, atMost), body);
    const errorCode = answer && (errorOf(answer) as number | undefined);
    if (errorCode !== 0) this.#node = undefined;
    return answer === undefined || errorCode === undefined ? {} : { answer, errorCode };
  }

  async #find(): Promise<number | undefined> {
    const version = this.#client.version('FindCoordinator', 3);
    const asked = { key: this.key, ...(version >= 1 ? { keyType: keyTypes[this.#kind] } : {}) };
    const { errorCode, nodeId } = await this.#client.callAny('FindCoordinator', version, asked);
    return errorCode === 0 ? (nodeId as number) : undefined;
  }
}

/** The first row of the first topic in a response. */
export function firstPartition(topics: unknown, field = 'partitions'): Tree | undefined {
  const [topic] = (topics ?? []) as readonly Tree[];
  return ((topic?.[field] ?? []) as readonly Tree[])[0];
}
