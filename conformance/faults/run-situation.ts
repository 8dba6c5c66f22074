/**
 * The driver: makes a situation or a pair, and asks the questions before, during and after it.
 *
 * Shape   afterwards the questions go to the current leaders, and again with the disturbed broker as the
 *         leader.
 * Errors  a part that would end the case is noted in `workload.endings`; see `throwFirstEnding`.
 */

import { CaseEnded } from '../driver/endings.ts';
import { endAfterTimeout, preparation, promised } from '../driver/waits.ts';
import { durableLogs, untilFailedOver } from './injection/failover.ts';
import { moveLeaders } from './injection/moves.ts';
import type { Question, Situation, SituationDefinition } from './situation.ts';
import { endTransactions, openTransactions } from './workload/client-work.ts';
import type { KnownLog } from './workload/known-log.ts';
import { describe, ledBy } from './workload/requests.ts';
import { afterLoss, undisturbed } from './workload/rules.ts';
import { needsIsr } from './workload/topics.ts';
import type { Workload } from './workload/workload.ts';

const writeAttempts = 6;
const attemptMs = 500;

export type Questions = Readonly<Record<string, Question>>;

/**
 * Makes one situation or a pair, asks the questions before, during and after it, and audits the records. It
 * stops early after lost records, and always tries to bring the nodes back.
 */
export async function runSituation(
  situation: Situation,
  questions: Questions,
  first: SituationDefinition,
  second?: SituationDefinition,
): Promise<void> {
  const { workload, brokers } = situation;
  const before = await describe(brokers, workload.intact);
  for (const log of workload.logs) log.wasAsked = false;
  situation.next = second;

  try {
    await workload.untilInSync();
    if (brokers.hasIncompleteIsr) doWithoutIsr(workload);
    await awaitStalled(workload);
    for (const [name, { open, checks, needsReplicas }] of Object.entries(questions))
      if (!needsReplicas || durableLogs(situation).length > 0)
        await workload.attempt(name, async () =>
          situation.questions.set(name, { ...(await open(situation)), checks }),
        );
    if (situation.options.asksBefore && workload.rules === undisturbed) await askBefore(situation);
    if (workload.hasLostRecords) return;

    await injectAndRecover(situation, first);
    if (situation.next && isHealthy(workload)) {
      situation.next = undefined;
      await awaitStalled(workload);
      await moveLeaders(workload, (_candidates, _leader, log) => before.get(log)?.leader);
      await injectAndRecover(situation, second!);
    }

    await situation.askSettled();
    if (isHealthy(workload) && !workload.hasLostRecords)
      await askVictimAsLeader(situation, first.needs.length > 0);
    // A replica that is known to stay away would only make the following waits time out.
    if (workload.hasLostRecords || workload.endings.get('recovery')?.ending.kind === 'stopped') return;

    await awaitStalled(workload);
    await endTransactions(workload, 'commit');
    if (isHealthy(workload)) await situation.ask('atEnd');
    await awaitStalled(workload);
    await situation.audit(workload.intact.filter((log) => needsLastAudit(situation, log)));
  } finally {
    // A failure stands even if a broker does not come back.
    await situation.repair().catch(() => undefined);
    for (const { close } of situation.questions.values()) await close?.().catch(() => undefined);
  }
}

/**
 * Whether a log is audited once more at the end. A later step leaves out those that the victim has served as
 * their leader, and that have only grown since. The runner reads their new records back.
 */
function needsLastAudit({ workload, options }: Situation, { state, wasAsked }: KnownLog): boolean {
  const hasOnlyGrown = state.cleanup === 'nothing' && state.producers !== 'transactional';
  return !(options.isLaterStep && workload.movesLeaders && wasAsked && hasOnlyGrown);
}

/** Retires the partitions that need a complete ISR, and reports that their checks are left out. */
function doWithoutIsr({ logs, context }: Workload): void {
  for (const log of logs) log.isRetired ||= needsIsr(log.state);
  context.noteGap(
    'not-offered',
    'the checks of failovers and followers, because Metadata does not show all replicas in sync',
    ['GUA-009', 'GUA-064', 'ISR-004'],
  );
}

