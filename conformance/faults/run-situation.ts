/**
 * A situation: one fault that is injected into a cluster and examined thoroughly. `rounds/rounds.ts` injects
 * many faults in quick succession instead, which finds other bugs.
 *
 * Most bugs of a cluster need three things together: a partition in a certain state, a certain fault, and the
 * right request afterwards. For example, a follower of a compacted partition truncates its log, later
 * becomes the leader, and only then returns a wrong offset for a timestamp. So there are three tables:
 *
 *     state-table.ts       the partitions: compacted, transactional, with one replica, …
 *     situation-table.ts   the faults: a kill, a pause, a wiped disk, a cut link, …
 *     question-table.ts    the requests with their checks: lookups, retries, fetch sessions, …
 *
 * A row knows nothing of the other two tables, so a new row combines with all their rows. One fault hits the
 * partitions of all states at once. It aims at one broker, the *victim*, which leads one partition of each
 * state and follows another.
 *
 *                    1 prepare   2 inject   3 hold      4 recover   5 lead again   6 audit
 *     victim         leads       ✗          is away     catches up  leads          leads
 *     other brokers  follow      follow     lead        lead        follow         follow
 *     clients        write, ask             write, ask  write, ask  write, ask     read everything
 *
 * The invariant is: in every phase, each response agrees with what the clients have sent and were told
 * (`workload/known-log.ts`). Progress is required only while one broker at most is away, and only if all
 * replicas were in sync before.
 *
 * A timeout or an unexpected response ends only one part of the work, such as one question. It is kept in
 * `workload.endings` until `throwFirstEnding`, so that a group that stalls does not hide a lost record.
 *
 * `situation-cases.ts` turns the tables into cases, and `step-table.ts` has their order in a run. The mixed
 * models and the rounds run situations too.
 */
import { CaseEnded } from '../driver/endings.ts';
import { endAfterTimeout, preparation, promised } from '../driver/waits.ts';
import { durableLogs, mayHold, untilFailedOver } from './injection/failover.ts';
import { moveLeaders } from './injection/moves.ts';
import { ask, askAroundFirstWrite, askSettled, auditLogs } from './questions/ask.ts';
import type { Question, Situation, SituationDefinition } from './situation.ts';
import {
  advance,
  causeCleanings,
  endTransactions,
  openTransactions,
  writeLargeBatches,
} from './workload/client-work.ts';
import type { KnownLog } from './workload/known-log.ts';
import { describe, ledBy } from './workload/requests.ts';
import { afterLoss, undisturbed } from './workload/rules.ts';
import { needsIsr } from './workload/topics.ts';
import type { Workload } from './workload/workload.ts';

const writeAttempts = 6;
const attemptMs = 500;

export type Questions = Readonly<Record<string, Question>>;

/** Injects one fault or a pair, and asks the questions before, during and after it. */
export async function runSituation(
  situation: Situation,
  questions: Questions,
  first: SituationDefinition,
  second?: SituationDefinition,
): Promise<void> {
  const { workload, brokers } = situation;
  const before = await describe(brokers, workload.intact);
  situation.next = second;

  try {
    // 1. Ask without a fault, so that an ordinary bug is not blamed on the fault.
    await prepare(situation, questions);
    if (workload.hasLostRecords) return;

    // 2, 3. Inject the fault. Most faults are then held, while the clients go on with the new leaders.
    await inject(situation, first);

    // 4. Bring all nodes back, and wait until their replicas are in sync.
    await recover(situation);

    // The second fault of a pair meets the original leaders, unless it has come while the first was held.
    if (situation.next && isHealthy(workload)) {
      situation.next = undefined;
      await awaitStalled(workload);
      await moveLeaders(workload, (_candidates, _leader, log) => before.get(log)?.leader);
      await inject(situation, second!);
      await recover(situation);
    }

    // 5. Ask the current leaders, and then the victim: a replica shows its wrong state only when it leads.
    await askSettled(situation);
    if (isHealthy(workload) && !workload.hasLostRecords)
      await askVictimAsLeader(situation, first.needs.length > 0);

    // 6. End the transactions, and read all partitions once more. After lost records nothing worse can show,
    // and a replica that is known to stay away would only make the waits time out.
    if (!workload.hasLostRecords && workload.endings.get('recovery')?.ending.kind !== 'stopped')
      await auditAtEnd(situation);
  } finally {
    // A failure stands even if a broker does not come back.
    await situation.repair().catch(() => undefined);
    for (const { close } of situation.questions.values()) await close?.().catch(() => undefined);
  }
}

/** Whether the cluster has recovered. The guarantees cover one fault at a time. */
const isHealthy = ({ endings, intact }: Workload): boolean =>
  !endings.has('failover') && !endings.has('recovery') && intact.length > 0;

/**
 * Throws the most important of the collected endings, if there is one. A cluster that does not recover comes
 * first, and a preparation that did not succeed last.
 */
