/**
 * The driver: makes a situation or a pair, and asks the questions before, during and after it.
 *
 * Shape   afterwards the questions go to the current leaders, and again with the disturbed broker as the
 *         leader.
 * Errors  a part that would end the case is noted in `workload.endings`; see `throwFirstEnding`.
 */

import { CaseEnded } from '../driver/endings.ts';
import { endAfterTimeout, preparation, promised } from '../driver/waits.ts';
import type { Question, Scene, Situation } from './scene.ts';
import { durableLogs, untilFailedOver } from './steps/failover.ts';
import { moveLeaders } from './steps/moves.ts';
import type { KnownLog } from './workload/known-log.ts';
import { endTransactions, openTransactions } from './workload/progress.ts';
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
export async function play(
  scene: Scene,
  questions: Questions,
  first: Situation,
  second?: Situation,
): Promise<void> {
  const { workload, brokers } = scene;
  const before = await describe(brokers, workload.intact);
  for (const log of workload.logs) log.wasAsked = false;
  scene.next = second;

  try {
    await workload.untilInSync();
    if (brokers.hasIncompleteIsr) doWithoutIsr(workload);
    await awaitStalled(workload);
    for (const [name, { open, checks, needsReplicas }] of Object.entries(questions))
      if (!needsReplicas || durableLogs(scene).length > 0)
        await workload.attempt(name, async () =>
          scene.questions.set(name, { ...(await open(scene)), checks }),
        );
    if (scene.options.asksBefore && workload.rules === undisturbed) await askBefore(scene);
    if (workload.hasLostRecords) return;

    await makeAndRecover(scene, first);
    if (scene.next && isHealthy(workload)) {
      scene.next = undefined;
      await awaitStalled(workload);
      await moveLeaders(workload, (_candidates, _leader, log) => before.get(log)?.leader);
      await makeAndRecover(scene, second!);
    }

    await scene.askSettled();
    if (isHealthy(workload) && !workload.hasLostRecords)
      await askVictimAsLeader(scene, first.needs.length > 0);
    // A replica that is known to stay away would only make the following waits time out.
    if (workload.hasLostRecords || workload.endings.get('recovery')?.ending.kind === 'stopped') return;

    await awaitStalled(workload);
    await endTransactions(workload, 'commit');
    if (isHealthy(workload)) await scene.ask('atEnd');
    await awaitStalled(workload);
    await scene.audit(workload.intact.filter((log) => needsLastAudit(scene, log)));
  } finally {
    // A failure stands even if a broker does not come back.
    await scene.repair().catch(() => undefined);
    for (const { close } of scene.questions.values()) await close?.().catch(() => undefined);
  }
}

/**
 * Whether a log is audited once more at the end. A later step leaves out those that the victim has served as
 * their leader, and that have only grown since. The runner reads their new records back.
 */
function needsLastAudit({ workload, options }: Scene, { state, wasAsked }: KnownLog): boolean {
  const hasOnlyGrown = state.cleanup === 'nothing' && state.producers !== 'transactional';
  return !(options.isLaterStep && workload.movesLeaders && wasAsked && hasOnlyGrown);
}

/** Retires the partitions that need a complete ISR, and reports that their checks are left out. */
function doWithoutIsr({ logs, judge }: Workload): void {
  for (const log of logs) log.isRetired ||= needsIsr(log.state);
  judge.noteGap(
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
async function askBefore(scene: Scene): Promise<void> {
  const { workload } = scene;
  const [simplest, ...others] = workload.intact;
  const transactional = others.filter(({ state }) => state.producers === 'transactional');
  const richest =
    transactional.find(({ startAtMost }) => startAtMost > 0n) ?? transactional[0] ?? others.at(-1);
  const logs = [simplest, richest].filter((log) => log !== undefined);
  await workload.attemptOrKeepPlain('before the fault', () => scene.askSettled(logs));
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
async function prepareForFailover(scene: Scene): Promise<void> {
  const { workload, brokers } = scene;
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
  scene.coordinatorsFailOver =
    brokers.replicatedTopics.size >= kinds && !['GUA-029', 'GUA-060'].some((id) => workload.violated.has(id));
}

/** Opens transactions, waits for replication, makes the situation, and lets the cluster recover. */
async function makeAndRecover(scene: Scene, { needs, make }: Situation): Promise<void> {
  const { workload } = scene;
  await openTransactions(workload, scene.options.open);
  await prepareForFailover(scene);
  await scene.ask('anyTime');
  scene.hasBegun = true;
  scene.formerlyLed = await ledBy(scene.brokers, workload.intact, scene.victim);
  if (needs.length > 0 && workload.logs[0]!.state.replicas > 1) workload.rules = afterLoss();
  await make(scene);
  await recover(scene);
}

/**
 * Brings all nodes back, waits until the replicas are in sync, and marks the partitions that accept no record
 * as stalled.
 */
async function recover(scene: Scene): Promise<void> {
  const { workload, brokers, killed } = scene;
  await scene.repair();
  await scene.ask('anyTime');
  await workload.attempt('recovery', async () => {
    const wasInSync = !brokers.hasIncompleteIsr;
    await workload.untilInSync();
    if (!wasInSync || !brokers.hasIncompleteIsr) return;
    // The wait has reported the replica that stays away, where a requirement applies.
    if (scene.judge.enforces('GUA-009')) throw new CaseEnded({ kind: 'stopped' });
    endAfterTimeout(preparation('all replicas in sync'), 'after the fault');
  });
  for (const log of workload.logs) log.divergesAt = undefined;
  if (isHealthy(workload)) await scene.askAroundFirstWrite(scene.formerlyLed);
  scene.formerlyLed = [];

  // A follower learns the log start offset from a response of its leader, which these records bring about.
  let stalled = workload.intact.filter(({ state }) => !state.isIdle);
  for (let count = 0; count < writeAttempts && stalled.length > 0; count++) {
    if (count > 0) await scene.judge.client.sleep(attemptMs);
    stalled = await workload.plain.tryWriteAll(stalled, attemptMs);
  }

  const views = await describe(brokers, workload.intact);
  for (const log of workload.intact) {
    log.isStalled = stalled.includes(log);
    // Where one process runs all brokers, the only replica may return on another one.
    const wasKilled =
      log.state.replicas === 1 ? killed.size > 0 : killed.has(views.get(log)?.leader ?? scene.victim);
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
async function askVictimAsLeader(scene: Scene, mayKill: boolean): Promise<void> {
  const { workload, brokers, victim } = scene;
  const moved = await moveLeaders(workload, () => victim);
  await scene.askAroundFirstWrite(moved);
  if (moved.length > 0) return await scene.askSettled(moved);

  const [first] = durableLogs(scene);
  const leader = (await first?.partition.untilLed())?.leader ?? victim;
  if (!mayKill || scene.options.keepsLeaders || leader === victim) return;

  const led = await ledBy(brokers, workload.intact, leader);
  await prepareForFailover(scene);
  await scene.lose('kill', leader);
  await workload.attempt('failover', async () => {
    const logs = workload.available.filter((log) => led.includes(log));
    await untilFailedOver(scene);
    await scene.audit(logs);
    if (!workload.hasLostRecords) await scene.askSettled(logs);
  });
  if (!workload.hasLostRecords) await recover(scene);
}
