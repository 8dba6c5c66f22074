/**
 * Makes the situations of a soak under its load, with the states and questions of the cases `situations/*`.
 *
 * Shape   the questions read whole partitions, so these are replaced after a few situations. Their
 *         operations are not in the history of the soak.
 * Errors  `Stalled` when the cluster does not recover. Any other wrong response is noted, and the soak goes
 *         on.
 */

import { requirements } from '../../spec/requirements/index.ts';
import { show } from '../driver/checks/values.ts';
import type { Connection } from '../driver/client/client.ts';
import type { CaseEnded } from '../driver/endings.ts';
import { makeCluster } from '../driver/subject/node-control.ts';
import type { Session } from '../driver/subject/session.ts';
import { fillStates } from '../faults/filling.ts';
import { isHealthy, play, type Questions } from '../faults/play.ts';
import { readBack } from '../faults/questions/audit.ts';
import { questions } from '../faults/questions.ts';
import { Scene, type Situation } from '../faults/scene.ts';
import { onOneBroker, plainState, states } from '../faults/states.ts';
import { moveLeaders } from '../faults/steps/moves.ts';
import type { Judge } from '../faults/workload/judge.ts';
import { advance } from '../faults/workload/progress.ts';
import { afterLoss } from '../faults/workload/rules.ts';
import { isDurable, type State } from '../faults/workload/state.ts';
import { Workload } from '../faults/workload/workload.ts';
import { type Claims, isEnforced } from '../judging/claims.ts';
import { comparing } from '../properties/scenarios/play-steps.ts';
import { Brokers } from '../testkit/cluster/brokers.ts';
import { type EnduringClient, finalReadMs, recoveryTimeoutMs, Stalled } from './enduring-client.ts';
import type { History } from './history.ts';
import { canFailOver } from './soak-topics.ts';

const situationsPerTopic = 3;
const partsOfOneWorkload = ['situation', 'first records', 'failover', 'recovery', 'final read'];
/** Long enough for some failovers, and for a user's own faults on a running cluster. */
const restMs = 6_000;

export interface SoakSituationsParts {
  readonly session: Session;
  readonly history: History;
  readonly client: EnduringClient;
  /** The beginning of the names of its topics. */
  readonly topic: string;
  readonly claims: Claims;
  /** Only the faults are wanted. */
  readonly hasOnlyRecords: boolean;
  readonly random: (bound: number) => number;
  readonly tell: (line: string) => void;
}

/** The user may cause any fault meanwhile. */
export const rest: Situation = {
  needs: [],
  async make({ workload, judge }) {
    workload.rules = afterLoss();
    await advance(workload, workload.intact, true);
    await judge.client.sleep(restMs);
    workload.forgetLogStarts();
  },
};

/** Those that hold without knowing which brokers run. */
const questionsAtRest: Questions = Object.fromEntries(
  Object.entries(questions).filter(
    ([name, { needsReplicas }]) => !needsReplicas && name !== 'waiting-requests',
  ),
);

class SoakedBrokers extends Brokers {
  readonly #enduring: EnduringClient;

  constructor(judge: Judge, enduring: EnduringClient) {
    super(judge);
    this.#enduring = enduring;
  }

  override async connect(node: number): Promise<Connection | undefined> {
    return await this.#enduring.connect(node);
  }

  override readonly ask: Brokers['ask'] = async (node, api, version, body) => {
    if (this.#enduring.isInterrupted) throw new Stalled('the client was closed');
    return await super.ask(node, api, version, body);
  };

  async close(): Promise<void> {
    await this.disconnect();
  }
}

export class SoakSituations {
  audits = 0;
  workload: Workload | undefined;
  readonly #parts: SoakSituationsParts;
  readonly judge: Judge;
  readonly #brokers: SoakedBrokers;
  readonly #formerTopics: string[] = [];
  #opened = 0;
  #played = 0;

  constructor(parts: SoakSituationsParts) {
    this.#parts = parts;
    this.judge = this.#newJudge();
    this.#brokers = new SoakedBrokers(this.judge, parts.client);
  }

  get hasIncompleteIsr(): boolean {
    return this.#brokers.hasIncompleteIsr;
  }

