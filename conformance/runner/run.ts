/**
 * Runs the selected cases: each group on its own cluster, several clusters at a time if the subject supports it.
 *
 * Shape   `new Run(options).go()`; `listener` receives every event, so that reports are written during the run.
 * Errors  `SubjectUnavailable` if the first cluster cannot be opened; later failures become verdicts.
 */
import type { CaseDefinition } from '../case.ts';
import { digest } from '../driver/chance.ts';
import { prefixOf, type Subject } from '../driver/operations.ts';
import { Permits } from '../driver/permits.ts';
import { ClusterHost } from './cluster-host.ts';
import {
  expandAxes,
  type Group,
  groupCases,
  parsePattern,
  type Refusal,
  refusalOf,
  sizeOf,
  wantsAxis,
} from './plan.ts';
import type { CaseResult, ClientCell, LeftOut, NotRun } from './result.ts';
import { CaseRunner, type Planned } from './run-cases.ts';
import type { RunOptions } from './run-options.ts';
import { RunRecord } from './run-record.ts';

/** The outcome of a run, from which the reports are made. */
export interface RunOutcome {
  readonly results: readonly CaseResult[];
  readonly leftovers: readonly string[];
  readonly stoppedEarly?: string;
  readonly notRun?: NotRun;
  /** Cases that ran with the first value of each axis only, because the run was stopped. */
  readonly partly?: readonly string[];
  readonly leftOut?: LeftOut;
  readonly clients?: readonly ClientCell[] | undefined;
}

/** A group of a round. */
interface PlannedGroup extends Group {
  readonly isBrief: boolean;
}

export class Run {
  readonly #options: RunOptions;
  readonly #record: RunRecord;
  readonly #permits: Permits;
  readonly #cases: CaseRunner;
  readonly #jobs: number;
  readonly #hosts: ClusterHost[] = [];
  /** One cluster of several brokers at a time: it has as many processes as all other clusters of the run. */
  readonly #severalBrokers = new Permits(1);
  #withSeveralBrokers = 0;
  /** Cases of which a later round runs the other axis values. */
  readonly #partly = new Set<string>();

  constructor(options: RunOptions) {
    const { subject, seed } = options;
    this.#options = options;
    this.#jobs = subject.clock === 'virtual' ? 1 : Math.max(1, options.jobs);
    this.#record = new RunRecord(options);
    this.#permits = new Permits(this.#jobs);
    // A running broker may have topics of an earlier run, so names contain time and process id. On a simulated one only the seed counts.
    const salt = subject.clock === 'real' ? `${Date.now()}-${process.pid}` : '';
    const prefix = `${prefixOf(subject.limits)}${digest(`${seed}${salt}`).slice(0, 8)}-`;
    this.#cases = new CaseRunner({ options, record: this.#record, permits: this.#permits, prefix });
  }

  async go(): Promise<RunOutcome> {
    const { subject, claims, allowCrash, cases } = this.#options;
    const refused: [CaseDefinition, Refusal][] = [];
    const admitted = cases.filter((definition) => {
      const refusal = refusalOf(definition, subject, { ...claims, allowCrash });
      if (refusal) refused.push([definition, refusal]);
      return refusal === undefined;
    });
    try {
      const rounds = this.#options.plan?.(admitted) ?? [{ cases: admitted, isBrief: false }];
      await this.#runGroups(
        rounds.map(({ cases: some, isBrief }) =>
          groupCases(some, subject).map((group) => ({ ...group, isBrief })),
        ),
      );
      for (const [definition, refusal] of refused) this.#record.refuse(definition, {}, refusal);
      const { results, leftovers, stoppedEarly } = this.#record;
      const notRun = this.#record.close();
      return {
        results,
        leftovers: [...leftovers].sort(),
        ...(stoppedEarly === undefined ? {} : { stoppedEarly }),
        ...(notRun === undefined ? {} : { notRun }),
        ...(this.#partly.size === 0 ? {} : { partly: [...this.#partly].sort() }),
      };
    } finally {
      await this.#closeHosts();
    }
  }