/**
 * Asks the questions before the fault, so that their failures are not blamed on it. It asks about the
 * simplest partition and about the one with the most features. After an ending only the first state is kept.
 * It clears `hasLostRecords` of all logs but the first, so that the fault still happens.
 */
async function askBefore(situation: Situation): Promise<void> {
  const { workload } = situation;
  const [simplest, ...others] = workload.intact;
  const transactional = others.filter(({ state }) => state.producers === 'transactional');
  const richest =
    transactional.find(({ startAtMost }) => startAtMost > 0n) ?? transactional[0] ?? others.at(-1);
  const logs = [simplest, richest].filter((log) => log !== undefined);
  await workload.attemptOrKeepPlain('before the fault', () => situation.askSettled(logs));
  for (const log of logs) log.wasAsked = false;
  // Such a loss says nothing about plain records.
  for (const log of others) log.hasLostRecords = false;
}

/** Whether the cluster has recovered. The guarantees cover one fault at a time. */
export const isHealthy = ({ endings, intact }: Workload): boolean =>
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

/**
 * Waits until the partitions and the coordinators are replicated, so that a failover may be expected. It
 * first repeats unacknowledged batches, and at the end sets `scene.coordinatorsFailOver`.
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

  const kinds = Number(workload.group !== undefined) + Number(workload.transactional.length > 0);
  situation.coordinatorsFailOver =
    brokers.replicatedTopics.size >= kinds && !['GUA-029', 'GUA-060'].some((id) => workload.violated.has(id));
}

/** Opens transactions, waits for replication, makes the situation, and lets the cluster recover. */
async function injectAndRecover(situation: Situation, { needs, inject }: SituationDefinition): Promise<void> {
  const { workload } = situation;
  await openTransactions(workload, situation.options.open);
  await prepareForFailover(situation);
  await situation.ask('anyTime');
  situation.hasBegun = true;
  situation.formerlyLed = await ledBy(situation.brokers, workload.intact, situation.victim);
  if (needs.length > 0 && workload.logs[0]!.state.replicas > 1) workload.rules = afterLoss();
  await inject(situation);
  await recover(situation);
}

/**
 * Brings all nodes back, waits until the replicas are in sync, and marks the partitions that accept no record
 * as stalled.
 */
async function recover(situation: Situation): Promise<void> {
  const { workload, brokers, killed } = situation;
  await situation.repair();
  await situation.ask('anyTime');
  await workload.attempt('recovery', async () => {
    const wasInSync = !brokers.hasIncompleteIsr;
    await workload.untilInSync();
    if (!wasInSync || !brokers.hasIncompleteIsr) return;
    // The wait has reported the replica that stays away, where a requirement applies.
    if (situation.context.enforces('GUA-009')) throw new CaseEnded({ kind: 'stopped' });
    endAfterTimeout(preparation('all replicas in sync'), 'after the fault');
  });
  for (const log of workload.logs) log.divergesAt = undefined;
  if (isHealthy(workload)) await situation.askAroundFirstWrite(situation.formerlyLed);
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
 * its partition. The full wait comes after it has been read.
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

/**
 * Makes the disturbed broker the leader, and asks the questions again. Where no request moves a leader, it
 * may kill the current one, so that the broker can take over.
 */
async function askVictimAsLeader(situation: Situation, mayKill: boolean): Promise<void> {
  const { workload, brokers, victim } = situation;
  const moved = await moveLeaders(workload, () => victim);
  await situation.askAroundFirstWrite(moved);
  if (moved.length > 0) return await situation.askSettled(moved);

  const [first] = durableLogs(situation);
  const leader = (await first?.partition.untilLed())?.leader ?? victim;
  if (!mayKill || situation.options.keepsLeaders || leader === victim) return;

  const led = await ledBy(brokers, workload.intact, leader);
  await prepareForFailover(situation);
  await situation.lose('kill', leader);
  await workload.attempt('failover', async () => {
    const logs = workload.available.filter((log) => led.includes(log));
    await untilFailedOver(situation);
    await situation.audit(logs);
    if (!workload.hasLostRecords) await situation.askSettled(logs);
  });
  if (!workload.hasLostRecords) await recover(situation);
}
