/**
 * Goal:   voters come and go while nodes and links fail; an epoch has one leader, committed records stay, and
 *         the quorum goes on.
 * Method: five controllers in the simulator, of which three vote at first. Again and again the leader is
 *         asked to add or remove one that is drawn. A failure prints its seed.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Fault } from '../hosts/sim/faults.ts';
import type { SimCluster } from '../hosts/sim/sim-cluster.ts';
import { SIM_HOST, simPort } from '../hosts/sim/sim-node.ts';
import { simQuorum } from '../hosts/sim/sim-quorum.ts';
import { SimRandom } from '../hosts/sim/sim-random.ts';
import { ask } from '../testing/sim-client.ts';
import { QuorumHistory } from './checks/quorum-history.ts';

const IDS = [1, 2, 3, 4, 5];
const FAULTS = 12;
const FAULTY_MS = 20_000;
const RECOVERY_MS = 6_000;
const config = {
  'controller.quorum.fetch.timeout.ms': '400',
  'controller.quorum.election.timeout.ms': '200',
};

function faultsOf(random: SimRandom): Fault[] {
  const draw = (bound: number): number => random.draw('faults', bound);
  return Array.from({ length: FAULTS }, (): Fault => {
    const fromMs = 3_000 + draw(FAULTY_MS - 3_000);
    const span = { fromMs, untilMs: fromMs + 10 + draw(3_000) };
    const node = 1 + draw(IDS.length);
    const kind = (['kill', 'crash', 'pause', 'cut', 'cut'] as const)[draw(5)]!;
    return kind === 'cut'
      ? { kind, link: `${node}→${(node % IDS.length) + 1}`, ...span }
      : { kind, node, ...span };
  });
}

/** Adds the node to the voters, or removes it. True if that was done. */
function change(cluster: SimCluster, leader: number, voters: readonly number[], voterId: number): boolean {
  const voter = { clusterId: null, voterId, voterDirectoryId: `${voterId}`.padStart(32, 'd') };
  const listeners = [{ name: 'CONTROLLER', host: SIM_HOST, port: simPort(voterId) }];
  const answer = voters.includes(voterId)
    ? ask(cluster, leader, 'RemoveRaftVoter', 0, voter, 3_000)
    : ask(cluster, leader, 'AddRaftVoter', 1, { ...voter, timeoutMs: 1_000, listeners }, 3_000);
  return answer?.errorCode === 0;
}

test('the voters change while nodes fail', { timeout: 120_000 }, async () => {
  let changes = 0;
  const check = (seed: number): void => {
    const random = new SimRandom(seed);
    const history = new QuorumHistory();
    const faults = faultsOf(random);
    const cluster = simQuorum({ voters: 3, observers: 2, seed, faults, watch: history, config });
    while (cluster.now().monotonicMs < FAULTY_MS) {
      cluster.advance(200 + random.draw('pause', 600));
      const leader = IDS.find((id) => cluster.alive(id).alive && history.node(id)?.isLeaderAnnounced);
      if (leader === undefined) continue;
      const { ids } = history.node(leader)!.voters;
      if (change(cluster, leader, ids, 1 + random.draw('voter', IDS.length))) changes++;
    }
    cluster.advance(RECOVERY_MS);
    const { committed } = history.counts;
    cluster.advance(1_000);
    expect(history.violations).toEqual([]);
    expect(history.counts.committed).toBeGreaterThan(committed);
  };
  await fc.assert(fc.property(fc.nat(), check), { numRuns: 2 });
  expect(changes).toBeGreaterThan(20);
});
