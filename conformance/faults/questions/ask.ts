/**
 * Checks the brokers during a situation, which is the test of one fault. A question is a group of requests
 * with their checks (`question-table.ts`). It can act at three moments: `anyTime`, also during the fault;
 * `settled`, when the partitions have leaders; and `atEnd`, after the repair. An audit reads a partition (a
 * log) and checks its records. It also runs the derivations: lookups, such as the offset for a timestamp,
 * whose answers follow from those records.
 *
 * A question that ends with an error must not stop the others, so each runs as its own part of the work. A
 * question counts as answered only if it has compared a response since the fault began.
 */
import { isDeepStrictEqual } from 'node:util';
import { splitClause, type WithClause } from '../../../spec/requirements/clauses.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { PartitionView } from '../../testkit/cluster/durable-topics.ts';
import type { Situation } from '../situation.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { type ByLog, describe, type Logs, ledBy } from '../workload/requests.ts';
import { needsIsr } from '../workload/topics.ts';
import { isEmpty } from '../workload/workload.ts';
import { isUnanswered } from '../workload/writers.ts';
import { askLeader, auditLog } from './audit.ts';
import type { Derivation } from './derived-answers.ts';

/** The time in which a broker gets its next metadata, or the response to its next Fetch. */
const soonMs = 6_000;
const firstWriteMs = 2_000;

/** Asks each question that has something to do at this moment. */
export async function ask(situation: Situation, moment: 'anyTime' | 'atEnd'): Promise<void> {
  for (const [name, moments] of situation.questions) await askOne(situation, name, () => moments[moment]?.());
}

/**
 * Audits the logs, whichever questions are selected, and then asks the questions for `anyTime` and `settled`.
 */
export async function askSettled(
  situation: Situation,
  logs: Logs = situation.workload.available,
): Promise<void> {
  const { brokers, workload, options, victim } = situation;
  const derivations = derivationsOf(situation);
  // If an earlier fault on these topics has had all checks, only the lookups at the returned victim are
  // checked.
  if (!options.isLaterStep || !workload.movesLeaders) await auditLogs(situation, logs, derivations);
  else if (brokers.isWhole) await auditLogs(situation, await ledBy(brokers, logs, victim), derivations);
  else await auditLogs(situation, logs);

  await ask(situation, 'anyTime');
  const usable = (): Logs => logs.filter(({ isRetired, isStalled }) => !isRetired && !isStalled);
  for (const [name, { settled }] of situation.questions)
    await askOne(situation, name, () => settled?.(usable()));
}

/**
 * Checks the lookups of a new leader before its first write, and again after it. That write begins a leader
 * epoch in the log, which changes the answers. Each call takes another one of these logs.
 */
export async function askAroundFirstWrite(situation: Situation, logs: Logs): Promise<void> {
  const { workload } = situation;
  const derivations = derivationsOf(situation);
  const busy = logs.filter(({ state, isRetired, isStalled }) => !state.isIdle && !isRetired && !isStalled);
  const log = busy[workload.audits % busy.length];
  if (log === undefined || derivations.length === 0) return;

  await workload.attempt('first write', async () => {
    noteAnswered(situation, await askLeader(workload, log, derivations));
    if (!log.isRetired && isEmpty(await workload.plain.tryWriteAll([log], firstWriteMs)))
      noteAnswered(situation, await askLeader(workload, log, derivations));
  });
}

/** Reads each log that is not retired from its leader, and checks it. */
export async function auditLogs(
  situation: Situation,
  logs: Logs,
  derivations: readonly Derivation[] = [],
): Promise<void> {
  situation.workload.audits += 1;
  const views = await viewsOfLeaders(situation, logs);
  for (const log of logs) {
    if (log.isRetired) continue;
    const asked = hasTurn(situation, log) ? derivations : [];
    noteAnswered(situation, await auditLog(situation.workload, log, asked, views.get(log)));
  }
}

/**
 * Reads until each log in the result has the expected value, and reports the outcome under the requirement.
 * A missing answer may take as long as a failover. It does not even read if the requirement is not enforced
 * or already violated, and it reports only the first wrong log.
 */
export async function expectSoon(
  { workload: { violated }, context, brokers }: Situation,
  named: WithClause<RequirementId>,
  what: string,
  read: () => Promise<ByLog<unknown>>,
  expected: unknown,
  timeoutMs = soonMs,
): Promise<void> {
  const { requirement } = splitClause<RequirementId>(named);
  if (!context.enforces(requirement) || violated.has(requirement)) return;

  const wrongIn = (values: ByLog<unknown>) =>
    [...values].find(([log, value]) => !log.isRetired && !isDeepStrictEqual(value, expected));
  const isAnswered = (found: ByLog<unknown>): boolean => !isUnanswered(wrongIn(found)?.[1]);
  const soon = await brokers.lastWithin(timeoutMs, read, (found) => !wrongIn(found));
  const values = isAnswered(soon) ? soon : await brokers.lastWithin(brokers.failoverMs, read, isAnswered);

  if (wrongIn(values)) violated.add(requirement);
  const [log, value] = wrongIn(values) ?? [...values][0] ?? [];
  log?.advise(
    named,
    `${what} for ${log.name}`,
    value,
    expected,
    isAnswered(values) ? {} : { consequence: 'stall' },
  );
}

/** Returns the view of each log from the one running broker that names itself as its leader. */
async function viewsOfLeaders({ brokers }: Situation, logs: Logs): Promise<ByLog<PartitionView | undefined>> {
  const views = new Map<KnownLog, PartitionView | undefined>();
  for (const node of logs.length > brokers.running.length ? brokers.running : [])
    for (const [log, view] of await describe(brokers, logs, node))
      if (view.leader === node) views.set(log, views.has(log) ? undefined : view);
  return views;
}

/**
 * Whether this audit checks the lookups in this log. If an earlier fault on the same topics has had all
 * checks, the kinds of partitions that differ only in their replication take turns, because their leaders
 * store and search alike.
 */
function hasTurn({ options, workload }: Situation, { state }: KnownLog): boolean {
  if (!options.isLaterStep || !needsIsr(state)) return true;
  const alike = [...new Set(workload.logs.map((log) => log.state))].filter(needsIsr);
  return state === alike[workload.audits % alike.length];
}

const derivationsOf = ({ questions }: Situation): Derivation[] =>
  [...questions.values()].flatMap(({ atLeader = [] }) => atLeader);

/** Notes the questions to which these derivations belong as answered, once the situation has begun. */
function noteAnswered({ questions, hasBegun, answered }: Situation, compared: readonly Derivation[]): void {
  for (const [name, { atLeader }] of questions)
    if (hasBegun && atLeader?.some((each) => compared.includes(each))) answered.add(name);
}

/** Runs one question so that its ending stops no other, and notes whether it has compared a response. */
async function askOne(
  situation: Situation,
  name: string,
  work: () => Promise<void> | undefined,
): Promise<void> {
  const { compared } = situation.workload;
  const { checks } = situation.questions.get(name)!;
  compared.clear();
  await situation.workload.attempt(name, work);
  const hasCompared = checks.length > 0 ? checks.some((id) => compared.has(id)) : compared.size > 0;
  if (situation.hasBegun && hasCompared) situation.answered.add(name);
}
