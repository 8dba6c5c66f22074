/**
 * A model for a library under test. In its random steps, brokers replicate one partition while they are
 * fenced, restarted and reassigned, and their messages are delayed, repeated and dropped. `fake-cluster.ts`
 * simulates the brokers, and asks the library for each decision. The first argument of `step` is how often a
 * scenario has it, and a *fate* says whether a message is sent, delayed, repeated or dropped.
 */
import { between, type Fields, oneOf, recordOf } from '../../scenarios/fields.ts';
import { type StepKind, stepKind } from '../../scenarios/model.ts';
import { int32Boundary, int64Boundary, type LibraryModel, renumbering } from '../library-model.ts';
import { nth, without } from '../lists.ts';
import { delivering, fate, riskyFate } from '../network.ts';
import { type Broker, brokerIds, FakeCluster, reliable } from './fake-cluster.ts';
import { lagMs } from './leadership.ts';

interface State {
  cluster: FakeCluster;
}

/** Wraps a step, so that the invariants are checked after it. */
const verified = (kind: StepKind<FakeCluster>): StepKind<State> => ({
  ...kind,
  async perform({ cluster }, values) {
    await kind.perform(cluster, values);
    cluster.verify();
  },
});

/** Defines a kind of step after which the invariants are checked. */
const step = <Of extends Fields>(...kind: Parameters<typeof stepKind<FakeCluster, Of>>): StepKind<State> =>
  verified(stepKind(...kind));

const broker = oneOf<number | 'leader'>(1, 2, 2, 3, 3, 4, 'leader', 'leader');
const alterPartition = recordOf({ request: riskyFate, response: riskyFate });

/** Returns the broker with this id, or the leader; the first broker if there is none. */
const brokerOf = ({ brokers, controller }: FakeCluster, which: number | 'leader'): Broker =>
  brokers[(which === 'leader' ? controller.partition.leader : which) - 1] ?? brokers[0]!;

/** Appends a record at a broker that believes that it leads. Leader 0 is the latest one. */
const produce = step(40, { leader: oneOf(0, 0, 1), acks: oneOf(1, 1, -1) }, async (cluster, values) => {
  await cluster.append(nth(cluster.leaders, values.leader), values.acks);
});

const fetch = step(
  60,
  { broker: oneOf(1, 2, 2, 3, 3, 4), records: oneOf(9, 9, 1), request: fate, response: fate, alterPartition },
  async (cluster, values) =>
    await cluster.fetch(brokerOf(cluster, values.broker), values.records, values, values.alterPartition),
);

/**
 * Lets the followers catch up. Without this step a drawn cluster is rarely healthy enough to commit a record.
 */
const catchUp = step(24, { unfences: oneOf(true, true, false), alterPartition }, async (cluster, values) => {
  const { brokers, controller } = cluster;
  for (const each of brokers.filter(({ id }) => values.unfences && controller.stateOf(id) === 'FENCED'))
    await controller.heartbeat(each);
  cluster.verify();
  cluster.learnAll();
  await cluster.catchUp([...brokers, ...brokers], values.alterPartition);
});

const learn = step(
  24,
  { broker: oneOf<number | 'all'>('all', 'all', 'all', ...brokerIds) },
  async (cluster, values) =>
    values.broker === 'all' ? cluster.learnAll() : cluster.learn(brokerOf(cluster, values.broker)),
);

const wait = step(
  20,
  { ms: oneOf(lagMs * 2, lagMs / 2, lagMs, lagMs + 1), alterPartition },
  async (cluster, values) => {
    for (const leader of cluster.leaders)
      await cluster.lead(leader, { event: 'wait', ms: values.ms }, values.alterPartition);
  },
);

/** Lets each leader's open AlterPartition time out, so that it is sent again. */
const timeOut = step(12, {}, async ({ leaders }) => {
  for (const { leadership } of leaders) await leadership?.timeOut?.();
});

const expire = step(
  12,
  { broker },
  async (cluster, values) => await cluster.controller.expire(brokerOf(cluster, values.broker).id),
);

const heartbeat = step(
  24,
  { broker, wants: oneOf('run', 'run', 'run', 'replay', 'fence', 'shut-down'), request: riskyFate },
  async (cluster, { wants, ...values }) => {
    // A delayed heartbeat has the epoch of the process that has sent it.
    const sender = { ...brokerOf(cluster, values.broker) };
    await cluster.network.send(values.request, async () => await cluster.controller.heartbeat(sender, wants));
  },
);

