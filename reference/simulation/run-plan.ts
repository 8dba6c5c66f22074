/**
 * A simulation as data: the same plan always gives the same run, on every machine.
 *
 * Shape   everything that is drawn during a run depends on the seed and on who draws it, so that a plan
 *         without one fault or client is still nearly the same run. Each seed has its own choice of clients,
 *         settings and paces of faults: a feature that is always there hides the bugs that need its absence.
 * Units   virtual milliseconds.
 * Source  Groce et al., Swarm Testing, 2012.
 */
import type { Random } from '../core/ports/random.ts';
import { ownedBy, SimRandom } from '../hosts/sim/sim-random.ts';
import { type ClientName, clientKinds, clientNames } from './clients/client-node.ts';
import { configOfRun, LOG_DIRECTORIES } from './config-of-run.ts';
import type { Mode, Size } from './layout.ts';
import { type FaultKind, kindsIn, type PlannedFault, planFaults } from './planned-fault.ts';
import { type PowerLoss, powerLossOf } from './power-loss.ts';
import { tieredConfigOfRun } from './tiered-run.ts';

export interface RunPlan extends Size {
  readonly seed: number;
  readonly durationMs: number;
  /** The settings of all nodes. */
  readonly config: Readonly<Record<string, string>>;
  readonly clients: readonly ClientName[];
  /** In the order in which they begin. */
  readonly faults: readonly PlannedFault[];
  /** The fault of a migration that comes at a step, and not at a time. */
  readonly powerLoss?: PowerLoss | undefined;
}

export interface RunOptions extends Omit<Size, 'mode'> {
  /** By default `kraft`. */
  readonly mode?: Mode;
  readonly seed: number;
  readonly durationMs: number;
  readonly kinds: readonly FaultKind[];
  /** The brokers have a remote tier, and the topics use it. */
  readonly isTiered?: boolean;
  /** Every seed has the intruder, and with it logins and an authorizer. */
  readonly isSecured?: boolean;
}

/**
 * With short timeouts, and faults that come as quickly, the elections of a quorum meet nodes that are still
 * behind.
 */
const QUORUM_TIME_SCALES = [1, 0.2, 0.05];

/** Draws a plan. */
export function planRun(options: RunOptions): RunPlan {
  const { seed, durationMs, kinds, mode = 'kraft', isTiered = false, isSecured = false, ...nodes } = options;
  const random = ownedBy(new SimRandom(seed), 'faults');
  const size = { ...nodes, mode };
  const scale = mode === 'quorum' ? QUORUM_TIME_SCALES[random.draw('scale', QUORUM_TIME_SCALES.length)]! : 1;
  const ofTiers = isTiered ? tieredConfigOfRun(random, mode === 'kraft') : {};
  const ofDirectories = kindsIn(mode, kinds).includes('directory')
    ? { 'log.dirs': LOG_DIRECTORIES.join() }
    : {};
  const config = { ...configOfRun(random, mode, scale), ...ofTiers, ...ofDirectories };
  const clients = clientsOfRun(random, mode, isSecured).filter(
    (name) => isTiered || !clientKinds[name].needsRemoteTier,
  );
  const brokersLoseBytes = !clients.some((name) => clientKinds[name].leavesOneCopy);
  const faults = planFaults(
    { ...size, kinds, durationMs, scale: Math.sqrt(scale), brokersLoseBytes },
    random,
  );
  const plan = { ...size, seed, durationMs, config, clients, faults };
  return mode === 'migration' ? { ...plan, powerLoss: powerLossOf(seed) } : plan;
}

function clientsOfRun(random: Random, mode: Mode, isSecured: boolean): ClientName[] {
  return clientNames.filter((name) => {
    const { percent = 100, onlyIn = mode } = clientKinds[name];
    return (
      mode !== 'quorum' &&
      mode === onlyIn &&
      (random.draw(name, 100) < percent || (isSecured && name === 'intruder'))
    );
  });
}
