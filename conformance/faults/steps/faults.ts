/**
 * How the situations are made: with kill, pause and wipe on equal nodes wherever that is possible.
 *
 * Units   milliseconds.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { untestable } from '../../driver/endings.ts';
import type { Scene } from '../scene.ts';
import { addBurstLog, noteMissedCatchUp, writeBurst } from '../workload/burst.ts';
import { describe, type Logs, ledBy } from '../workload/requests.ts';
import { afterLoss, afterRestart } from '../workload/rules.ts';
import { awayMs, changeController, controllerAmong } from './controllers.ts';
import { areLedSoon, durableLogs, expectHandOver, hold, mayHold } from './failover.ts';
import { changeReplicas, electWhereLeaderless, moveLeaders, toNext } from './moves.ts';
import { loseWithRequests, noteDivergence, strand, writeOnce } from './unreplicated.ts';

const lateMs = 700;
/** Longer than a short timeout for the transfer of a snapshot. */
const transferMs = 6_000;
/** Enough to begin catching up, and too short to end it. */
const catchUpMs = 10;
/** The repair must come before the start of a node times out. */
const silentStartMs = 20_000;
export const effectiveCut =
  'a cut with an effect: the isolated leader still acknowledges records. Brokers must reach each other only ' +
  'at the ports in KTCK_NODES_… or KTCK_ADVERTISED_PORT_…';

/** Moves each leader to the next replica in the ISR, and holds that situation. */
export async function moveAllLeaders(scene: Scene): Promise<void> {
  const moved = await moveLeaders(scene.workload, toNext);
  if (moved.length === 0) scene.miss('the move of leaders, which the cluster did not make');
  await scene.ask('anyTime');
  await hold(scene);
}

/** Reassigns the victim's replicas away and, after further records and cleanings, back to it. */
export async function replaceReplicas(scene: Scene): Promise<void> {
  const { workload, victim } = scene;
  const logs = durableLogs(scene).filter(
    ({ replicas }) => replicas.length === 3 && replicas.includes(victim),
  );
  const before = new Map(logs.map((log) => [log, log.replicas]));
  const without = new Map(logs.map((log) => [log, log.replicas.filter((id) => id !== victim)]));
  if (!(await changeReplicas(workload, without)))
    return scene.miss('the reassignment, which the cluster did not accept');
  await hold(scene);
  const kept = new Map([...before].filter(([log]) => !log.isRetired));
  if (!(await changeReplicas(workload, kept)))
    untestable('declined', 'the cluster does not add a replica on request');
}

/**
 * Kills or stops the victim without holding the fault. So `play` starts it again at once, perhaps before the
 * cluster has noticed its loss.
 */
export async function restart(scene: Scene, how: 'kill' | 'stop'): Promise<void> {
  if (durableLogs(scene).length === 0)
    scene.workload.rules = afterRestart(how === 'kill' ? 'RCV-001' : 'LOG-012');
  await loseWithRequests(scene, how, scene.victim);
}

/** Kills, stops or pauses the victim, and holds that situation through the failover. */
export async function keepAway(scene: Scene, how: 'kill' | 'stop' | 'pause'): Promise<void> {
  await loseWithRequests(scene, how, scene.victim);
  if (how === 'stop') await expectHandOver(scene);
  await hold(scene);
}

/**
 * Pauses the victim until the others have taken a snapshot and its transfer has timed out, and pauses it
 * again while it catches up. It is not restarted, which would heal what it has got wrong.
 */
export async function interruptCatchUp(scene: Scene): Promise<void> {
  const { workload, judge, victim } = scene;
  const log = await addBurstLog(workload);
  await keepAway(scene, 'pause');
  if (workload.endings.has('failover')) return;

  if (!(await writeBurst(workload, log))) noteMissedCatchUp(judge);
  await judge.client.sleep(transferMs);

  await scene.bringBack(victim);
  await judge.client.sleep(catchUpMs);
  await scene.lose('pause', victim);
  await writeOnce(scene);
  await judge.client.sleep(lateMs);
}

/**
 * Takes the victim away, and empties its disk. The disk is emptied only after the failover: in ZooKeeper mode
 * a broker that returns before it has left the ISR counts as in sync. It gives up the unreplicated partitions
 * and coordinators, and wipes nothing after a failed failover.
 */
export async function wipe(scene: Scene, how: 'kill' | 'stop'): Promise<void> {
  const { workload, victim } = scene;
  await keepAway(scene, how);
  if (workload.endings.has('failover')) return;
  giveUpUnreplicated(scene);
  workload.rules = afterLoss('GUA-012');
  const { noEffect } = await scene.judge.cluster.wipe(victim);
  if (noEffect !== undefined) scene.miss(`a wipe that removes data: ${noEffect}`);
}

