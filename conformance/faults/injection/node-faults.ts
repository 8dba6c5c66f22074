/**
 * Injects faults into the nodes of a cluster, each for a `Situation`: the running test of one fault
 * (`situation-table.ts`). The victim is the broker that gets the fault, and `other` a second one. Most faults
 * use only a kill, a pause or a wipe, and assume no separate controller, so that they work on any design of a
 * cluster. `holdFault` waits for the failover, and lets the clients work while the fault lasts. `ask` sends
 * the requests that check the brokers. `situation.miss` notes that the fault could not be caused.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { untestable } from '../../driver/endings.ts';
import { ask } from '../questions/ask.ts';
import { holdFault } from '../run-situation.ts';
import type { Situation } from '../situation.ts';
import { addBurstLog, noteMissedCatchUp, writeBurst } from '../workload/burst.ts';
import { describe, type Logs, ledBy } from '../workload/requests.ts';
import { afterLoss, afterRestart } from '../workload/rules.ts';
import { awayMs, changeController, controllerAmong } from './controllers.ts';
import { areLedSoon, durableLogs, expectHandOver, mayHold } from './failover.ts';
import { changeReplicas, electWhereLeaderless, moveLeaders, toNext } from './moves.ts';
import { loseWithRequests, noteDivergence, pauseFollowersAndWrite, writeOnce } from './unreplicated.ts';

const lateMs = 700;
/**
 * How long the victim stays paused, so that the transfer of a snapshot to it times out if that timeout is
 * short.
 */
const transferMs = 6_000;
/** The time in which a broker begins to catch up, but cannot finish. */
const catchUpMs = 10;
/**
 * How long a starting node may stay silent before the test goes on. It is less than the timeout of the start.
 */
const silentStartMs = 20_000;
export const effectiveCut =
  'a cut with an effect: the isolated leader still acknowledges records. Brokers must reach each other only ' +
  'at the ports in KTCK_NODES_… or KTCK_ADVERTISED_PORT_…';

/** Moves each leader to the next replica in the ISR, and lets the clients work there. */
export async function moveAllLeaders(situation: Situation): Promise<void> {
  const moved = await moveLeaders(situation.workload, toNext);
  if (moved.length === 0) situation.miss('the move of leaders, which the cluster did not make');
  await ask(situation, 'anyTime');
  await holdFault(situation);
}

/** Reassigns the victim's replicas away and, after further records and cleanings, back to it. */
export async function replaceReplicas(situation: Situation): Promise<void> {
  const { workload, victim } = situation;
  const logs = durableLogs(situation).filter(
    ({ replicas }) => replicas.length === 3 && replicas.includes(victim),
  );
  const before = new Map(logs.map((log) => [log, log.replicas]));
  const without = new Map(logs.map((log) => [log, log.replicas.filter((id) => id !== victim)]));
  if (!(await changeReplicas(workload, without)))
    return situation.miss('the reassignment, which the cluster did not accept');
  await holdFault(situation);
  const kept = new Map([...before].filter(([log]) => !log.isRetired));
  if (!(await changeReplicas(workload, kept)))
    untestable('declined', 'the cluster does not add a replica on request');
}

/**
 * Kills or stops the victim without holding the fault. So `runSituation` starts it again at once, perhaps
 * before the cluster has noticed its loss.
 */
export async function restart(situation: Situation, how: 'kill' | 'stop'): Promise<void> {
  if (durableLogs(situation).length === 0)
    situation.workload.rules = afterRestart(how === 'kill' ? 'RCV-001' : 'LOG-012');
  await loseWithRequests(situation, how, situation.victim);
}

/** Kills, stops or pauses the victim, and keeps it away through the failover. */
export async function keepAway(situation: Situation, how: 'kill' | 'stop' | 'pause'): Promise<void> {
  await loseWithRequests(situation, how, situation.victim);
  if (how === 'stop') await expectHandOver(situation);
  await holdFault(situation);
}

