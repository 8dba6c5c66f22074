/**
 * The cases that only `ktck soak` has: they keep a cluster under a steady load (`load.ts`), with or without
 * kills. They are no part of the suite, and a run gets one by naming its id.
 */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import type { CaseContext, CaseDefinition } from '../case.ts';
import type { Operation } from '../judging/history/operations.ts';
import { faultRounds } from '../properties/models/fault-rounds.ts';
import { roundsCase } from '../properties/scenarios/rounds-case.ts';
import { partitionApis } from '../testkit/cluster/partition-requests.ts';
import { fewestForFailover, type Load, loadConfig, type Outage, underLoad } from './load.ts';

/** How long a load goes on, and where it reports its progress. */
export interface LoadPlan {
  /** The most faults. On a running cluster, each stands for six seconds in which the user may cause one. */
  readonly faults: number;
  /** The least number of records that are acknowledged before the last fault. */
  readonly records: number;
  /** After this time no further fault begins. */
  readonly ms?: number;
  /** After its abort no further fault begins either. */
  readonly end?: AbortSignal;
  readonly record?: ((operation: Operation) => void) | undefined;
  readonly tell?: (line: string) => void;
}

export const usualPlan = { faults: 5, records: 20_000 } as const satisfies LoadPlan;

const restMs = 6_000;
/**
 * The load ends when its history has so many entries. Each takes about 1 kB, together with what the runner
 * keeps.
 */
const mostInHistory = 120_000;

/** The fields that all cases with a load share. */
export const loadFacts = {
  why: 'Some bugs need much data, or a fault that meets requests under way.',
  checks: [...ofAcknowledgedData, 'FET-047'],
  apis: partitionApis,
  isDrawn: true,
  isOpenEnded: true,
} satisfies Partial<CaseDefinition>;

/** Injects the faults of a plan under load. `inject` returns what it has done. */
async function runPlan(
  context: CaseContext,
  plan: LoadPlan,
  inject: (load: Load, number: number) => Promise<string>,
): Promise<void> {
  const { evidence, openEnded } = context;
  // The faults count as rounds, so that `ktck verify` repeats as many as a failure took.
  const faults = Math.max(plan.faults, openEnded?.leastRounds ?? 0);
  const endMs = performance.now() + (plan.ms ?? Infinity);

  await underLoad(context, { name: 'load', record: plan.record }, async (load) => {
    const { history } = load;
    for (let number = 1; number <= faults; number++) {
      const records = plan.ms === undefined ? (plan.records * number) / faults : plan.records;
      await load.untilWritten(records, plan.end);
      if (plan.end?.aborted) return;

      const happened = await inject(load, number);
      evidence('rounds');
      plan.tell?.(`${number}. ${happened}; ${history.total.toLocaleString('en-US')} records acknowledged`);

      const hasWrongData = history.mayHaveLoss || Boolean(openEnded?.findings());
      if (hasWrongData || history.size >= mostInHistory || performance.now() >= endMs) return;
    }
  });
}

/** Returns the hardest fault that the subject offers. */
function outageOf({ offers }: CaseContext): Outage {
  if (offers('kill')) return 'kill';
  if (offers('pause')) return 'pause';
  return offers('isolate') || offers('partition') ? 'isolate' : 'stop';
}

/** Defines the case that kills nodes under load: a leader, and every second time the active controller. */
export const killsCase = (nodes: number, plan: LoadPlan = usualPlan): CaseDefinition => ({
  ...loadFacts,
  id: `soak/kills-on-${nodes}`,
  nodes,
  destructive: true,
  optionalConfig: loadConfig,
  run: (context) =>
    runPlan(context, plan, async (load, number) => {
      const how = outageOf(context);
      const controller = number % 2 === 0 && how === 'kill' ? await load.activeController() : undefined;
      const node = controller ?? (await load.someLeader());
      await load.outage(how, node);
      return `${how} of node ${node}`;
    }),
});

/** Defines the case that only keeps a running cluster under load, while its user causes faults. */
export const loadCase = (plan: LoadPlan = usualPlan): CaseDefinition => ({
  ...loadFacts,
  id: 'soak/load',
  run: (context) =>
    runPlan(context, plan, async (load) => {
      await load.rest(restMs);
      await load.untilWritten();
      return 'load without a fault by ktck';
    }),
});

/** Returns the rounds of faults on this number of brokers: the case of the suite, if it has one. */
export function roundsOn(nodes: number): CaseDefinition {
  const modelOn = (count: number) => faultRounds.find((model) => (model.nodes ?? 1) === count);
  const own = modelOn(nodes);
  return own
    ? roundsCase(own)
    : { ...roundsCase(modelOn(fewestForFailover)!), id: `soak/rounds-on-${nodes}`, nodes };
}

/** Returns the case of a soak with this id, in its usual size. */
export function soakCaseNamed(id: string): CaseDefinition | undefined {
  const nodes = Number(/-on-([1-9]\d?)$/.exec(id)?.[1] ?? 1);
  return [loadCase(), killsCase(nodes), roundsOn(nodes)].find((each) => each.id === id);
}
