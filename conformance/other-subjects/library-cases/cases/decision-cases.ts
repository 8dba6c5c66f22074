/**
 * Cases that compare a library's decisions as a controller, voter or replica with those of Apache Kafka. Each
 * has the recorded examples, or vectors, of one file and one operation.
 *
 * Shape   vectors with eligible leader replicas or pre-votes have cases of their own, so that a subject
 *         without these still passes the others.
 */
import type { DecisionName } from '../../../driver/library/decisions.ts';
import { limitsOf } from '../decision-limits.ts';
import {
  argsOf,
  type DecisionVector,
  decisionVectors,
  expectDecision,
  variantsOf,
} from '../decision-vectors.ts';
import { defineLibraryCase, type LibraryCase, type ModelContext } from '../library-case.ts';

type Facts = Pick<LibraryCase, 'why' | 'checks' | 'since' | 'until'>;

/** The first release that has what the vector uses, if that is not in all of them. */
function firstReleaseOf({ config, input }: DecisionVector): string | undefined {
  if (config.keepsEligibleLeaders) return '4.1';
  return input.preVote ? '4.0' : undefined;
}

/**
 * Defines the case `decisions/<name>`. It gives the library each vector of `file` that has this operation, in
 * all its variants, and compares the answers. The variants of a vector end at the first that fails.
 */
function decisions(file: string, name: string, operation: DecisionName, facts: Facts): LibraryCase {
  const vectors = (): DecisionVector[] =>
    decisionVectors(file).filter(
      (each) => each.operation === operation && firstReleaseOf(each) === facts.since,
    );
  return defineLibraryCase({
    id: `decisions/${name}`,
    ...facts,
    operations: [operation],
    sample() {
      const [first] = vectors();
      return { operation, args: argsOf(first!), ok: first!.expected };
    },
    async run(context: ModelContext) {
      const { call, expect, example } = context;
      const limits = await limitsOf(context, operation);
      const passes = async (vector: DecisionVector): Promise<boolean> =>
        await example(vector.checks[0]!.requirement, `"${vector.title}"`, async () =>
          expectDecision(expect, vector, await call(operation, argsOf(vector) as never)),
        );
      for (const vector of vectors())
        for (const variant of variantsOf(vector, limits)) if (!(await passes(variant))) break;
    },
  });
}

const membership: readonly LibraryCase[] = [
  decisions('membership', 'registration', 'controller.registerBroker', {
    why: 'Two processes with one broker id would both act as its replicas.',
    checks: ['REG-001', 'REG-002', 'REG-003', 'REG-004', 'REG-030', 'REG-031'],
  }),
  decisions('membership', 'heartbeats', 'controller.heartbeats', {
    why: 'A broker may serve only with current metadata, and may stop only when others lead its partitions.',
    checks: ['REG-004', 'REG-006', 'REG-032', 'REG-033', 'REG-034', 'REG-035'],
  }),
  decisions('membership', 'session-expiry', 'controller.expireSession', {
    why: 'Clients are sent to a lost broker until it is fenced.',
    checks: ['REG-005'],
  }),
];

const fencing: readonly LibraryCase[] = [
  decisions('fencing', 'fencing-of-heartbeats', 'controller.heartbeats', {
    why: 'An earlier process of a broker must not change the state of the current one.',
    checks: ['FEN-002'],
  }),
  decisions('fencing', 'fencing-of-isr-changes', 'controller.alterPartition', {
    why: 'An ISR from a former leader, or with a restarted replica, may name a replica that lacks records.',
    checks: ['FEN-002', 'FEN-003', 'FEN-004'],
  }),
  decisions('fencing', 'fencing-of-late-copies', 'controller.decideCopies', {
    why: 'After a refusal the leader commits records without the follower, so no other copy of its proposal may add it.',
    checks: ['FEN-005'],
  }),
  decisions('fencing', 'fencing-of-fetches', 'leader.replicate', {
    why: 'A Fetch from a different epoch does not show which records the follower has.',
    checks: ['FEN-001', 'FET-010', 'FET-028'],
  }),
  decisions('leader-and-isr', 'leader-and-isr', 'broker.leaderAndIsr', {
    why: 'A late LeaderAndIsr must not create a second leader.',
    checks: ['CTL-010', 'CTL-011', 'CTL-012', 'CTL-013', 'CTL-014', 'CTL-015', 'CTL-016'],
    until: '4.0',
  }),
];

