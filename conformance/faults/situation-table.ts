/**
 * The table of the situations: the faults that `run-situation.ts` examines. Each aims at one broker, the
 * victim, which leads one partition of each test topic and follows another.
 *
 * A row runs in the case `situations/*` that needs the same capabilities. Two rows can be combined into a
 * *pair*, in which the second fault follows the first. `injection/` describes each fault.
 */

import type { Client } from '../driver/client/client.ts';
import { isolate } from './injection/isolation.ts';
import { holdDuring, moveBetweenDirectories, restartVictim } from './injection/late-messages.ts';
import * as fault from './injection/node-faults.ts';
import type { SituationDefinition } from './situation.ts';

/**
 * The capabilities that each case needs. Most need `kill`, because it also makes the victim the leader
 * afterwards, where no request can do that.
 */
export const needsOf = {
  admin: [],
  kill: ['kill'],
  stop: ['kill', 'restart'],
  pause: ['kill', 'pause'],
  wipe: ['kill', 'pause', 'restart', 'wipe'],
  power: ['kill', 'powerLoss'],
  controllers: ['kill', 'pause', 'controllers'],
  links: ['kill', 'partition'],
  late: ['kill', 'partition', 'controllers'],
} as const satisfies Record<string, SituationDefinition['needs']>;

const { admin, kill, stop, pause, wipe, power, controllers, links, late } = needsOf;

const moves = ['AlterPartitionReassignments', 'ElectLeaders'];
const logDirs = ['DescribeLogDirs', 'AlterReplicaLogDirs'];

export const situations = {
  'moved-leader': { needs: admin, apis: moves, isBrief: true, inject: fault.moveAllLeaders },
  'added-replica': { needs: admin, apis: moves, inject: fault.replaceReplicas },
  killed: { needs: kill, inject: (situation) => fault.keepAway(situation, 'kill') },
  restarted: { needs: kill, inject: (situation) => fault.restart(situation, 'kill') },
  'killed-with-controller': { needs: kill, inject: fault.killWithController },
  'all-killed': { needs: kill, inject: (situation) => fault.loseAll(situation, 'kill') },
  stopped: { needs: stop, inject: (situation) => fault.keepAway(situation, 'stop') },
  'restarted-cleanly': { needs: stop, inject: (situation) => fault.restart(situation, 'stop') },
  'all-stopped': { needs: stop, inject: (situation) => fault.loseAll(situation, 'stop') },
  'truncated-at-start': {
    needs: pause,
    inject: (situation) => fault.diverge(situation, 'kill', situation.victim),
  },
  truncated: { needs: pause, inject: (situation) => fault.diverge(situation, 'pause', situation.victim) },
  'follower-ahead': {
    // The other broker is the leader that is lost, and only the third one is held back, so the victim gets
    // its last records.
    needs: pause,
    inject(situation) {
      const { brokers, victim, other } = situation;
      return fault.diverge(
        situation,
        'pause',
        other,
        brokers.others(other).filter((node) => node !== victim),
      );
    },
  },
  paused: { needs: pause, inject: (situation) => fault.keepAway(situation, 'pause') },
  'interrupted-catch-up': { needs: pause, inject: fault.interruptCatchUp },
  'stalled-follower': { needs: pause, inject: fault.stallFollower },
  'stale-last-replica': {
    needs: pause,
    inject: (situation) => fault.returnAsLastReplica(situation, () => fault.keepAway(situation, 'pause')),
  },
  'controller-away': { needs: pause, isBrief: true, inject: fault.loseController },
  'late-metadata': { needs: pause, apis: moves, inject: fault.delayMetadata },
  'wiped-last-replica': {
    needs: wipe,
    inject: (situation) => fault.returnAsLastReplica(situation, () => fault.wipe(situation, 'stop')),
  },
  wiped: { needs: wipe, inject: (situation) => fault.wipe(situation, 'kill') },
  'lost-power': { needs: power, inject: (situation) => fault.losePower(situation, 'after the failover') },
  'lost-power-briefly': { needs: power, inject: (situation) => fault.losePower(situation, 'at once') },
  'new-controller': { needs: controllers, isBrief: true, inject: fault.replaceController },
  isolated: { needs: links, inject: isolate },
  'slow-link': { needs: links, inject: (situation) => fault.disturbLink(situation, 'slow') },
  'cut-link': { needs: links, inject: (situation) => fault.disturbLink(situation, 'cut') },
  'late-after-restart': {
    needs: late,
    inject: (situation) => holdDuring(situation, 'to-peer', restartVictim),
  },
  'late-move-request': {
    needs: late,
    apis: logDirs,
    inject: (situation) => holdDuring(situation, 'to-controller', moveBetweenDirectories),
  },
  'late-move-response': {
    needs: late,
    apis: logDirs,
    inject: (situation) => holdDuring(situation, 'from-controller', moveBetweenDirectories),
  },
} as const satisfies Record<string, SituationDefinition>;

export type SituationName = keyof typeof situations;

export const situationNames = Object.keys(situations) as SituationName[];

export const missingApis = (client: Client, { apis = [] }: SituationDefinition): string[] =>
  apis.filter((api) => !client.versions(api));

/** The pairs of a default run. `ktck fuzz` draws the others. */
export const pairs: readonly `${SituationName}+${SituationName}`[] = [
  'truncated+restarted',
  'truncated+moved-leader',
  'stalled-follower+moved-leader',
  'paused+restarted-cleanly',
  'restarted+controller-away',
];
