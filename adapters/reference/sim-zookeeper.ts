/**
 * Starts a node of a simulated cluster in ZooKeeper mode again, where the session of its last process may
 * still hold its id.
 *
 * Units   virtual milliseconds.
 */
import type { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';
import { awaitKnown } from './sim-readiness.ts';

const mostSteps = 1_000;
/** The session of a killed process ends after `zookeeper.session.timeout.ms`. */
const sessionStepMs = 1_000;

const isRegistered = 'another process is registered';

/** Whether the last process of the node has ended by itself, so that its session may still last. */
export function endedItself(cluster: SimCluster, node: number): boolean {
  const { exit } = cluster.alive(node);
  return exit !== undefined && !exit.includes(isRegistered);
}

/**
 * Starts a node again. A broker that was killed is refused until the session of its last process has ended.
 * Returns why it did not start.
 */
export function startAgain(
  cluster: SimCluster,
  node: number,
  { start, wasKilled, isBroker }: { start: () => void; wasKilled: boolean; isBroker: boolean },
): string | undefined {
  for (let step = 0; ; step++) {
    start();
    cluster.awaitRunning(node);
    const { exit } = cluster.alive(node);
    if (exit === undefined && isBroker) awaitKnown(cluster, node);
    const isStillRegistered = wasKilled && exit?.includes(isRegistered) === true;
    if (!isStillRegistered || step === mostSteps) return exit;
    cluster.advance(sessionStepMs);
  }
}