export function throwFirstEnding({ endings }: Workload): void {
  const all = [endings.get('failover') ?? [], endings.get('recovery') ?? [], ...endings.values()].flat();
  const first = all.find(({ ending }) => ending.kind === 'unexpected') ?? all[0];
  if (first) throw first;
}

// ── 1. Prepare ──

/** Waits for a healthy cluster, lets each question set up its state, and asks them before the first fault. */
async function prepare(situation: Situation, questions: Questions): Promise<void> {
  const { workload, brokers } = situation;
  for (const log of workload.logs) log.wasAsked = false;
  await workload.untilInSync();
  if (brokers.hasIncompleteIsr) doWithoutIsr(workload);
  await awaitStalled(workload);

  for (const [name, { open, checks, needsReplicas }] of Object.entries(questions))
    if (!needsReplicas || durableLogs(situation).length > 0)
      await workload.attempt(name, async () =>
        situation.questions.set(name, { ...(await open(situation)), checks }),
      );
  if (situation.options.asksBefore && workload.rules === undisturbed) await askBefore(situation);
}

/**
 * Stops using the partitions whose availability only the ISR tells, and reports that their checks are left
 * out.
 */
function doWithoutIsr({ logs, context }: Workload): void {
  for (const log of logs) log.isRetired ||= needsIsr(log.state);
  context.noteGap(
    'not-offered',
    'the checks of failovers and followers, because Metadata does not show all replicas in sync',
    ['GUA-009', 'GUA-064', 'ISR-004'],
  );
}

/**
 * Asks the questions about the simplest partition, and about the one with the most features. If that ends
 * with an error, only the first state is kept.
 */
async function askBefore(situation: Situation): Promise<void> {
  const { workload } = situation;
  const [simplest, ...others] = workload.intact;
  const transactional = others.filter(({ state }) => state.producers === 'transactional');
  const richest =
    transactional.find(({ startAtMost }) => startAtMost > 0n) ?? transactional[0] ?? others.at(-1);
  const logs = [simplest, richest].filter((log) => log !== undefined);
  await workload.attemptOrKeepPlain('before the fault', () => askSettled(situation, logs));
  for (const log of logs) log.wasAsked = false;
  // A loss in another state says nothing about plain records, so the fault is still injected.
  for (const log of others) log.hasLostRecords = false;
}

// ── 2. Inject the fault ──

/** Opens transactions, waits until everything is replicated, and injects the fault. */
async function inject(situation: Situation, definition: SituationDefinition): Promise<void> {
  const { workload } = situation;
  await openTransactions(workload, situation.options.open);
  await prepareForFailover(situation);
  await ask(situation, 'anyTime');

  situation.hasBegun = true;
  situation.formerlyLed = await ledBy(situation.brokers, workload.intact, situation.victim);
  // From now on a wrong answer violates a requirement about the loss of a broker.
  if (definition.needs.length > 0 && workload.logs[0]!.state.replicas > 1) workload.rules = afterLoss();
  await definition.inject(situation);
}

/**
 * Waits until the partitions and the coordinators are replicated, so that a failover may be expected. It
 * first repeats unacknowledged batches, and at the end sets `situation.coordinatorsFailOver`.
 */
async function prepareForFailover(situation: Situation): Promise<void> {
  const { workload, brokers } = situation;
  for (const log of workload.intact) for (const writer of workload.idempotent) await writer.settle(log);
  await workload.untilInSync();
  // A new partition may get its followers after its leader.
  for (const [log, { replicas }] of await describe(brokers, workload.intact))
    if (replicas.length > log.replicas.length && !log.wasReassigned) log.replicas = replicas;

  await workload.attempt('coordinators', async () => {
    for (const coordinator of workload.coordinators) {
      await coordinator.node();
      await coordinator.untilReplicated();
      await coordinator.node();
    }
  });

  // The group needs a replicated __consumer_offsets, and the transactions a replicated __transaction_state.
  const internalTopics = Number(workload.group !== undefined) + Number(workload.transactional.length > 0);
  situation.coordinatorsFailOver =
    brokers.replicatedTopics.size >= internalTopics &&
    !['GUA-029', 'GUA-060'].some((id) => workload.violated.has(id));
}

// ── 3. Hold the fault ──

/**
 * Waits for the failover, lets the clients go on, and asks the questions. A row of `situation-table.ts` calls
 * it while its fault lasts. A cluster that stalls meanwhile is still asked afterwards. The second fault of a
 * pair is not held within the first.
 */
export async function holdFault(situation: Situation): Promise<void> {
  const { workload, options } = situation;
  if (situation.isOverlapping) return;
  await workload.attempt('failover', async () => {
    await untilFailedOver(situation);
    if ((await situation.overlap()) && !(await mayHold(situation))) return;

    const { available } = workload;
    await askAroundFirstWrite(
      situation,
      available.filter((log) => situation.formerlyLed.includes(log)),
    );
    situation.formerlyLed = [];

    // The broker that is away misses records, markers, deletions and cleanings, and must catch up with all.
    const busy = available.filter(({ state }) => !state.isIdle);
    await workload.fill(busy, 1);
    if (options.isShort) return;
    await advance(workload, busy, situation.hasCoordinators);
    await writeLargeBatches(workload, busy);
    await causeCleanings(workload, busy);
    if (situation.hasCoordinators) await openTransactions(workload);
    await askSettled(situation);
  });
}

