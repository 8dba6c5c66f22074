/**
 * The situations. Each is about one broker, which leads one partition of each state and follows another.
 *
 * Shape   a row runs in the case `situations/*` that has its needs, and can be either half of a pair.
 */

import type { Client } from '../driver/client/client.ts';
import type { Situation } from './scene.ts';
import * as fault from './steps/faults.ts';
import { isolate } from './steps/isolation.ts';
import { holdDuring, moveBetweenDirectories, restartVictim } from './steps/late-messages.ts';

/** A kill also makes the broker the leader afterwards, where no request can do that. */
export const means = {
  admin: [],
  kill: ['crash'],
  stop: ['crash', 'lifecycle'],
  pause: ['crash', 'pause'],
  wipe: ['crash', 'pause', 'lifecycle', 'wipe'],
  power: ['crash', 'powerLoss'],
  controllers: ['crash', 'pause', 'controllers'],
  links: ['crash', 'links'],
  late: ['crash', 'links', 'controllers'],
} as const satisfies Record<string, Situation['needs']>;

const { admin, kill, stop, pause, wipe, power, controllers, links, late } = means;

const moves = ['AlterPartitionReassignments', 'ElectLeaders'];
const logDirs = ['DescribeLogDirs', 'AlterReplicaLogDirs'];

export const situations = {
  'moved-leader': { needs: admin, apis: moves, isBrief: true, make: fault.moveAllLeaders },
  'added-replica': { needs: admin, apis: moves, make: fault.replaceReplicas },
  killed: { needs: kill, make: (scene) => fault.keepAway(scene, 'kill') },
  restarted: { needs: kill, make: (scene) => fault.restart(scene, 'kill') },
  'killed-with-controller': { needs: kill, make: fault.killWithController },
  'all-killed': { needs: kill, make: (scene) => fault.loseAll(scene, 'kill') },
  stopped: { needs: stop, make: (scene) => fault.keepAway(scene, 'stop') },
  'restarted-cleanly': { needs: stop, make: (scene) => fault.restart(scene, 'stop') },
  'all-stopped': { needs: stop, make: (scene) => fault.loseAll(scene, 'stop') },
  'truncated-at-start': { needs: pause, make: (scene) => fault.diverge(scene, 'kill', scene.victim) },
  truncated: { needs: pause, make: (scene) => fault.diverge(scene, 'pause', scene.victim) },
  'follower-ahead': {
    needs: pause,
    make(scene) {
      const { brokers, victim, other } = scene;
      return fault.diverge(
        scene,
        'pause',
        other,
        brokers.others(other).filter((node) => node !== victim),
      );
    },
  },
  paused: { needs: pause, make: (scene) => fault.keepAway(scene, 'pause') },
  'interrupted-catch-up': { needs: pause, make: fault.interruptCatchUp },
  'stalled-follower': { needs: pause, make: fault.stallFollower },
  'stale-last-replica': {
    needs: pause,
    make: (scene) => fault.keepAway(scene, 'pause').then(() => fault.returnAsLastReplica(scene)),
  },
  'controller-away': { needs: pause, isBrief: true, make: fault.loseController },
  'late-metadata': { needs: pause, apis: moves, make: fault.delayMetadata },
  'wiped-last-replica': {
    needs: wipe,
    make: (scene) => fault.wipe(scene, 'stop').then(() => fault.returnAsLastReplica(scene)),
  },
  wiped: { needs: wipe, make: (scene) => fault.wipe(scene, 'kill') },
  'lost-power': { needs: power, make: (scene) => fault.losePower(scene, 'after the failover') },
  'lost-power-briefly': { needs: power, make: (scene) => fault.losePower(scene, 'at once') },
  'new-controller': { needs: controllers, isBrief: true, make: fault.replaceController },
  isolated: { needs: links, make: isolate },
  'slow-link': { needs: links, make: (scene) => fault.disturbLink(scene, 'slow') },
  'cut-link': { needs: links, make: (scene) => fault.disturbLink(scene, 'cut') },
  'late-after-restart': { needs: late, make: (scene) => holdDuring(scene, 'to-peer', restartVictim) },
  'late-move-request': {
    needs: late,
    apis: logDirs,
    make: (scene) => holdDuring(scene, 'to-controller', moveBetweenDirectories),
  },
  'late-move-response': {
    needs: late,
    apis: logDirs,
    make: (scene) => holdDuring(scene, 'from-controller', moveBetweenDirectories),
  },
} as const satisfies Record<string, Situation>;

export type SituationName = keyof typeof situations;

export const situationNames = Object.keys(situations) as SituationName[];

export const missingApis = (client: Client, { apis = [] }: Situation): string[] =>
  apis.filter((api) => !client.versions(api));

/** The pairs of a default run. `ktck fuzz` draws the others. */
export const pairs: readonly `${SituationName}+${SituationName}`[] = [
  'truncated+restarted',
  'truncated+moved-leader',
  'stalled-follower+moved-leader',
  'paused+restarted-cleanly',
  'restarted+controller-away',
];
