/**
 * Keeps the group and a transactional producer of a second workload busy, so that each fault meets their requests.
 *
 * Shape   these clients do not know which brokers are away, so their timeouts violate nothing. Their operations
 *         are added to the history.
 */
import type { Committed } from '../../history/operations.ts';
import { play } from '../../situations/play.ts';
import { groups } from '../../situations/questions/coordinators.ts';
import { questions } from '../../situations/questions.ts';
import { Scene } from '../../situations/scene.ts';
import { plainState } from '../../situations/states.ts';
import { committedOffset } from '../../situations/workload/group.ts';
import type { KnownLog, Transaction } from '../../situations/workload/known-log.ts';
import { afterLoss } from '../../situations/workload/rules.ts';
import { readFrom } from '../../situations/workload/snapshot.ts';
import type { State } from '../../situations/workload/state.ts';
import type { Workload } from '../../situations/workload/workload.ts';
import { lastOffset } from '../../wire/batch.ts';
import type { History } from './history.ts';

export const busyState: State = { ...plainState, name: 'busy', producers: 'transactional' };

const pauseMs = 10;
const finalQuestions = { 'read-committed': questions['read-committed']!, groups: questions.groups! };

const placeOf = ({ partition }: KnownLog): { topic: string; partition: number } => ({
  topic: partition.topic,
  partition: partition.index,
});

export class CoordinatorLoad {
  readonly workload: Workload;
  readonly #history: History;
  readonly #scene: Scene;
  /** For each partition the number of sent records that the history has, and the position of its reader. */
  readonly #recorded = new Map<KnownLog, number>();
  readonly #positions = new Map<KnownLog, bigint>();

  constructor(workload: Workload, history: History) {
    this.workload = workload;
    this.#history = history;
    this.#scene = new Scene(workload, { victim: workload.brokers.running[0]!, open: 0 });
    workload.rules = afterLoss();
    workload.movesLeaders = false;
  }

  async during(situation: () => Promise<void>): Promise<void> {
    const { workload } = this;
    let isOver = false;
    const load = workload.attempt('load', async () => {
      for (let round = 0; !isOver; round++) await this.#round(round);
    });
    const faults = situation().finally(() => {
      isOver = true;
    });
    await Promise.all([load, faults]);
  }

  /** When all brokers have returned. */
  async audit(): Promise<void> {
    const { workload } = this;
    // The outcome of the request that ended the load is unknown.
    if (workload.endings.has('load')) {
      workload.group = undefined;
      await workload.attempt('audit', () => workload.transactional[0]?.fence());
    }
    const nothing = { needs: [], make: async () => undefined };
    await workload.attempt('audit', () => play(this.#scene, finalQuestions, nothing));
    const { group } = workload;
    for (const log of workload.logs) {
      const offset = group && (await committedOffset(group.coordinator, log.partition));
      if (offset !== undefined && offset >= 0n)
        this.#history.record({ op: 'committed', ...this.#commitOf(log, offset) });
    }
  }

  /** Every second transaction is aborted: two aborts in a row would show FAULT-9 of Apache Kafka. */
  async #round(round: number): Promise<void> {
    const { intact, logs, transactional, judge } = this.workload;
    const [writer] = transactional;
    await writer?.writeAll(intact, 1);
    const transaction = writer?.open;
    await writer?.end(round % 2 === 0);
    if (transaction && transaction.outcome !== 'unknown') this.#history.transactions++;
    this.#recordSends();
    for (const log of writer ? intact : []) await this.#read(log);
    // The offsets of the other partitions show a loss that this commit would hide.
    await this.#commit(logs[round % logs.length]!);
    await judge.client.sleep(pauseMs);
  }

  async #commit(log: KnownLog): Promise<void> {
    const { group } = this.workload;
    if (group === undefined) return;
    await group.commit(log);
    const { last, repeated } = group.offsets.get(log.partition)!;
    const commit = { op: 'commit', ...this.#commitOf(log, last) } as const;
    if (repeated.includes(last)) this.#history.record({ ...commit, result: 'unknown' });
    this.#history.record({ ...commit, result: 'ok' });
    this.#history.commits++;
    await groups(this.#scene).settled!([log]);
  }

  #commitOf(log: KnownLog, offset: bigint): Omit<Committed, 'op'> {
    const group = this.workload.group!.coordinator.key;
    return { process: 'committer', group, ...placeOf(log), offset: Number(offset) };
  }

  async #read(log: KnownLog): Promise<void> {
    const from = this.#positions.get(log) ?? 0n;
    const reading = await log.partition.atLeader(async (leader) => await readFrom(log, leader, from, 1));
    const last = reading?.batches.at(-1);
    if (reading === undefined || last === undefined) return;
    this.#positions.set(log, lastOffset(last) + 1n);
    const records = reading.records.map(({ offset, value }) => [Number(offset), String(value)] as const);
    const process = 'committed-reader';
    this.#history.record({ op: 'poll', process, ...placeOf(log), isolation: 'read_committed', records });
  }

  /** Between two transactions, when the outcome of each batch is as certain as it gets. */
  #recordSends(): void {
    const names = new Map<Transaction, string>();
    for (const log of this.workload.logs) {
      const batches = new Set([...log.sent.values()].slice(this.#recorded.get(log)));
      this.#recorded.set(log, log.sent.size);
      for (const { records, transaction, isAcknowledged, offset } of batches) {
        const values = records.map(({ value }) => value);
        if (transaction && !names.has(transaction))
          names.set(transaction, `${log.partition.topic}/${values[0]}`);
        this.#history.record({
          op: 'send',
          process: transaction ? 'transactor' : 'producer',
          ...placeOf(log),
          values,
          result: isAcknowledged ? 'ok' : 'unknown',
          ...(offset !== undefined && { offset: Number(offset) }),
          ...(transaction && { transaction: names.get(transaction)! }),
        });
      }
    }
    for (const [{ outcome }, transaction] of names)
      if (outcome !== 'open') this.#history.record({ op: 'end', transaction, result: outcome });
  }
}