const restart = step(
  14,
  {
    broker,
    how: oneOf('wipe', 'kill', 'clean'),
    expires: oneOf(true, true, true, false),
    request: fate,
    returns: oneOf(true, false),
  },
  async (cluster, values) => {
    const restarted = brokerOf(cluster, values.broker);
    if (values.expires) await cluster.controller.expire(restarted.id);
    cluster.verify();
    await cluster.restart(restarted, values.how, values.request);
    if (values.returns) await cluster.controller.heartbeat(restarted);
  },
);

/** Lets the replaced process of a restarted broker fetch, with its old broker epoch. */
const zombieFetch = step(12, { broker, alterPartition }, async (cluster, values) => {
  const { zombie } = brokerOf(cluster, values.broker);
  if (zombie === undefined) return;
  zombie.known = cluster.controller.partition;
  await cluster.catchUp([zombie], values.alterPartition);
});

/** What may happen while the AlterPartition that adds a follower, or its response, is on its way. */
const meanwhile = {
  async writes(cluster: FakeCluster, follower: Broker) {
    await cluster.append(cluster.leaders[0]);
    await cluster.catchUp(without([...cluster.brokers, ...cluster.brokers], [follower]));
  },
  expires: async ({ controller }: FakeCluster, { id }: Broker) => await controller.expire(id),
  'shuts-down': async ({ controller }: FakeCluster, follower: Broker) =>
    await controller.heartbeat(follower, 'shut-down'),
  async restarts(cluster: FakeCluster, follower: Broker) {
    await cluster.controller.expire(follower.id);
    await cluster.restart(follower, 'wipe', 'sent');
    await cluster.controller.heartbeat(follower);
  },
};

/**
 * A follower is fenced, returns and catches up. Steps that are drawn one by one rarely meet its
 * AlterPartition.
 */
const rejoin = step(
  12,
  {
    follower: between(0, 2),
    delayed: oneOf('request', 'request', 'response'),
    meanwhile: oneOf('writes', 'expires', 'shuts-down', 'restarts'),
  },
  async (cluster, values) => {
    const { controller } = cluster;
    const { replicas, leader } = controller.partition;
    const follower = brokerOf(cluster, nth(without(replicas, [leader]), values.follower)!);
    await controller.expire(follower.id);
    await controller.heartbeat(follower);
    cluster.verify();
    cluster.learnAll();
    await cluster.catchUp([follower, follower, follower], { ...reliable, [values.delayed]: 'delayed' });
    await meanwhile[values.meanwhile](cluster, follower);
    await cluster.network.deliver(0);
  },
);

/**
 * Another member of the ISR becomes the preferred leader, and is elected. Quick moves leave logs that differ
 * in several epochs.
 */
const moveLeader = step(
  20,
  { to: between(0, 1), writes: oneOf(true, true, false) },
  async (cluster, { to, writes }) => {
    const { controller, context } = cluster;
    const { replicas, isr, leader, leaderEpoch } = controller.partition;
    const next = nth(
      isr.filter((id) => id !== leader && controller.stateOf(id) === 'UNFENCED'),
      to,
    );
    if (next === undefined) return;
    controller.edit({ replicas: [next, ...without(replicas, [next])] });
    if (context.offers('controller.electLeader')) await controller.elect('PREFERRED');
    else controller.edit({ leader: next, leaderEpoch: leaderEpoch + 1 });
    cluster.verify();
    const elected = brokerOf(cluster, next);
    cluster.learn(elected);
    if (writes) await cluster.append(elected);
  },
);

const unregister = step(2, { broker }, async (cluster, values) => {
  const { id } = brokerOf(cluster, values.broker);
  await cluster.controller.expire(id);
  cluster.controller.unregister(id);
});

const elect = step(
  10,
  { type: oneOf('PREFERRED', 'PREFERRED', 'UNCLEAN') },
  async ({ controller }, { type }) => await controller.elect(type),
);

/**
 * Begins to replace one replica by a broker that has none. The AlterPartition that adds it to the ISR
 * completes this.
 */
const reassign = step(4, { replaced: between(0, 2) }, async ({ controller, context }, { replaced }) => {
  const { replicas, addingReplicas } = controller.partition;
  if (addingReplicas.length > 0 || !context.offers('controller.alterPartition')) return;
  const [removed, added] = [nth(replicas, replaced)!, brokerIds.find((id) => !replicas.includes(id))!];
  controller.edit({
    replicas: [...without(replicas, [removed]), added, removed],
    addingReplicas: [added],
    removingReplicas: [removed],
  });
});

