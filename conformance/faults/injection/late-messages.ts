/**
 * Makes messages between nodes arrive late, when the state that they describe is gone. One direction of a
 * link holds its bytes during an event, such as a restart, and delivers them afterwards. A `Situation` is the
 * running test of one fault, and its victim is the broker at one end of the link.
 *
 * No progress is required while the link is held. The bytes are not read, so any protocol between nodes will
 * do.
 */

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { describeLogDirs, moveToLogDir } from '../../testkit/admin/log-dirs.ts';
import { ask } from '../questions/ask.ts';
import type { Situation } from '../situation.ts';
import { topicPartitionsOf } from '../workload/requests.ts';
import { areCutsEffective, effectiveCut } from './node-faults.ts';
import { writeOnce } from './unreplicated.ts';

/**
 * The direction of a link, as the victim sees it. The victim sends requests and responses to its peer,
 * because each follows the other.
 */
type Direction = 'to-peer' | 'to-controller' | 'from-controller';
type Event = (situation: Situation) => Promise<unknown>;

/** The time in which the nodes act on an event. Their messages about it are then held. */
const reactionMs = 1_000;

/** Returns the victim's links in this direction, each as its sender and its receiver. */
function linksOf({ context, victim, other }: Situation, direction: Direction): [from: number, to: number][] {
  if (direction === 'to-peer') return [[victim, other]];
  return context.cluster.controllers.map((node) =>
    direction === 'to-controller' ? [victim, node] : [node, victim],
  );
}

/**
 * Cuts the victim's links in one direction, writes and causes the event, and then delivers the held bytes.
 * Without such links, or if cuts have no effect, it only notes that the fault could not be caused.
 */
export async function holdDuring(situation: Situation, direction: Direction, event: Event): Promise<void> {
  const { cluster, client } = situation.context;
  const links = linksOf(situation, direction);
  if (links.length === 0) return situation.miss('a node that is only a controller');
  if (!(await areCutsEffective(situation))) return situation.miss(effectiveCut);

  try {
    for (const link of links) await cluster.cut(...link);
    await writeOnce(situation);
    await event(situation);
    await client.sleep(reactionMs);
    await writeOnce(situation);
    await ask(situation, 'anyTime');
  } finally {
    for (const link of links) await cluster.mend(...link);
  }
}

/** Kills the victim, and starts it again. The held bytes are then those of a process that has ended. */
export async function restartVictim(situation: Situation): Promise<void> {
  await situation.lose('kill', situation.victim);
  await situation.brokers.bringBack([situation.victim]);
}

/** Moves each replica of the victim to another log directory, and cancels every second move. */
export async function moveBetweenDirectories(situation: Situation): Promise<void> {
  const { client } = situation.context;
  const connection = await client.connect(situation.victim);
  const atVictim = { call: connection.call, version: client.version.bind(client) };
  const directories = await describeLogDirs(atVictim, topicPartitionsOf(situation.workload.intact));
  if (directories.length < 2) return situation.miss('a broker with two log directories');

  const moves = directories.flatMap(({ path: from, replicas }, at) =>
    replicas.map((replica) => ({ ...replica, from, to: directories.at(at - 1)!.path })),
  );
  const errorCodes: number[] = [];
  for (const { to, topic, partition } of moves)
    errorCodes.push(...(await moveToLogDir(atVictim, to, topic, [partition])).values());
  if (!errorCodes.includes(NONE)) situation.miss('an accepted move between log directories');

  await client.sleep(reactionMs);
  for (const { from, topic, partition } of moves.filter((_, at) => at % 2 === 0)) {
    await moveToLogDir(atVictim, from, topic, [partition]);
    const log = situation.workload.logs.find(
      (each) => each.partition.topic === topic && each.partition.index === partition,
    );
    if (log) log.hasCancelledMove = true;
  }
  await connection.close();
}