/**
 * Pauses the victim until the others have taken a snapshot and its transfer has timed out, and pauses it
 * again while it catches up. It is not restarted, which would heal what it has got wrong.
 */
export async function interruptCatchUp(situation: Situation): Promise<void> {
  const { workload, context, victim } = situation;
  const log = await addBurstLog(workload);
  await keepAway(situation, 'pause');
  if (workload.endings.has('failover')) return;

  if (!(await writeBurst(workload, log))) noteMissedCatchUp(context);
  await context.client.sleep(transferMs);

  await situation.brokers.bringBack([victim]);
  await context.client.sleep(catchUpMs);
  await situation.lose('pause', victim);
  await writeOnce(situation);
  await context.client.sleep(lateMs);
}

/**
 * Takes the victim away, and empties its disk. The disk is emptied only after the failover: in ZooKeeper mode
 * a broker that returns before it has left the ISR counts as in sync. It gives up the unreplicated partitions
 * and coordinators, and wipes nothing after a failed failover.
 */
export async function wipe(situation: Situation, how: 'kill' | 'stop'): Promise<void> {
  const { workload, victim } = situation;
  await keepAway(situation, how);
  if (workload.endings.has('failover')) return;
  giveUpUnreplicated(situation);
  workload.rules = afterLoss('GUA-012');
  const { noEffect } = await situation.context.cluster.wipe(victim);
  if (noEffect !== undefined) situation.miss(`a wipe that removes data: ${noEffect}`);
}

/**
 * Cuts the victim's power, and lets it return at once or after the failover. In ZooKeeper mode it never
 * returns at once, for the same reason as after a wipe. A return after the failover uses
 * `returnAsLastReplica` if the subject can pause nodes; otherwise the caller brings the victim back.
 */
export async function losePower(
  situation: Situation,
  returns: 'at once' | 'after the failover',
): Promise<void> {
  const isBrief = returns === 'at once' && situation.context.cluster.zookeeper === undefined;
  const led = await ledBy(situation.brokers, durableLogs(situation), situation.victim);
  situation.workload.rules = afterLoss('GUA-085');
  const takeAway = async (): Promise<void> => {
    await loseWithRequests(situation, 'power', situation.victim);
    if (!isBrief) await holdFault(situation);
    giveUpUnreplicated(situation);
  };

  if (returns !== 'at once' && situation.context.offers('pause'))
    return await returnAsLastReplica(situation, takeAway);
  await takeAway();
  if (isBrief) await returnBeforeFailover(situation, led);
}

/**
 * Starts the victim, and notes a gap unless it accepts a connection while another broker still names it as
 * the leader of these logs. A slow start misses that moment. So does a broker that opens its port only after
 * it was replaced, which is correct, and therefore the gap names no requirement.
 */
async function returnBeforeFailover(situation: Situation, led: Logs): Promise<void> {
  const { brokers, context, victim } = situation;
  // A simulated start takes no time.
  if (context.client.clock !== 'real' || led.length === 0) return;

  const returning = situation.brokers.bringBack([victim]);
  // Its error is thrown below.
  returning.catch(() => undefined);
  const outcome = await brokers.within(silentStartMs, async () => {
    const views = [...(await describe(brokers, led, situation.other)).values()];
    const connection = await brokers.connect(victim);
    await connection?.close();
    if (connection) return 'in time';
    return views.some(({ leader }) => leader !== victim) ? 'late' : undefined;
  });
  await returning;

  const text = 'a return before the failover, because the node accepted no connection until it was replaced';
  if (outcome !== 'in time') context.noteGap('not-occurred', text, []);
}

/**
 * Stops using the partitions whose only replica is on the victim, and the clients of unreplicated
 * coordinators, because their data may rightly be lost.
 */
function giveUpUnreplicated(situation: Situation): void {
  const { workload, victim } = situation;
  if (!situation.coordinatorsFailOver) {
    // Their open transactions can no longer be ended.
    for (const log of workload.logs) log.isRetired ||= workload.stableFrom(log) !== undefined;
    workload.transactional.length = 0;
    workload.group = undefined;
  }
  for (const log of workload.logs)
    log.isRetired ||= log.state.replicas === 1 && log.replicas.includes(victim);
}