/**
 * Cuts the victim's power, and lets it return at once or after the failover. In ZooKeeper mode it never
 * returns at once, for the same reason as after a wipe. A return after the failover uses
 * `returnAsLastReplica` if the subject can pause nodes; otherwise the caller brings the victim back.
 */
export async function losePower(scene: Scene, returns: 'at once' | 'after the failover'): Promise<void> {
  const isBrief = returns === 'at once' && scene.judge.cluster.zookeeper === undefined;
  const led = await ledBy(scene.brokers, durableLogs(scene), scene.victim);
  scene.workload.rules = afterLoss('GUA-085');
  await loseWithRequests(scene, 'power', scene.victim);

  if (!isBrief) await hold(scene);
  giveUpUnreplicated(scene);
  if (isBrief) await returnBeforeFailover(scene, led);
  else if (returns !== 'at once' && scene.judge.offers('pause')) await returnAsLastReplica(scene);
}

/**
 * Starts the victim, and notes a gap unless it accepts a connection while another broker still names it as
 * the leader of these logs. A slow start misses that moment. So does a broker that opens its port only after
 * it was replaced, which is correct, and therefore the gap names no requirement.
 */
async function returnBeforeFailover(scene: Scene, led: Logs): Promise<void> {
  const { brokers, judge, victim } = scene;
  // A simulated start takes no time.
  if (judge.client.clock !== 'real' || led.length === 0) return;

  const returning = scene.bringBack(victim);
  // Its error is thrown below.
  returning.catch(() => undefined);
  const outcome = await brokers.within(silentStartMs, async () => {
    const views = [...(await describe(brokers, led, scene.other)).values()];
    const connection = await brokers.connect(victim);
    await connection?.close();
    if (connection) return 'in time';
    return views.some(({ leader }) => leader !== victim) ? 'late' : undefined;
  });
  await returning;

  const text = 'a return before the failover, because the node accepted no connection until it was replaced';
  if (outcome !== 'in time') judge.noteGap('not-occurred', text, []);
}

/**
 * Retires the partitions whose only replica is on the victim, and the clients of unreplicated coordinators.
 */
function giveUpUnreplicated(scene: Scene): void {
  const { workload, victim } = scene;
  if (!scene.coordinatorsFailOver) {
    // Their open transactions can no longer be ended.
    for (const log of workload.logs) log.isRetired ||= workload.stableFrom(log) !== undefined;
    workload.transactional.length = 0;
    workload.group = undefined;
  }
  for (const log of workload.logs)
    log.isRetired ||= log.state.replicas === 1 && log.replicas.includes(victim);
}

/**
 * Pauses the only other replica of some partitions, brings the victim back, and tries elections and writes.
 * The victim must not lead these partitions. The other broker stays paused, unless the victim waits for it.
 * It does nothing after a failed failover.
 */
export async function returnAsLastReplica(scene: Scene): Promise<void> {
  if (scene.workload.endings.has('failover')) return;
  await scene.lose('pause', scene.other);
  if (!(await returnsWithoutOther(scene))) {
    const text = 'the checks of a last replica, because its broker stayed silent until the others ran';
    return scene.judge.noteGap('not-occurred', text, ['ELE-033']);
  }

  await areLedSoon(scene, durableLogs(scene));
  await scene.judge.client.sleep(lateMs);
  await electWhereLeaderless(scene.workload);
  await writeOnce(scene);
  await scene.ask('anyTime');
}

/**
 * Brings the victim back, and returns whether it serves while the other broker is away. Otherwise it brings
 * back that one too: a voter that has lost its disk may stay silent until it has heard from a majority.
 */
async function returnsWithoutOther(scene: Scene): Promise<boolean> {
  const { client } = scene.judge;
  let hasEnded = false;
  const returning = scene.bringBack(scene.victim).finally(() => {
    hasEnded = true;
  });
  // A simulated start ends by itself. The error of a real one is thrown below.
  returning.catch(() => undefined);
  const isSilent =
    client.clock === 'real' && !(await client.within(silentStartMs, async () => hasEnded, Boolean));

  if (isSilent) await scene.bringBack(scene.other);
  await returning;
  return !isSilent;
}

/** Pauses the victim while another leader gets records that it cannot replicate to it. */
export async function stallFollower(scene: Scene): Promise<void> {
  await strand(scene, scene.other, [scene.victim]);
  await scene.overlap();
}

/**
 * Gives the leader records that these followers lack, and kills or pauses it. Another leader then uses their
 * offsets.
 */
export async function diverge(
  scene: Scene,
  how: 'kill' | 'pause',
  leader: number,
  followers = scene.brokers.others(leader),
): Promise<void> {
  await strand(scene, leader, followers);
  await scene.lose(how, leader);
  noteDivergence(scene, leader);
  await scene.bringBack(...followers);
  if (await mayHold(scene)) await hold(scene);
}

