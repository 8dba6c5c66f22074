/**
 * The mixed models: random steps of all kinds of clients on four differently configured partitions, with
 * faults between them. Many bugs need two features together, such as transactions and compaction.
 *
 * `mixed` has three replicas, `mixed-on-one-broker` one. Both hold for any way to replicate.
 */

import { moveLeaders, toNext } from '../../../faults/injection/moves.ts';
import { brokerChecks, faultChecks, frequentWork, workloadChecks } from '../../../faults/situation-cases.ts';
import { situations } from '../../../faults/situation-table.ts';
import { onOneBroker, states } from '../../../faults/state-table.ts';
import { afterRestart, idsOf, mayViolate } from '../../../faults/workload/rules.ts';
import type { State } from '../../../faults/workload/state.ts';
import { Workload } from '../../../faults/workload/workload.ts';
import { partitionApis } from '../../../testkit/cluster/partition-requests.ts';
import { between } from '../../scenarios/fields.ts';
import { type Model, type ScenarioContext, stepKind } from '../../scenarios/model.ts';
import { brokerFaults, clusterFaults, noSituation, runAtLeader } from './faults.ts';
import { workloadSteps } from './workload-steps.ts';

/** The states in which the four partitions are prepared. Steps name a partition by its index in this list. */
const mixedStates = ['transactions', 'trimmed', 'compacted', 'limited'].map(
  (wanted) => states.find(({ name }) => name === wanted)!,
);

/** Creates the topics and opens the clients of the mixed workload. */
async function begin(
  context: ScenarioContext,
  wanted: readonly State[],
  replicationFactor: number,
): Promise<Workload> {
  const workload = new Workload(context);
  const topics = await workload.topics.create(wanted, () => ({ partitions: 1, replicationFactor }));
  if (topics.length < wanted.length) context.untestable('the subject refuses a topic of the mixed workload');
  for (const topic of topics) workload.add(topic, topic.partitions[0]!);
  await workload.openClients(topics[0]!.partitions[0]!.leader);
  return workload;
}

const common = {
  apis: partitionApis,
  since: '2.4',
  mayViolate,
  limits: { attempts: 24, newStarts: 1, lastStepMs: 40_000 },
  async end(workload: Workload): Promise<void> {
    await runAtLeader(workload, workload.movesLeaders ? situations['moved-leader'] : noSituation, {
      isShort: true,
    });
  },
  /** The topics of earlier attempts would slow down the later ones. */
  discard: async (workload: Workload): Promise<unknown> => await workload.topics.delete(),
} satisfies Partial<Model<Workload>>;

export const mixed: Model<Workload> = {
  ...common,
  name: 'mixed',
  why: 'With any leader and after any fault, responses are consistent with all that clients have written, deleted and committed.',
  checks: [...workloadChecks, 'MARK-023'],
  nodes: 3,
  steps: {
    ...workloadSteps,
    'move-leaders': stepKind(2, {}, async (workload: Workload) => void (await moveLeaders(workload, toNext))),
    'replace-replicas': stepKind(1, { broker: between(0, 2) }, async (workload: Workload, { broker }) => {
      await runAtLeader(workload, situations['added-replica'], { victim: workload.brokers.running[broker]! });
    }),
  },
  faults: { checks: faultChecks, steps: clusterFaults, inShortForm: 2, optionalConfig: frequentWork },
  begin: async (context) => await begin(context, mixedStates, 3),
};

export const mixedOnOneBroker: Model<Workload> = {
  ...common,
  name: 'mixed-on-one-broker',
  why: 'After any restart, responses are consistent with all that clients have written, deleted and committed.',
  checks: [...brokerChecks, 'MARK-023'],
  steps: {
    ...workloadSteps,
    audit: stepKind(1, {}, async (workload: Workload) => await runAtLeader(workload, noSituation)),
  },
  faults: {
    checks: idsOf(afterRestart('RCV-001'), afterRestart('LOG-012')).filter(
      (id) => !brokerChecks.includes(id),
    ),
    steps: brokerFaults,
    needsFlush: true,
    inShortForm: 2,
    optionalConfig: frequentWork,
  },
  async begin(context) {
    const single = mixedStates.map((state) => onOneBroker(state, context.durable));
    const workload = await begin(context, single, context.client.replicationFactor);
    workload.movesLeaders = false;
    return workload;
  },
};