/**
 * Takes the victim away, pauses the only other replica of some partitions, brings the victim back, and tries
 * elections and writes. The victim must not lead these partitions. The other broker stays paused, unless the
 * victim waits for it. It stops after a failed failover.
 */
export async function returnAsLastReplica(
  situation: Situation,
  takeAway: () => Promise<void>,
): Promise<void> {
  situation.returnsAsLastReplica = true;
  await takeAway();
  situation.returnsAsLastReplica = false;

  if (situation.workload.endings.has('failover')) return;
  await situation.lose('pause', situation.other);
  if (!(await returnsWithoutOther(situation))) {
    const text = 'the checks of a last replica, because its broker stayed silent until the others ran';
    return situation.context.noteGap('not-occurred', text, ['ELE-033']);
  }

  await areLedSoon(situation, durableLogs(situation));
  await situation.context.client.sleep(lateMs);
  await electWhereLeaderless(situation.workload);
  await writeOnce(situation);
  await ask(situation, 'anyTime');
}

/**
 * Brings the victim back, and returns whether it serves while the other broker is away. Otherwise it brings
 * back that one too: a voter that has lost its disk may stay silent until it has heard from a majority.
 */
async function returnsWithoutOther(situation: Situation): Promise<boolean> {
  const { client } = situation.context;
  let hasEnded = false;
  const returning = situation.brokers.bringBack([situation.victim]).finally(() => {
    hasEnded = true;
  });
  // A simulated start ends by itself. The error of a real one is thrown below.
  returning.catch(() => undefined);
  const isSilent =
    client.clock === 'real' && !(await client.within(silentStartMs, async () => hasEnded, Boolean));

  if (isSilent) await situation.brokers.bringBack([situation.other]);
  await returning;
  return !isSilent;
}

/** Pauses the victim while another leader gets records that it cannot replicate to it. */
export async function stallFollower(situation: Situation): Promise<void> {
  await pauseFollowersAndWrite(situation, situation.other, [situation.victim]);
  await situation.overlap();
}

/**
 * Gives the leader records that these followers lack, and kills or pauses it. Another leader then uses their
 * offsets.
 */
export async function diverge(
  situation: Situation,
  how: 'kill' | 'pause',
  leader: number,
  followers = situation.brokers.others(leader),
): Promise<void> {
  await pauseFollowersAndWrite(situation, leader, followers);
  await situation.lose(how, leader);
  noteDivergence(situation, leader);
  await situation.brokers.bringBack(followers);
  if (await mayHold(situation)) await holdFault(situation);
}

/**
 * Isolates the victim briefly, and returns whether it then acknowledges no record. One cut link need not stop
 * a majority, but no design replicates without any link.
 */
export async function areCutsEffective(situation: Situation): Promise<boolean> {
  const { workload, brokers, victim } = situation;
  const logs = (await ledBy(brokers, durableLogs(situation), victim)).slice(0, 1);
  await situation.lose('isolate', victim);
  const errors = await workload.plain.send(victim, await workload.plain.nextAll(logs, 1), lateMs);
  await situation.brokers.bringBack([victim]);
  return ![...errors.values()].includes(NONE);
}

/** Delays or cuts the link from the victim to another broker, and writes and checks meanwhile. */
export async function disturbLink(situation: Situation, how: 'slow' | 'cut'): Promise<void> {
  const { context, victim, other } = situation;
  if (!(await areCutsEffective(situation))) situation.miss(effectiveCut);
  situation.afterRepair.push(async () => await context.cluster.mend(victim, other));
  await (how === 'cut' ? context.cluster.cut(victim, other) : context.cluster.slow(victim, other, lateMs));
  await writeOnce(situation);
  await situation.overlap();
  await context.client.sleep(awayMs);
  await writeOnce(situation);
  await ask(situation, 'anyTime');
}