const elections: readonly LibraryCase[] = [
  decisions('election', 'election-after-loss', 'controller.expireSession', {
    why: 'A leader from outside the ISR lacks acknowledged records.',
    checks: ['ELE-001', 'ELE-002', 'ELE-003', 'ELE-004', 'ELE-005', 'ELE-006', 'FEN-003'],
  }),
  decisions('election', 'election-after-return', 'controller.heartbeats', {
    why: 'The first broker that returns is not always the one with all records.',
    checks: ['ELE-001', 'ELE-002'],
  }),
  decisions('election', 'election-on-request', 'controller.electLeader', {
    why: 'A preferred election must not lose records.',
    checks: ['ELE-002', 'ELE-005', 'ELE-020', 'ELE-021', 'ELE-026', 'FEN-003'],
  }),
  decisions('election', 'election-after-reassignment', 'controller.alterPartition', {
    why: 'A leader that a reassignment has removed must learn that it is no longer the leader.',
    checks: ['ELE-003', 'ELE-005', 'ELE-011', 'FEN-003', 'RAS-004', 'RAS-011'],
  }),
  decisions('election', 'election-after-unregistration', 'controller.replaceBroker', {
    why: 'A machine that gets the id of an unregistered broker may have an empty disk.',
    checks: ['ELE-001', 'ELE-002'],
  }),
  decisions('election', 'eligible-leaders-after-loss', 'controller.expireSession', {
    why: 'An eligible leader replica has all acknowledged records, and keeps the partition available.',
    checks: ['ELE-001', 'ELE-005', 'ELE-029', 'FEN-003'],
    since: '4.1',
  }),
  decisions('election', 'eligible-leaders-after-return', 'controller.heartbeats', {
    why: 'With an empty ISR only the eligible leader replicas are known to have all records.',
    checks: ['ELE-001', 'ELE-002', 'ELE-015', 'ELE-016'],
    since: '4.1',
  }),
  decisions('election', 'eligible-leaders-after-crash', 'controller.registerBroker', {
    why: 'A broker that has crashed may have lost records that it had not flushed.',
    checks: ['ELE-015', 'ELE-016'],
    since: '4.1',
  }),
  decisions('election', 'eligible-leaders-after-unregistration', 'controller.replaceBroker', {
    why: 'The controller cannot know whether an unregistered broker returns with its records.',
    checks: ['ELE-039'],
    since: '4.1',
  }),
  decisions('election', 'eligible-leaders-after-isr-change', 'controller.alterPartition', {
    why: 'A replica outside the ISR has all committed records only until the ISR reaches its minimum.',
    checks: ['ELE-029'],
    since: '4.1',
  }),
  decisions('election', 'eligible-leaders-on-request', 'controller.electLeader', {
    why: 'After an unclean election the former eligible replicas have other records than the leader.',
    checks: ['ELE-021', 'ELE-026', 'ELE-029'],
    since: '4.1',
  }),
];

const replication: readonly LibraryCase[] = [
  decisions('isr', 'isr-at-controller', 'controller.alterPartition', {
    why: 'The controller elects leaders from the ISR that it accepts.',
    checks: ['ELE-006', 'ELE-010', 'ELE-012', 'ELE-013', 'ELE-014', 'ELE-025'],
  }),
  decisions('isr', 'isr-at-leader', 'leader.replicate', {
    why: 'A follower that joins too early can be elected without acknowledged records; one that leaves too late blocks producers.',
    checks: ['ISR-001', 'ISR-002', 'ISR-003', 'ISR-004', 'ISR-006', 'ISR-007'],
  }),
  decisions('high-watermark', 'high-watermark-of-leader', 'leader.replicate', {
    why: 'Consumers read, and producers are answered, up to the high watermark.',
    checks: ['ISR-004', 'ISR-005', 'ISR-021', 'REP-009', 'FET-009'],
  }),
  decisions('high-watermark', 'high-watermark-of-follower', 'follower.applyFetch', {
    why: 'A follower that is elected begins with the high watermark that it has.',
    checks: ['REP-012'],
  }),
  decisions('truncation', 'diverging-epoch', 'leader.replicate', {
    why: 'A follower with different records at the same offsets must not count as having those of the leader.',
    checks: ['REP-010', 'FET-001'],
  }),
  decisions('truncation', 'truncation', 'follower.applyFetch', {
    why: 'A follower that removes too little diverges; one that removes too much may lose acknowledged records.',
    checks: ['REP-001', 'REP-002', 'REP-011', 'REP-012', 'REP-014', 'REP-015', 'REP-026'],
  }),
  decisions('truncation', 'fetched-batches', 'follower.receiveFetch', {
    why: 'A damaged batch, or a response from an earlier leader epoch, would give the follower other records than its leader has.',
    checks: ['REP-004', 'REP-011', 'REP-013'],
  }),
];

const quorum: readonly LibraryCase[] = [
  decisions('high-watermark', 'high-watermark-of-quorum', 'quorum.commit', {
    why: 'A metadata record that counts as committed must survive every election.',
    checks: ['QUO-005'],
  }),
  decisions('truncation', 'snapshot-of-quorum', 'quorum.needsSnapshot', {
    why: 'The leader cannot say where two logs diverge in records that it has deleted.',
    checks: ['QUO-096'],
  }),
  decisions('votes', 'votes', 'quorum.vote', {
    why: 'One wrong vote can give an epoch two leaders, or a leader without committed records.',
    checks: [
      'QUO-001',
      'QUO-050',
      'QUO-051',
      'QUO-052',
      'QUO-053',
      'QUO-054',
      'QUO-055',
      'QUO-056',
      'QUO-062',
      'QUO-067',
    ],
  }),
  decisions('votes', 'pre-votes', 'quorum.vote', {
    why: 'A node that has lost its connection must not end the epoch of a working leader.',
    checks: ['QUO-007', 'QUO-054', 'QUO-056', 'QUO-062'],
    since: '4.0',
  }),
];

export const decisionCases: readonly LibraryCase[] = [
  ...membership,
  ...fencing,
  ...elections,
  ...replication,
  ...quorum,
];
