/**
 * A client for a cluster whose nodes come and go: a request without a response is a value, and the next one uses a new connection.
 *
 * Units   timeouts are milliseconds before scaling.
 * Errors  a response that cannot be read throws `CaseEnded`, because no fault of a soak explains it. `Stalled` after very many attempts in
 *         vain: attempts are counted, not time, so that a busy machine gets more of it.
 */
import { WireConnection } from '../../driver/connection.ts';
import { OperationFailed } from '../../driver/endings.ts';
import { perform } from '../../driver/perform.ts';
import { Restrictions } from '../../driver/restrictions.ts';
import { runningNodes, type Session } from '../../driver/session.ts';
import { Transcript } from '../../driver/transcript.ts';
import type { Tree } from '../../wire/tree.ts';

/** Longer than a broker needs on a busy machine, and shorter than a frozen one sleeps. */
const answerMs = 8_000;
const betweenAttemptsMs = 100;
const mostAttempts = 2_000;

/** The cluster did not come back. */
export class Stalled extends Error {
  override readonly name = 'Stalled';
}

/** The highest leader epochs that a client has seen. A broker that was paused returns earlier ones until it has the newest metadata. */
export class LeaderEpochs {
  readonly #highest = new Map<string, number>();

  /** The rows of Metadata that are not older than what is known. */
  withoutOlder(topic: string, rows: readonly Tree[]): readonly Tree[] {
    return rows.filter(({ partitionIndex, leaderEpoch }) => {
      const key = `${topic}-${partitionIndex}`;
      const isOlder = Number(leaderEpoch) < (this.#highest.get(key) ?? -1);
      if (!isOlder) this.#highest.set(key, Number(leaderEpoch));
      return !isOlder;
    });
  }
}

export class EnduringClient {
  readonly #session: Session;
  readonly #transcript = new Transcript();
  readonly #connections = new Map<number, WireConnection>();
  /** The leaders that Metadata named last, by partition; wrong after an election, as in every client. */
  readonly #leaders = new Map<string, number>();
  readonly #leaderEpochs = new LeaderEpochs();
  #next = 0;
  #isClosed = false;

  constructor(session: Session) {
    this.#session = session;
  }

  /** The highest common version up to `atMost`. */
  version(api: string, atMost: number): number {
    return Math.min(this.#session.common(api)?.max ?? 0, atMost);
  }

  /** The response, or `undefined` if there is none for whatever reason. */
  async ask(node: number, api: string, version: number, body: Tree): Promise<Tree | undefined> {
    const connection = await this.#connectionTo(node);
    const reply = await connection?.tryRequest(api, version, body, { timeoutMs: answerMs });
    if (reply?.kind === 'answer') return reply.body;
    this.#connections.delete(node);
    await connection?.close();
    return undefined;
  }

  /** Repeats an attempt until it has a result. */
  async until<Result>(what: string, attempt: () => Promise<Result | undefined>): Promise<Result> {
    for (let attempts = 0; attempts < mostAttempts; attempts++) {
      const result = await attempt();
      if (result !== undefined) return result;
      await this.pause();
    }
    throw new Stalled(`the cluster did not recover: ${what}`);
  }

  /** The response of any broker that runs; asks one after the other until there is one. */
  async askAny(api: string, version: number, body: Tree): Promise<Tree> {
    return await this.until(`no broker answers ${api}`, async () => {
      const nodes = runningNodes(this.#session);
      const node = nodes[this.#next++ % Math.max(1, nodes.length)];
      return node && (await this.ask(node.id, api, version, body));
    });
  }

  /** The broker that serves requests about topics, if there is one. */
  async controller(): Promise<number | undefined> {
    const { controllerId } = await this.askAny('Metadata', this.version('Metadata', 9), { topics: [] });
    return runningNodes(this.#session).find(({ id }) => id === controllerId)?.id;
  }

  /** The partitions of a topic in the Metadata of one broker, by default of any, without those of which it knows less than this client. */
  async partitions(topic: string, node?: number): Promise<readonly Tree[]> {
    const version = this.version('Metadata', 9);
    const asked = { topics: [{ name: topic }], allowAutoTopicCreation: false };
    const body =
      node === undefined
        ? await this.askAny('Metadata', version, asked)
        : await this.ask(node, 'Metadata', version, asked);
    const [found] = (body?.topics ?? []) as readonly Tree[];
    return this.#leaderEpochs.withoutOlder(topic, (found?.partitions ?? []) as readonly Tree[]);
  }

  /** The leader that this client knows of, or else the current one. After a failure `findLeader` has to find the next. */
  async leader(topic: string, partition: number): Promise<number> {
    return this.#leaders.get(`${topic}-${partition}`) ?? (await this.findLeader(topic, partition));
  }

  /** The leader of a partition, as soon as Metadata names one that runs. */
  async findLeader(topic: string, partition: number): Promise<number> {
    const found = await this.until(`${topic}-${partition} has no leader`, async () => {
      const rows = await this.partitions(topic);
      const leader = rows.find(({ partitionIndex }) => partitionIndex === partition)?.leaderId;
      return runningNodes(this.#session).find(({ id }) => id === leader)?.id;
    });
    this.#leaders.set(`${topic}-${partition}`, found);
    return found;
  }

  /** Waits, by default as long as between two attempts; ends the work of a client that was closed. */
  async pause(ms = betweenAttemptsMs): Promise<void> {
    if (this.#isClosed) throw new Stalled('the client was closed');
    await perform(this.#session.subject, 'time.advance', { ms });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const connection of this.#connections.values()) await connection.close();
    this.#connections.clear();
  }

  async #connectionTo(node: number): Promise<WireConnection | undefined> {
    const known = this.#connections.get(node);
    if (known) return known;
    try {
      const opened = await WireConnection.open(this.#session, this.#transcript, node);
      opened.restrictions = new Restrictions(this.#session);
      this.#connections.set(node, opened);
      return opened;
    } catch (error) {
      if (error instanceof OperationFailed) return undefined;
      throw error;
    }
  }
}