/**
 * Raises the epochs, as in an old cluster, so that the next ones cross a value such as 2³¹, at which a narrow
 * type fails.
 */
const age = step(6, { brokerEpoch: int64Boundary, epoch: int32Boundary }, async (cluster, values) => {
  cluster.controller.skipTo(values.brokerEpoch - 50, values.epoch - 3);
  cluster.learnAll();
});

/** These requirements count as met only if their situation has occurred in the scenario. */
const conditional = [
  ...(['ELE-033', 'ELE-015', 'GUA-023', 'RAS-003', 'REG-006', 'REG-032', 'ISR-008'] as const),
  ...(['ISR-001', 'ISR-003', 'ISR-004', 'ISR-005', 'ISR-006', 'ISR-007', 'ISR-021', 'ISR-027'] as const),
  ...(['FET-009', 'GUA-019', 'REP-001', 'REP-009', 'REP-010', 'REP-012'] as const),
];

const unconditional = [
  ...(['FEN-001', 'FEN-002', 'FEN-003', 'FEN-004', 'FET-010', 'ISR-010', 'REP-011', 'REP-014'] as const),
  ...(['REG-002', 'REG-003', 'REG-004', 'REG-005', 'REG-031', 'REG-033', 'RSP-014'] as const),
  ...(['ELE-001', 'ELE-002', 'ELE-003', 'ELE-005', 'ELE-006', 'ELE-010', 'ELE-011', 'ELE-012'] as const),
  ...(['ELE-013', 'ELE-020', 'ELE-021', 'ELE-025', 'ELE-026', 'ELE-027', 'ELE-032', 'RAS-004'] as const),
];

/** Builds the steps and checks of the cluster model, with or without eligible leader replicas. */
function modelOf(
  keepsEligibleLeaders: boolean,
): Pick<LibraryModel<State>, 'checks' | 'conditional' | 'showsSteps' | 'steps' | 'begin' | 'end'> {
  const form = stepKind(
    6,
    {
      replicas: oneOf(3, 3, 2),
      minInsyncReplicas: oneOf(2, 2, 1, 3),
      uncleanLeaderElection: oneOf(false, false, true),
    },
    async (state: State, { replicas, minInsyncReplicas, uncleanLeaderElection }) => {
      const settings = {
        minInsyncReplicas: Math.min(minInsyncReplicas, replicas),
        uncleanLeaderElection,
        keepsEligibleLeaders,
      };
      state.cluster = new FakeCluster(state.cluster.context, settings, brokerIds.slice(0, replicas));
    },
  );
  const settings = {
    minInsyncReplicas: keepsEligibleLeaders ? 2 : 1,
    uncleanLeaderElection: false,
    keepsEligibleLeaders,
  };
  return {
    checks: [
      ...conditional,
      ...unconditional,
      ...(keepsEligibleLeaders ? (['ELE-016', 'ELE-029'] as const) : (['ELE-004'] as const)),
    ],
    conditional: [...conditional, 'ELE-004', 'ELE-029'],
    showsSteps: true,
    steps: {
      'new-cluster': form,
      produce,
      fetch,
      'catch-up': catchUp,
      learn,
      wait,
      'time-out': timeOut,
      expire,
      heartbeat,
      restart,
      'zombie-fetch': zombieFetch,
      rejoin,
      'move-leader': moveLeader,
      unregister,
      elect,
      reassign,
      age,
      renumber: verified(renumbering(24)),
      deliver: verified(delivering(36)),
    },
    begin: async (context) => ({ cluster: new FakeCluster(context, settings, [1, 2, 3]) }),
    end: async ({ cluster }) => cluster.verify(),
  };
}

const membershipOperations = [
  'controller.registerBroker',
  'controller.heartbeats',
  'controller.expireSession',
  'controller.alterPartition',
] as const;

export const cluster: LibraryModel<State> = {
  name: 'cluster',
  why: 'A committed record is on every later leader, replicas agree below the high watermark, stale epochs change nothing, and no fenced broker is elected.',
  operations: [],
  anyOperations: [
    ...membershipOperations,
    'controller.electLeader',
    'leader.replicate',
    'follower.applyFetch',
  ],
  ...modelOf(false),
};

export const clusterWithEligibleLeaders: LibraryModel<State> = {
  name: 'cluster-with-eligible-leaders',
  why: 'An eligible leader replica has all committed records, also after brokers have lost their disks.',
  since: '4.1',
  operations: membershipOperations,
  ...modelOf(true),
};
