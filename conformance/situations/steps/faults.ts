/**
 * How the situations are made: with kill, pause and wipe on equal nodes wherever that is possible.
 *
 * Units   milliseconds.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { untestable } from '../../driver/endings.ts';
import { ofMetadataLog } from '../../testkit/cluster/controllers.ts';
import type { Scene } from '../scene.ts';
import { ledBy } from '../workload/requests.ts';
import { afterLoss, afterRestart } from '../workload/rules.ts';
import { sendAll } from '../workload/writers.ts';
import { durableLogs, expectHandOver, getLeaders, hold, mayHold } from './failover.ts';
import { changeReplicas, electWhereLeaderless, moveLeaders, toNext } from './moves.ts';
import { loseWithRequests, noteDivergence, strand, writeOnce, writeUnreplicated } from './unreplicated.ts';

/** Longer than voters wait for their leader, and shorter than a session. */
const awayMs = 2_500;
const lateMs = 700;
export const effectiveCut =
  'a cut with an effect: the isolated leader still acknowledges records. Brokers must reach each other only ' +
  'at the ports in KTCK_NODES_… or KTCK_ADVERTISED_PORT_…';

export async function moveAllLeaders(scene: Scene): Promise<void> {
  const moved = await moveLeaders(scene.workload, toNext);
  if (moved.length === 0) scene.miss('the move of leaders, which the cluster did not make');
  await scene.ask('anyTime');
  await hold(scene);
}

/** The broker gives up its replicas, misses records and cleanings, and gets them again. */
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

/** The broker returns at once, perhaps before the cluster has noticed its loss. */
export async function restart(scene: Scene, how: 'kill' | 'stop'): Promise<void> {
  if (durableLogs(scene).length === 0)
    scene.workload.rules = afterRestart(how === 'kill' ? 'RCV-001' : 'LOG-012');
  await loseWithRequests(scene, how, scene.victim);
}

export async function keepAway(scene: Scene, how: 'kill' | 'stop' | 'pause'): Promise<void> {
  await loseWithRequests(scene, how, scene.victim);
  if (how === 'stop') await expectHandOver(scene);
  await hold(scene);
}

/**
 * The disk is emptied only after the failover: in ZooKeeper mode a broker that returns before it has left the ISR
 * counts as in sync.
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

/** In ZooKeeper mode the broker never returns at once, for the same reason as after a wipe. */
export async function losePower(scene: Scene, returns: 'at once' | 'after the failover'): Promise<void> {
  scene.workload.rules = afterLoss('GUA-085');
  await loseWithRequests(scene, 'power', scene.victim);
  if (returns !== 'at once' || scene.judge.cluster.zookeeper !== undefined) await hold(scene);
  giveUpUnreplicated(scene);
  if (returns !== 'at once' && scene.judge.offers('pause')) await returnAsLastReplica(scene);
}

/** Nothing is asked any more about what has its only replica on the broker. */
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

/** The broker returns when the only other replica of some partitions has just been lost. It must not lead them. */
export async function returnAsLastReplica(scene: Scene): Promise<void> {
  if (scene.workload.endings.has('failover')) return;
  await scene.lose('pause', scene.other);
  await scene.bringBack(scene.victim);
  await getLeaders(scene, durableLogs(scene));
  await scene.judge.client.sleep(lateMs);
  await electWhereLeaderless(scene.workload);
  await writeOnce(scene);
  await scene.ask('anyTime');
}

export async function stallFollower(scene: Scene): Promise<void> {
  await strand(scene, scene.other, [scene.victim]);
  await scene.overlap();
}

/** The leader gets records that these followers lack, and is lost. Another leader then uses their offsets. */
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

/** Where the cut also hits the metadata, no progress is required until it ends. */
export async function isolate(scene: Scene): Promise<void> {
  const { workload, brokers, judge, victim } = scene;
  const logs = await ledBy(brokers, durableLogs(scene), victim);
  await scene.lose('isolate', victim);
  const { acknowledged } = await writeUnreplicated(scene, victim, logs, 'GUA-016');
  const isReplaced = await mayHold(scene);
  // A leader that acknowledges too early shows the cut only by being replaced.
  if (!isReplaced && acknowledged.length > 0) scene.miss(effectiveCut);
  if (isReplaced && !judge.cluster.linksCarryMetadata) await hold(scene);
  else {
    for (let count = 0; count < 3; count++) await writeOnce(scene);
    await scene.ask('anyTime');
  }
  const unsequenced = logs.filter((log) => workload.writerFor(log, 1) === workload.plain);
  await writeUnreplicated(scene, victim, unsequenced, 'GUA-016');
}

/** One cut link need not stop a majority, but no design replicates without any link. */
export async function areCutsEffective(scene: Scene): Promise<boolean> {
  const { workload, brokers, victim } = scene;
  const logs = (await ledBy(brokers, durableLogs(scene), victim)).slice(0, 1);
  await scene.lose('isolate', victim);
  const errors = await sendAll(victim, await workload.plain.nextAll(logs, 1), lateMs);
  await scene.bringBack(victim);
  return ![...errors.values()].includes(NONE);
}

/** What the broker sends to another one is late, or does not arrive. */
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

/** Nodes that are only controllers return before the brokers. */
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

/** Where brokers are their own controllers, all but one are paused. */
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

/** A leader is killed together with the controllers, or else the broker that is the controller. */
export async function killWithController(scene: Scene): Promise<void> {
  if (scene.judge.cluster.controllers.length === 0)
    scene.victim = (await controllerAmong(scene, scene.brokers.running)) ?? scene.victim;
  await withoutControllers(scene, 'kill', async () => await loseWithRequests(scene, 'kill', scene.victim));
  await hold(scene);
}

/** The active one of the nodes that are only controllers is killed. A single one returns at once. */
export async function replaceController(scene: Scene): Promise<void> {
  const { cluster, client } = scene.judge;
  if (cluster.controllers.length < 3) await withoutControllers(scene, 'kill');
  else {
    const active = (await controllerAmong(scene, cluster.controllers)) ?? cluster.controllers[0]!;
    scene.afterRepair.push(async () => await cluster.start(active));
    await cluster.stop(active, 'kill');
  }
  await writeOnce(scene);
  await client.sleep(awayMs);
  await hold(scene);
}

/** In KRaft mode Metadata names any broker. */
export async function controllerAmong(
  { brokers, workload }: Scene,
  nodes: readonly number[],
): Promise<number | undefined> {
  const id = workload.offers('DescribeQuorum')
    ? (await brokers.call(undefined, 'DescribeQuorum', ofMetadataLog, 1))?.topics[0]?.partitions[0]?.leaderId
    : (await brokers.call(undefined, 'Metadata', { topics: [] }, 12))?.controllerId;
  return nodes.find((node) => node === id);
}

/** The broker learns of new leaders later than the others: through a slow link, or else because it is paused. */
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
 * One broker is lost first and misses records, unless the scene is short. Brokers that are their own controllers
 * cannot all stop cleanly, because the last ones have no majority.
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