/** Stops the nodes that are only controllers, runs `meanwhile`, and starts them again. */
async function withoutControllers(
  { context: { cluster } }: Situation,
  how: 'kill' | 'clean',
  meanwhile?: () => Promise<void>,
): Promise<void> {
  await Promise.all(cluster.controllers.map(async (node) => await cluster.stop(node, how)));
  try {
    await meanwhile?.();
  } finally {
    await Promise.all(cluster.controllers.map(async (node) => await cluster.start(node)));
  }
}

/**
 * Kills the controllers for a short time, and writes and asks meanwhile. Where brokers are their own
 * controllers, all but one are paused.
 */
export async function loseController(situation: Situation): Promise<void> {
  const { context, brokers, victim } = situation;
  const meanwhile = async (): Promise<void> => {
    situation.lacksController = true;
    await ask(situation, 'anyTime');
    await writeOnce(situation);
    await context.client.sleep(awayMs);
    await ask(situation, 'anyTime');
    situation.lacksController = false;
  };

  if (context.cluster.controllers.length > 0) return await withoutControllers(situation, 'kill', meanwhile);
  const paused = brokers.others(brokers.running.includes(victim) ? victim : situation.other);
  await situation.lose('pause', ...paused);
  await meanwhile();
  await situation.brokers.bringBack(paused);
}

/**
 * Kills the victim together with the controllers, or else the broker that is the controller, and holds the
 * fault. The controller then changes several times before the victim returns.
 */
export async function killWithController(situation: Situation): Promise<void> {
  if (situation.context.cluster.controllers.length === 0)
    situation.victim =
      (await controllerAmong(situation.workload, situation.brokers.running)) ?? situation.victim;
  await withoutControllers(
    situation,
    'kill',
    async () => await loseWithRequests(situation, 'kill', situation.victim),
  );
  await holdFault(situation);
  await changeController(situation);
}

/**
 * Changes the controller in each way, and lets the clients work. Of three or more controllers, the last
 * active one stays away meanwhile.
 */
export async function replaceController(situation: Situation): Promise<void> {
  const { cluster, client } = situation.context;
  await changeController(situation);
  if (cluster.controllers.length >= 3) {
    const active =
      (await controllerAmong(situation.workload, cluster.controllers)) ?? cluster.controllers[0]!;
    situation.afterRepair.push(async () => await cluster.start(active));
    await cluster.stop(active, 'kill');
  }
  await writeOnce(situation);
  await client.sleep(awayMs);
  await holdFault(situation);
}

/** Moves leaders while the victim learns of it late: through a slow link, or else because it is paused. */
export async function delayMetadata(situation: Situation): Promise<void> {
  const { cluster, offers } = situation.context;
  const { victim } = situation;
  const senders = offers('partition') ? cluster.controllers : [];
  for (const node of senders) {
    situation.afterRepair.push(async () => await cluster.mend(node, victim));
    await cluster.slow(node, victim, lateMs);
  }
  if (senders.length === 0) await situation.lose('pause', victim);

  const moved = await moveLeaders(situation.workload, toNext, victim);
  if (moved.length === 0) situation.miss('the move of leaders, which the cluster did not make');

  await situation.brokers.bringBack([victim]);
  await writeOnce(situation);
  await ask(situation, 'anyTime');
  await situation.repair();
  await holdFault(situation);
}

/**
 * Kills or stops all brokers, and restarts the controllers. One broker is lost first and misses records,
 * unless the situation is short. Brokers that are their own controllers cannot all stop cleanly, because the
 * last ones have no majority.
 */
export async function loseAll(situation: Situation, how: 'kill' | 'stop'): Promise<void> {
  const { workload, brokers, context } = situation;
  const isClean = how === 'stop' && context.cluster.controllers.length > 0;
  if (!situation.options.isShort) {
    await keepAway(situation, how);
    workload.rules = afterLoss('GUA-018');
  }
  await loseWithRequests(situation, isClean ? 'stop' : 'kill', ...brokers.running);
  await withoutControllers(situation, isClean ? 'clean' : 'kill');
  if (!isClean) workload.forgetLogStarts();
}