// ── 4. Recover ──

/**
 * Brings all nodes back, waits until the replicas are in sync, and marks the partitions that accept no record
 * as stalled.
 */
async function recover(situation: Situation): Promise<void> {
  const { workload, brokers, killed } = situation;
  await situation.repair();
  await ask(situation, 'anyTime');
  await workload.attempt('recovery', async () => {
    const wasInSync = !brokers.hasIncompleteIsr;
    await workload.untilInSync();
    if (!wasInSync || !brokers.hasIncompleteIsr) return;
    // The wait has reported the replica that stays away, where a requirement applies.
    if (situation.context.enforces('GUA-009')) throw new CaseEnded({ kind: 'stopped' });
    endAfterTimeout(preparation('all replicas in sync'), 'after the fault');
  });
  for (const log of workload.logs) log.divergesAt = undefined;
  if (isHealthy(workload)) await askAroundFirstWrite(situation, situation.formerlyLed);
  situation.formerlyLed = [];

  // A follower learns the log start offset from a response of its leader, which these records bring about.
  let stalled = workload.intact.filter(({ state }) => !state.isIdle);
  for (let count = 0; count < writeAttempts && stalled.length > 0; count++) {
    if (count > 0) await situation.context.client.sleep(attemptMs);
    stalled = await workload.plain.tryWriteAll(stalled, attemptMs);
  }

  const views = await describe(brokers, workload.intact);
  for (const log of workload.intact) {
    log.isStalled = stalled.includes(log);
    // Where one process runs all brokers, the only replica may return on another one.
    const wasKilled =
      log.state.replicas === 1 ? killed.size > 0 : killed.has(views.get(log)?.leader ?? situation.victim);
    if (log.isStalled || wasKilled) log.startAtLeast = 0n;
  }
}

/**
 * Waits until each stalled partition accepts a record again. A replica that has the wrong records may stall
 * its partition. So the full wait comes only after an audit has had the chance to report those records.
 */
export async function awaitStalled(workload: Workload): Promise<void> {
  let stalled = workload.intact.filter(({ isStalled }) => isStalled);
  await workload.untilNone(
    promised('GUA-003', 'leaders that accept records after all brokers have returned'),
    async () => {
      stalled = await workload.plain.tryWriteAll(stalled, attemptMs);
      return stalled.map(({ name }) => name);
    },
  );
  for (const log of workload.logs) log.isStalled = false;
}

// ── 5. The victim leads again ──

/**
 * Makes the victim the leader, and asks the questions again. Where no request moves a leader, it
 * may kill the current one, so that the victim can take over.
 */
async function askVictimAsLeader(situation: Situation, mayKill: boolean): Promise<void> {
  const { workload, brokers, victim } = situation;
  const moved = await moveLeaders(workload, () => victim);
  await askAroundFirstWrite(situation, moved);
  if (moved.length > 0) return await askSettled(situation, moved);

  const [first] = durableLogs(situation);
  const leader = (await first?.partition.untilLed())?.leader ?? victim;
  if (!mayKill || leader === victim) return;

  const led = await ledBy(brokers, workload.intact, leader);
  await prepareForFailover(situation);
  await situation.lose('kill', leader);
  await workload.attempt('failover', async () => {
    const logs = workload.available.filter((log) => led.includes(log));
    await untilFailedOver(situation);
    await auditLogs(situation, logs);
    if (!workload.hasLostRecords) await askSettled(situation, logs);
  });
  if (!workload.hasLostRecords) await recover(situation);
}

// ── 6. The last audit ──

/** Commits the open transactions, asks the questions for `atEnd`, and reads the partitions once more. */
async function auditAtEnd(situation: Situation): Promise<void> {
  const { workload } = situation;
  await awaitStalled(workload);
  await endTransactions(workload, 'commit');
  if (isHealthy(workload)) await ask(situation, 'atEnd');

  await awaitStalled(workload);
  await auditLogs(
    situation,
    workload.intact.filter((log) => needsLastAudit(situation, log)),
  );
}

/**
 * Whether a partition is read and checked once more at the end. A test that has taken over its topics from an
 * earlier one skips those that the victim has served as their leader, and that have only grown since. The
 * runner reads their new records back.
 */
function needsLastAudit({ workload, options }: Situation, { state, wasAsked }: KnownLog): boolean {
  const hasOnlyGrown = state.cleanup === 'nothing' && state.producers !== 'transactional';
  return !(options.isLaterStep && workload.movesLeaders && wasAsked && hasOnlyGrown);
}
