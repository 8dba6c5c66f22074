/**
 * Goal:   a quorum keeps what is committed, a migration loses nothing whatever node fails in it, nor does
 *         tiered storage, and Kafka's own timeouts work, too.
 * Method: short simulations with few clients. KTCK_SEED tries another seed; `tests/replication` has the modes
 *         with all clients.
 */
import { expect, test } from 'vitest';
import { everyNth } from '../../tests/support/sim-run.ts';
import { faultKinds, tieredFaultKinds } from './planned-fault.ts';
import type { PowerLoss } from './power-loss.ts';
import { planRun } from './run-plan.ts';
import { simulate } from './simulation.ts';

const seed = Number(process.env.KTCK_SEED ?? 1);
const LONG = { timeout: 120_000 };

test.each([3, 5])(`%i voters keep what is committed, seed ${seed}`, LONG, (controllers) => {
  const size = { mode: 'quorum', brokers: 0, controllers } as const;
  const { violation, counts } = simulate(planRun({ ...size, seed, durationMs: 30_000, kinds: faultKinds }));
  expect(violation).toBeUndefined();
  expect(counts.leaders).toBeGreaterThan(1);
});

const losses: readonly (readonly [PowerLoss['victim'], PowerLoss['at'], number])[] = [
  ['controller', 'BECOME_CONTROLLER', 1],
  ['controller', 'ZK_MIGRATION', 0],
  ['controller', 'SYNC_KRAFT_TO_ZK', 0],
  ['controller', 'KRAFT_CONTROLLER_TO_BROKER_COMM', 0],
  ['controller', 'DUAL_WRITE', 5],
  ['broker', 'ZK_MIGRATION', 0],
  ['ZooKeeper', 'SYNC_KRAFT_TO_ZK', 0],
];

test.each(everyNth(2, losses))(
  `a migration survives that the %s fails in %s, seed ${seed}`,
  LONG,
  (victim, at, afterChanges) => {
    const plan = planRun({
      mode: 'migration',
      brokers: 3,
      controllers: 3,
      seed,
      durationMs: 1_000,
      kinds: [],
    });
    const clients = ['idempotent-1', 'administrator'] as const;
    const { violation, counts } = simulate({ ...plan, clients, powerLoss: { victim, at, afterChanges } });
    expect(violation).toBeUndefined();
    expect(counts.powerFailures).toBe(1);
    expect(counts.acknowledged).toBeGreaterThan(50);
  },
);

test(`acknowledged records survive with the default timeouts, seed ${seed}`, LONG, () => {
  const plan = planRun({ brokers: 3, seed, durationMs: 40_000, kinds: ['crash', 'pause', 'cut'] });
  const faults = plan.faults.map((fault) => ({ ...fault, untilMs: fault.untilMs + 6_000 }));
  const clients = ['idempotent-1', 'administrator'] as const;
  const { violation, counts } = simulate({
    ...plan,
    config: {},
    clients,
    faults: faults.filter((_, at) => at % 3 === 0),
  });
  expect(violation).toBeUndefined();
  expect(counts.acknowledged).toBeGreaterThan(20);
});

test(`a user with a Deny changes nothing during a migration, seed ${seed}`, LONG, () => {
  const plan = planRun({ mode: 'migration', brokers: 3, seed, durationMs: 5_000, kinds: ['crash', 'cut'] });
  const { violation, counts } = simulate({ ...plan, clients: ['administrator', 'intruder'] });
  expect(violation).toBeUndefined();
  expect(counts.refusals).toBeGreaterThan(20);
});

test(`tiered topics keep their records under all faults, seed ${seed}`, LONG, () => {
  const plan = planRun({ brokers: 3, seed, durationMs: 8_000, kinds: tieredFaultKinds, isTiered: true });
  const clients = ['idempotent-1', 'reader-0', 'administrator', 'unclean-writer'] as const;
  const { violation, counts } = simulate({ ...plan, clients });
  expect(violation).toBeUndefined();
  expect(counts.localDeletions).toBeGreaterThan(5);
  expect(counts.remoteReads).toBeGreaterThan(5);
});
