/**
 * Kills a node, or cuts its power, at every change of its disk while it moves a replica between two log
 * directories, and at every change of the start after a kill. The next start must succeed, have the whole
 * replica once, and complete the move.
 *
 * Shape   each point lives the history again from its beginning. The replica is flushed before it moves, has
 *         a producer and two epochs, and begins within a segment. With an odd seed its first segments are
 *         deleted during the move, so that the copy begins anew.
 * Errors  `BrokenPromise`; the message names the seed and the calls.
 */
import { offset } from '../../reference/core/base/ids.ts';
import type { SimDisk } from '../../reference/hosts/sim/sim-disk.ts';
import type { LogManager } from '../../reference/storage/directories/log-manager.ts';
import type { PartitionLog } from '../../reference/storage/log/partition-log.ts';
import {
  at,
  batchOf,
  logConfig,
  newDisk,
  openLog,
  put,
  record,
  startManager,
  valuesOf,
} from '../../reference/testing/disk-log.ts';
import { BrokenPromise } from './check-recovery.ts';

const BATCHES = 9;
const setting = {
  directories: ['a', 'b'],
  config: logConfig({ 'internal.segment.bytes': '400' }),
  broker: { 'replica.fetch.max.bytes': '200' },
};

type Ending = 'kill' | 'crash';

interface Point {
  readonly ending: Ending;
  readonly call: number;
  /** The call of the next start at which the node is killed again. */
  readonly callOfStart?: number;
}

/** Checks all points of one history, and returns their number. It kills one in so many starts again. */
export function tryMove(seed: number, oneStartIn = 1): number {
  let points = 0;
  for (let call = 1; tryPoint(seed, { ending: 'kill', call }); call++) {
    tryPoint(seed, { ending: 'crash', call });
    points += 2;
    if ((call + seed) % oneStartIn > 0) continue;
    for (let callOfStart = 1; tryPoint(seed, { ending: 'kill', call, callOfStart }); callOfStart++) points++;
  }
  return points;
}

/** Checks one point. Returns false if the history has fewer calls. */
function tryPoint(seed: number, point: Point): boolean {
  try {
    return liveUntil(seed, point);
  } catch (error) {
    const where = `at ${JSON.stringify(point)} of the move with seed ${seed}`;
    const command = `npm run crash-points -- --moves 1 --seed ${seed}`;
    throw new BrokenPromise(`${(error as Error).message}\n${where}: ${command}`, { cause: error });
  }
}

function liveUntil(seed: number, { ending, call, callOfStart }: Point): boolean {
  const disk = newDisk(seed * 1_000 + call);
  fill(disk);
  const manager = startManager(disk, setting);
  const log = manager.get('orders', 0)!;
  let state = stateOf(log);
  let isAccepted = false;

  const hasEnded = endsAt(disk, call, ending, () => {
    manager.moveTo('orders', 0, 'b', at());
    isAccepted = true;
    manager.advanceMoves(at());
    if (seed % 2 === 1) {
      deleteFirstSegments(manager, log, disk);
      state = stateOf(log);
    }
    completeMoves(manager);
  });
  if (!hasEnded) return false;
  if (callOfStart && !endsAt(disk, callOfStart, 'kill', () => startManager(disk, setting))) return false;

  // A power loss may take the directory of a copy, and with it the request.
  checkStart(disk, state, isAccepted && ending === 'kill');
  return true;
}

/** Creates the replica in the first directory, with all its state on the disk. */
function fill(disk: SimDisk): void {
  const manager = startManager(disk, setting);
  const log = openLog(manager, setting.config);
  for (let baseSequence = 0; baseSequence < BATCHES; baseSequence++) {
    const batch = batchOf([record(`v${baseSequence}`.padEnd(90, '.'))], {
      producerId: 9,
      producerEpoch: 0,
      baseSequence,
    });
    put(log, batch, baseSequence < 8 ? 0 : 2);
  }
  log.updateHighWatermark(log.logEndOffset);
  log.raiseLogStartOffset(offset(1));
  manager.close({ brokerEpoch: 1 }, at());
}

/**
 * Deletes the records that the copy needs next. That is no step of the move, so the node does not end in it.
 */
function deleteFirstSegments(manager: LogManager, log: PartitionLog, disk: SimDisk): void {
  const { onChange } = disk;
  disk.onChange = undefined;
  log.raiseLogStartOffset(offset(7));
  log.applyRetention(at());
  // The manager writes the checkpoints of a log that was truncated.
  manager.truncated([log], at());
  disk.onChange = onChange;
}

const stateOf = (log: PartitionLog): string =>
  JSON.stringify([
    log.logStartOffset,
    valuesOf(log),
    log.latestEpoch,
    log.producers.entry(9)?.batches.at(-1)?.lastSequence,
  ]);

class Ended extends Error {}

/** Does the work until the disk has changed so many times. Returns whether the node has ended there. */
function endsAt(disk: SimDisk, call: number, ending: Ending, work: () => unknown): boolean {
  let left = call;
  disk.onChange = () => {
    if (--left > 0) return;
    disk[ending]();
    throw new Ended();
  };
  try {
    work();
  } catch (error) {
    if (left > 0) throw error;
  }
  disk.onChange = undefined;
  return left <= 0;
}

function completeMoves(manager: LogManager): void {
  for (let turn = 0; turn < 4 * BATCHES; turn++) {
    manager.tick(at());
    manager.advanceMoves(at());
  }
}

/** Starts the node, lets it complete the move, and kills and starts it once more. */
function checkStart(disk: SimDisk, state: string, remembersRequest: boolean): void {
  const expectWhole = (manager: LogManager, when: string): PartitionLog => {
    const log = manager.get('orders', 0);
    if (log && stateOf(log) === state) return log;
    throw new BrokenPromise(`${when} the replica is ${log && stateOf(log)}, and not ${state}`);
  };

  const manager = startManager(disk, setting);
  expectWhole(manager, 'after the start');
  if (!remembersRequest) manager.moveTo('orders', 0, 'b', at());
  completeMoves(manager);
  disk.kill();

  const { logDir, directory } = expectWhole(startManager(disk, setting), 'after the move');
  if (logDir.path !== 'b') throw new BrokenPromise('the move was not completed');
  const leftovers = [
    ...disk.list('a').filter(({ name }) => /^orders-0($|.*-future)/.test(name)),
    ...disk.list('b').filter(({ name }) => name.endsWith('-future')),
    ...disk.list(directory).filter(({ name }) => name === 'replaces-old-replica'),
  ];
  if (leftovers.length > 0) throw new BrokenPromise(`the move has left ${leftovers[0]!.name}`);
}
