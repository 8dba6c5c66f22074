/** The fault of a migration that comes at a step and not at a time, as data. */
const STEPS = [
  'WAIT_FOR_CONTROLLER_QUORUM',
  'WAIT_FOR_BROKERS',
  'BECOME_CONTROLLER',
  'ZK_MIGRATION',
  'SYNC_KRAFT_TO_ZK',
  'KRAFT_CONTROLLER_TO_BROKER_COMM',
  'DUAL_WRITE',
] as const;
const VICTIMS = ['controller', 'broker', 'ZooKeeper'] as const;
/** After more changes the migration may be over. */
const MOST_CHANGES = 10;

export interface PowerLoss {
  readonly victim: (typeof VICTIMS)[number];
  /** The node fails when the driver of the active controller has entered this state … */
  readonly at: (typeof STEPS)[number];
  /** … and ZooKeeper has carried out so many changes since then. */
  readonly afterChanges: number;
}

/** Every 21 seeds in a row have each node fail at each step, and later in it than the 21 seeds before. */
export const powerLossOf = (seed: number): PowerLoss => ({
  at: STEPS[seed % STEPS.length]!,
  victim: VICTIMS[Math.floor(seed / STEPS.length) % VICTIMS.length]!,
  afterChanges: Math.floor(seed / (STEPS.length * VICTIMS.length)) % MOST_CHANGES,
});
