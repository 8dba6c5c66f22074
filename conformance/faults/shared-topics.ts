/**
 * Passes the filled topics from one test of `situations/*` to the next one on the same cluster, so that only
 * the first has to fill them. Such a test is a *step* (`step-table.ts`). Each topic has one *state*, such as
 * compacted or transactional (`state-table.ts`), and a *question* is a kind of request with its checks.
 *
 * A step gets the partitions and what was written to them, but has its own clients. It works on two
 * partitions of each topic: one that the *victim* of its fault leads, and one that it follows. The runner
 * reads the others back.
 */

import { chooseRoles, createStates, partitionsFor, type Roles, writeFirstRecords } from './filling.ts';
import { moveLeaders } from './injection/moves.ts';
import { plainState, states } from './state-table.ts';
import { advance, openTransactions } from './workload/client-work.ts';
import type { KnownLog } from './workload/known-log.ts';
import { type ByLog, describe, topicsOf } from './workload/requests.ts';
import { afterMove } from './workload/rules.ts';
import type { State } from './workload/state.ts';
import { needsIsr } from './workload/topics.ts';
import type { Workload } from './workload/workload.ts';

/** What a step leaves to the next one. */
export interface FilledTopics extends Pick<Workload, 'audits' | 'isAfterKill'> {
  /** Each partition, with the broker that led it when it was new. */
  readonly firstLeaders: ByLog<number>;
}

/** What a step needs of its topics. */
interface TopicNeeds {
  readonly isController: boolean | undefined;
  isAsked(question: string): boolean;
}

/**
 * The states that are not shared, each with the question for which a step fills a topic of its own. `large`
 * can have its max.message.bytes lowered only once. Preallocated segments rule out a power loss that cuts
 * files, and a wipe would destroy the only replica of `one-replica`.
 */
const ofOneStep: Readonly<Record<string, string>> = {
  large: 'size-limit',
  'old-and-preallocated': 'cleaning',
  'one-replica': 'writes',
};

const isShared = ({ name }: State): boolean => !(name in ofOneStep);

/** Says in the result which states the earlier steps have not passed on. */
function noteMissingStates({ logs, context }: Workload): void {
  const names = states
    .filter((state) => isShared(state) && (!needsIsr(state) || context.enforces('ELE-033')))
    .filter((state) => !logs.some((log) => log.state === state))
    .map(({ name }) => name);
  if (names.length > 0)
    context.noteGap('not-occurred', `the states that an earlier step has left out: ${names.join(', ')}`, []);
}

/** The shared topics during one step. */
export class SharedTopics {
  readonly #workload: Workload;
  readonly #earlier: FilledTopics | undefined;
  readonly #firstLeaders = new Map<KnownLog, number>();

  constructor(workload: Workload, earlier: FilledTopics | undefined) {
    this.#workload = workload;
    this.#earlier = earlier;
  }

  /**
   * Takes over the topics of the earlier step or creates them, chooses the roles and the partitions, and lets
   * the clients write to these.
   */
  async prepare({ isController, isAsked }: TopicNeeds): Promise<Roles> {
    const workload = this.#workload;
    if (this.#earlier) await this.#takeOver(this.#earlier);

    const missing = states.filter((state) =>
      isShared(state) ? !this.#earlier : isAsked(ofOneStep[state.name]!),
    );
    for (const topic of await createStates(workload, missing, plainState))
      for (const view of topic.partitions) this.#firstLeaders.set(workload.add(topic, view), view.leader);

    const roles = await this.#selectPartitions(isController);
    await (this.#earlier ? this.#writeWithNewClients(roles) : writeFirstRecords(workload, roles.victim));
    return roles;
  }

  /**
   * Returns what the next step can use, or `undefined` if this one has given up a shared partition or the
   * replicas are not in sync. It forgets the log start offsets of the partitions that were not in use.
   */
  handOver(): FilledTopics | undefined {
    const { logs, brokers, audits, isAfterKill } = this.#workload;
    const shared = [...this.#firstLeaders].filter(([{ state }]) => isShared(state));
    if (brokers.hasIncompleteIsr || shared.some(([{ isRetired }]) => isRetired)) return undefined;

    for (const [log] of shared.filter(([each]) => !logs.includes(each))) {
      log.startAtLeast = 0n;
      for (const node of logs[0]!.lostPower) log.lostPower.add(node);
    }
    const kept = topicsOf(logs);
    const firstLeaders = new Map(shared.filter(([{ partition }]) => kept.includes(partition.topic)));
    return { firstLeaders, audits, isAfterKill };
  }

  /** Adds all partitions to the workload, and gives each its first leader again where the subject can. */
  async #takeOver({ firstLeaders, audits, isAfterKill }: FilledTopics): Promise<void> {
    const workload = this.#workload;
    workload.rules = afterMove;
    workload.audits = audits;
    workload.isAfterKill = isAfterKill;
    for (const [earlier, leader] of firstLeaders) {
      const { state, replicas, partition } = earlier;
      const log = workload.add({ state, name: partition.topic }, { partition: partition.index, replicas });
      log.continueFrom(earlier);
      this.#firstLeaders.set(log, leader);
    }
    workload.topics.created.push(...topicsOf(workload.logs));
    noteMissingStates(workload);

    await workload.untilInSync();
    await moveLeaders(workload, (_candidates, _leader, log) => this.#firstLeaders.get(log));
  }

  /** Chooses the roles by the present leaders, and leaves only their partitions in the workload. */
  async #selectPartitions(isController: boolean | undefined): Promise<Roles> {
    const workload = this.#workload;
    const { logs, brokers } = workload;
    const views = await describe(brokers, logs);
    const placed = logs.map((log) => ({
      log,
      replicas: log.replicas,
      leader: views.get(log)?.leader ?? this.#firstLeaders.get(log)!,
    }));
    const topics = [...Map.groupBy(placed, ({ log }) => log.partition.topic).values()];

    const roles = await chooseRoles(workload, topics[0]!, isController);
    const selected = topics.flatMap((partitions) => partitionsFor(roles, partitions));
    logs.splice(0, logs.length, ...selected.map(({ log }) => log));
    return roles;
  }

  /** Gives each client some state, and fills the partitions that no earlier step has used. */
  async #writeWithNewClients({ victim }: Roles): Promise<void> {
    const workload = this.#workload;
    const empty = workload.logs.filter(({ end }) => end === 0n);
    await workload.attemptOrKeepPlain('first records', async () => {
      await workload.openClients(victim);
      await openTransactions(workload);
      await advance(workload, empty, true);
      await workload.fill(workload.intact, 2);
    });
  }
}