/**
 * Isolates the victim briefly, and returns whether it then acknowledges no record. One cut link need not stop
 * a majority, but no design replicates without any link.
 */
export async function areCutsEffective(scene: Scene): Promise<boolean> {
  const { workload, brokers, victim } = scene;
  const logs = (await ledBy(brokers, durableLogs(scene), victim)).slice(0, 1);
  await scene.lose('isolate', victim);
  const errors = await workload.plain.send(victim, await workload.plain.nextAll(logs, 1), lateMs);
  await scene.bringBack(victim);
  return ![...errors.values()].includes(NONE);
}

/** Delays or cuts the link from the victim to another broker, and writes and asks meanwhile. */
export async function disturbLink(scene: Scene, how: 'slow' | 'cut'): Promise<void> {
  const { judge, victim, other } = scene;
  if (!(await areCutsEffective(scene))) scene.miss(effectiveCut);
  scene.afterRepair.push(async () => await judge.cluster.mend(victim, other));
  await (how === 'cut' ? judge.cluster.cut(victim, other) : judge.cluster.slow(victim, other, lateMs));
  await writeOnce(scene);
  await scene.overlap();
  await judge.client.sleep(awayMs);
  await writeOnce(scene);
  await scene.ask('anyTime');
}

/** Stops the nodes that are only controllers, runs `meanwhile`, and starts them again. */
async function withoutControllers(
  { judge: { cluster } }: Scene,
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
export async function loseController(scene: Scene): Promise<void> {
  const { judge, brokers, victim } = scene;
  const meanwhile = async (): Promise<void> => {
    scene.lacksController = true;
    await scene.ask('anyTime');
    await writeOnce(scene);
    await judge.client.sleep(awayMs);
    await scene.ask('anyTime');
    scene.lacksController = false;
  };

  if (judge.cluster.controllers.length > 0) return await withoutControllers(scene, 'kill', meanwhile);
  const paused = brokers.others(brokers.running.includes(victim) ? victim : scene.other);
  await scene.lose('pause', ...paused);
  await meanwhile();
  await scene.bringBack(...paused);
}

/**
 * Kills the victim together with the controllers, or else the broker that is the controller, and holds the
 * fault. The controller then changes several times before the victim returns.
 */
export async function killWithController(scene: Scene): Promise<void> {
  if (scene.judge.cluster.controllers.length === 0)
    scene.victim = (await controllerAmong(scene.workload, scene.brokers.running)) ?? scene.victim;
  await withoutControllers(scene, 'kill', async () => await loseWithRequests(scene, 'kill', scene.victim));
  await hold(scene);
  await changeController(scene);
}

/**
 * Changes the controller in each way, and holds the situation. Of three or more controllers, the last active
 * one stays away meanwhile.
 */
export async function replaceController(scene: Scene): Promise<void> {
  const { cluster, client } = scene.judge;
  await changeController(scene);
  if (cluster.controllers.length >= 3) {
    const active = (await controllerAmong(scene.workload, cluster.controllers)) ?? cluster.controllers[0]!;
    scene.afterRepair.push(async () => await cluster.start(active));
    await cluster.stop(active, 'kill');
  }
  await writeOnce(scene);
  await client.sleep(awayMs);
  await hold(scene);
}

/** Moves leaders while the victim learns of it late: through a slow link, or else because it is paused. */
export async function delayMetadata(scene: Scene): Promise<void> {
  const { cluster, offers } = scene.judge;
  const { victim } = scene;
  const senders = offers('links') ? cluster.controllers : [];
  for (const node of senders) {
    scene.afterRepair.push(async () => await cluster.mend(node, victim));
    await cluster.slow(node, victim, lateMs);
  }
  if (senders.length === 0) await scene.lose('pause', victim);

  const moved = await moveLeaders(scene.workload, toNext, victim);
  if (moved.length === 0) scene.miss('the move of leaders, which the cluster did not make');

  await scene.bringBack(victim);
  await writeOnce(scene);
  await scene.ask('anyTime');
  await scene.repair();
  await hold(scene);
}

/**
 * Kills or stops all brokers, and restarts the controllers. One broker is lost first and misses records,
 * unless the scene is short. Brokers that are their own controllers cannot all stop cleanly, because the last
 * ones have no majority.
 */
export async function loseAll(scene: Scene, how: 'kill' | 'stop'): Promise<void> {
  const { workload, brokers, judge } = scene;
  const isClean = how === 'stop' && judge.cluster.controllers.length > 0;
  if (!scene.options.isShort) {
    await keepAway(scene, how);
    workload.rules = afterLoss('GUA-018');
  }
  await loseWithRequests(scene, isClean ? 'stop' : 'kill', ...brokers.running);
  await withoutControllers(scene, isClean ? 'clean' : 'kill');
  if (!isClean) workload.forgetLogStarts();
}
