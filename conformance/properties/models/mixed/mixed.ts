/**
 * One workload with all features at once, and an audit after each fault: bugs live where two features meet.
 *
 * Shape   `mixed` has three replicas, `mixed-on-one-broker` one. Both hold for any way to replicate.
 */
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { Brokers } from '../../../testkit/cluster/brokers.ts';
import { partitionApis } from '../../../testkit/cluster/partition-requests.ts';
import { type Model, type Stage, stepKind } from '../../scenarios/model.ts';
import { repair, type State } from './fault-phases.ts';
import { auditWithEachStopped, brokerFaults, clusterFaults, replaceReplicas } from './faults.ts';
import { Replicas } from './replicas.ts';
import { afterLoss, afterMove, afterRestart, type Rules, undisturbed } from './rules.ts';
import { Workload } from './workload.ts';
import { workloadSteps } from './workload-steps.ts';

const idsOf = (...all: readonly Rules[]): RequirementId[] => [
  ...new Set(all.flatMap((rules) => Object.values(rules))),
];

/** The requirements of these rules that the others do not have. */
const added = (rules: Rules, ...others: readonly Rules[]): RequirementId[] =>
  idsOf(rules).filter((id) => !idsOf(...others).includes(id));

const checks: readonly RequirementId[] = [
  ...idsOf(undisturbed),
  ...(['PRD-007', 'FET-001', 'FET-010', 'FET-016', 'FET-021', 'OLE-001', 'OLE-003'] as const),
  ...(['LOF-001', 'LOF-003', 'LOF-004', 'LOF-005', 'LOF-008', 'LOF-017', 'IDX-008'] as const),
  ...(['MARK-007', 'MARK-008', 'MARK-021', 'MARK-023', 'TXN-002', 'TXN-042'] as const),
  ...(['DRC-001', 'DRC-004', 'RET-002', 'RET-005', 'CMP-001', 'CMP-002', 'CMP-009'] as const),
];

async function begin(stage: Stage, replicationFactor: number): Promise<State> {
  const configs = replicationFactor === 1 ? stage.durable : {};
  const workload = await Workload.open({ ...stage, brokers: new Brokers(stage), replicationFactor, configs });
  return { stage, workload, replicas: new Replicas(workload), repairs: [] };
}

/** The open transactions are committed in between, so that nothing stays hidden behind them. */
async function end(state: State): Promise<void> {
  const { workload, replicas } = state;
  await workload.auditLogs();
  for (const writer of workload.transactional) await writer.end(true);
  await replicas.audit();
}

const common = {
  apis: partitionApis,
  since: '2.7',
  hasFreeAnswers: true,
  limits: { attempts: 24, newStarts: 1, lastStepMs: 40_000 },
  async restore(state: State): Promise<void> {
    await repair(state);
    await state.workload.deleteTopics();
  },
};

/** Cleanings and deletions should happen within a scenario. */
const optionalConfig = {
  'log.cleaner.backoff.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '200',
};

export const mixed: Model<State> = {
  ...common,
  name: 'mixed',
  why: 'With any leader and after any fault, responses are consistent with all that clients have written, deleted and committed.',
  checks: [...checks, ...added(afterMove, undisturbed), 'GUA-004', 'GUA-023'],
  nodes: 3,
  steps: {
    ...workloadSteps,
    'move-leaders': stepKind(2, {}, async ({ replicas }: State) => await replicas.moveLeaders()),
    'replace-replicas': replaceReplicas,
  },
  faults: {
    checks: [
      ...added(afterLoss(), afterMove),
      'GUA-009',
      'GUA-064',
      'GUA-012',
      'GUA-016',
      'GUA-017',
      'GUA-018',
      'GUA-022',
      'ISR-020',
    ],
    steps: clusterFaults,
    optionalConfig,
  },
  begin: async (stage) => await begin(stage, 3),
  async end(state) {
    await end(state);
    if (state.stage.hasFaults && !state.replicas.movesLeaders) await auditWithEachStopped(state);
    await state.workload.deleteTopics();
  },
};

export const mixedOnOneBroker: Model<State> = {
  ...common,
  name: 'mixed-on-one-broker',
  why: 'After any restart, responses are consistent with all that clients have written, deleted and committed.',
  checks,
  steps: { ...workloadSteps, audit: stepKind(1, {}, async ({ replicas }: State) => await replicas.audit()) },
  faults: {
    checks: [...added(afterRestart('RCV-001'), undisturbed), 'LOG-012'],
    steps: brokerFaults,
    optionalConfig,
  },
  async begin(stage) {
    const state = await begin(stage, stage.client.replicationFactor);
    state.replicas.movesLeaders = false;
    return state;
  },
  async end(state) {
    await end(state);
    await state.workload.deleteTopics();
  },
};