  async #runGroups(queue: PlannedGroup[][]): Promise<void> {
    const first = this.#addHost(this.#options.subject);
    const begin = queue[0]?.shift();
    const groups = queue.flat().length + 1;
    // The subject is opened even if no case can run, because the report's header describes it.
    const roundTripMs = await first.start(
      begin?.config ?? {},
      begin?.nodes,
      begin?.controllers,
      begin?.secured,
    );
    this.#options.listener.opened(first.session, roundTripMs);
    const worker = async (host: ClusterHost, next = this.#takeFrom(queue)): Promise<void> => {
      for (let group = next; group && this.#record.mayGoOn(); group = this.#takeFrom(queue)) {
        if (sizeOf(group) === 1) await this.#runGroup(host, group);
        else await this.#runWithSeveral(host, group);
      }
      await host.stop();
    };
    const { openAnother } = this.#options.subject;
    const others = openAnother ? Math.min(this.#jobs, groups) - 1 : 0;
    const another = async (): Promise<void> => await worker(this.#addHost(await openAnother!()));
    const working = Promise.all([
      worker(first, begin),
      ...Array.from({ length: Math.max(0, others) }, another),
    ]);
    await this.#orInterrupted(working);
  }

  /** The next group of the first round that has one. Groups with several brokers take longest, so that one of them is always running, beside the others. */
  #takeFrom(queue: readonly PlannedGroup[][]): PlannedGroup | undefined {
    const round = queue.find((groups) => groups.length > 0) ?? [];
    const at = round.findIndex((group) => sizeOf(group) > 1 === (this.#withSeveralBrokers === 0));
    return round.splice(Math.max(0, at), 1)[0];
  }

  #addHost(subject: Subject): ClusterHost {
    const host = new ClusterHost(subject, this.#options);
    this.#hosts.push(host);
    return host;
  }

  /** Stops the cluster of the first subject, which the caller opened, and all other subjects. */
  async #closeHosts(): Promise<void> {
    for (const host of this.#hosts) host.close();
    const [first, ...others] = this.#hosts;
    await Promise.all([first?.stop(), ...others.map(async ({ subject }) => await subject.stop())]);
  }

  async #runWithSeveral(host: ClusterHost, group: PlannedGroup): Promise<void> {
    this.#withSeveralBrokers += 1;
    if (!host.isUnused) await host.stop();
    await this.#severalBrokers.use(async () => {
      if (!this.#record.mayGoOn()) return;
      await this.#runGroup(host, group);
      await host.stop();
    });
    this.#withSeveralBrokers -= 1;
  }

  async #runGroup(host: ClusterHost, { cases, isBrief, ...group }: PlannedGroup): Promise<void> {
    const open = cases.filter(({ id }) => isBrief || !this.#isWhole(id));
    if (open.length === 0) return;
    const gone = this.#record.goneReason;
    if (gone !== undefined) {
      for (const definition of open) this.#record.refuseAsGone(definition, {}, gone);
      return;
    }
    const { config, nodes, controllers, secured } = group;
    const why = await this.#permits.use(async () => await host.prepare(config, nodes, controllers, secured));
    if (why !== undefined) {
      for (const definition of open) this.#record.notStarted(definition, why);
      return;
    }
    const planned = open.flatMap((definition) => this.#expand(host, definition, isBrief));
    await this.#cases.runAll(host, planned, group.shared && !secured ? this.#jobs : 1);
    if (isBrief || !this.#record.mayGoOn()) return;
    for (const { id } of open) this.#partly.delete(id);
  }

  /** Whether an earlier round ran the case with all its values. */
  #isWhole(id: string): boolean {
    return !this.#partly.has(id) && this.#record.results.some(({ caseId }) => caseId === id);
  }

  /** The values that are still to run; in a brief round only the first. */
  #expand(host: ClusterHost, definition: CaseDefinition, isBrief: boolean): Planned[] {
    const values = expandAxes(definition, host.session);
    if (!Array.isArray(values)) {
      this.#record.refuse(definition, {}, values as Refusal);
      return [];
    }
    const patterns = this.#options.select.map(parsePattern);
    const wanted =
      patterns.length === 0 ? values : values.filter((axis) => wantsAxis(patterns, definition.id, axis));
    if (isBrief && wanted.length > 1) this.#partly.add(definition.id);
    const open = isBrief ? wanted.slice(0, 1) : wanted;
    return open
      .filter((axis) => !this.#record.has(definition.id, axis))
      .map((axis) => ({ definition, axis }));
  }

  /** Waits for the work or for an interruption, after which the report is written at once. */
  async #orInterrupted(working: Promise<unknown>): Promise<void> {
    const { signal } = this.#options;
    if (!signal) return void (await working);
    let interrupted = (): void => undefined;
    await new Promise<void>((resolve, reject) => {
      interrupted = resolve;
      signal.addEventListener('abort', interrupted, { once: true });
      if (signal.aborted) resolve();
      working.then(() => resolve(), reject);
    }).finally(() => signal.removeEventListener('abort', interrupted));
    this.#record.mayGoOn();
  }
}