  get topics(): string[] {
    return [...this.#formerTopics, ...(this.workload?.topics.created ?? [])];
  }

  /** Creates new topics. What has failed before is not waited for again. */
  async open(): Promise<void> {
    const { workload: former } = this;
    const { hasOnlyRecords, history } = this.#parts;
    await this.readBack();
    if (!hasOnlyRecords && history.findings.length === 0) await former?.topics.delete();
    const workload = new Workload(this.judge, this.#brokers);
    for (const requirement of former?.violated ?? []) workload.violated.add(requirement);
    for (const [part, ending] of former?.endings ?? [])
      if (!partsOfOneWorkload.includes(part)) workload.endings.set(part, ending);
    this.#formerTopics.push(...(former?.topics.created ?? []));
    this.workload = workload;
    this.#opened += 1;
    this.#played = 0;
    await fillStates(workload, this.#states(), { withClients: !hasOnlyRecords });
    if (former) return;
    await workload.attempt('replicas', () => workload.untilInSync());
    this.#brokers.hasIncompleteIsr = workload.endings.has('replicas');
  }

  /** Reads the current topics for the last time, from their leaders. */
  async readBack(): Promise<void> {
    const { workload } = this;
    const { finalRead } = this.#parts.history;
    if (workload === undefined) return;
    for (const log of workload.logs) log.isRetired &&= !log.hasRefused;
    await workload.attempt('final read', async () => {
      await this.#brokers.within(finalReadMs, async () => {
        for (const log of workload.intact) {
          const count = await readBack(log);
          if (!log.hasLostRecords) finalRead.read += count ?? 0;
          log.isRetired ||= count !== undefined;
        }
        return workload.intact.length === 0 || undefined;
      });
      await workload.requireTopics();
    });
    for (const log of workload.logs.filter((each) => !each.isRetired || each.hasLostRecords))
      finalRead.unread += [...log.sent.values()].filter(({ isAcknowledged }) => isAcknowledged).length;
    workload.logs.length = 0;
  }

  /** Returns the broker that the situation was about. */
  async play(situation: Situation): Promise<number> {
    const { hasOnlyRecords, history } = this.#parts;
    const isUsable = isHealthy(this.workload!) && !this.workload!.endings.has('situation');
    if (this.#played >= situationsPerTopic || !isUsable) await this.open();
    const workload = this.workload!;
    const leader = await this.#nextVictim(workload);
    const keepsLeaders = hasOnlyRecords || !this.judge.offers('crash');
    const asksBefore = this.#opened === 1 && situation !== rest;
    const scene = new Scene(workload, { victim: leader, isShort: hasOnlyRecords, keepsLeaders, asksBefore });
    const asked = hasOnlyRecords ? {} : situation === rest ? questionsAtRest : questions;
    await workload.attempt('situation', () => play(scene, asked, situation));
    this.#played += 1;
    this.audits += Number(!hasOnlyRecords);
    for (const [part, error] of history.mayHaveLoss ? [] : workload.endings) this.noteEnding(part, error);
    return scene.victim;
  }

  /** Notes an ending as a finding or as a part that is left out. It throws if the soak cannot go on. */
  noteEnding(part: string, error: CaseEnded): void {
    const { history, client } = this.#parts;
    const { ending, message } = error;
    const requirement = ending.kind === 'unexpected' ? ending.requirement : undefined;
    const isAboutCluster = part === 'failover' || part === 'recovery';
    if (ending.kind === 'stopped') return;
    if (ending.kind === 'unexpected' && !requirement) return void client.onWrongResponse(error);
    // A soak cannot repeat a late recovery, so only a stall among prompt nodes is a finding.
    const isStall = ending.kind === 'unexpected' && ending.isStall;
    if (part === 'recovery' && isStall && requirement && this.judge.enforces(requirement))
      history.note({ requirement, consequence: 'stall', message });
    if (isAboutCluster && requirement) throw new Stalled(`the cluster did not recover: ${message}`);
    if (isAboutCluster || (part === 'situation' && !requirement)) throw error;
    if (requirement) this.workload!.violated.add(requirement);
    if (requirement && this.judge.enforces(requirement))
      history.note({ requirement, consequence: 'stall', message });
    else this.judge.noteGap('not-occurred', `${part}: ${message}`, []);
  }

  async close(): Promise<void> {
    await this.#brokers.close();
  }

  /** A situation leaves its broker as the leader of everything, so a drawn one first gets most partitions. */
  async #nextVictim(workload: Workload): Promise<number> {
    const { random, session } = this.#parts;
    const { id } = session.nodes[random(session.nodes.length)]!;
    if (this.#played > 0)
      await workload.attempt('moves', () =>
        moveLeaders(workload, (_candidates, _leader, log) =>
          workload.logs.indexOf(log) % 3 > 0 ? id : undefined,
        ),
      );
    return (await workload.logs[random(workload.logs.length)]!.partition.untilLed()).leader;
  }

  /** Where the user causes the faults, only durable topics promise anything. */
  #states(): readonly State[] {
    const { session, hasOnlyRecords } = this.#parts;
    const wanted = hasOnlyRecords ? [plainState] : states;
    if (!canFailOver(session)) return wanted.filter(isDurable).map((state) => onOneBroker(state));
    return session.subject.capabilities.has('crash') ? wanted : wanted.filter(isDurable);
  }

  #newJudge(): Judge {
    const { session, history, client, topic, claims, tell } = this.#parts;
    const enforces: Judge['enforces'] = (id) => isEnforced(requirements[id], claims);
    const check = comparing(
      ({ requirement, message: what, actual, expected, consequence, difference, meaning }) => {
        const message = `${what} is ${show(actual)}, expected ${show(expected)}`;
        const { after: exchanges = client.recentExchanges, partition } = meaning;
        if (enforces(requirement))
          history.note({ requirement, consequence, difference, message, exchanges, partition });
      },
    );
    const leftOut = new Set<string>();
    const tellOnce = (part: string): void => {
      if (!leftOut.has(part)) tell(`left out ${part}`);
      leftOut.add(part);
    };
    return {
      client: client.client,
      cluster: makeCluster({ ...session, addGap: ({ text }) => tellOnce(text) }, () => undefined),
      config: session.config ?? {},
      check,
      advise: check,
      enforces,
      offers: (capability) => session.subject.capabilities.has(capability),
      eventually: async (read, isDone) => await client.lastWithin(recoveryTimeoutMs / 4, read, isDone),
      topicName: (suffix = 'clients') => `${topic}-${this.#opened}-${suffix}`,
      recentExchanges: () => client.recentExchanges,
      noteGap: (_cause, part) => tellOnce(part),
    };
  }
}
