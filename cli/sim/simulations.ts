/**
 * Runs many simulations, in this thread or on worker threads.
 *
 * Errors  an exception of a simulation is a bug of ktck, and ends all of them.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { RunPlan } from '../../reference/simulation/run-plan.ts';
import {
  type SimulationOptions,
  type SimulationResult,
  simulate,
} from '../../reference/simulation/simulation.ts';
import {
  joinCoverage,
  type StateCoverage,
  watchStateTables,
} from '../../reference/simulation/state-coverage.ts';

interface Answer {
  readonly result: SimulationResult;
  /** Of all simulations of this thread so far. */
  readonly coverage: StateCoverage;
}

export interface Simulations {
  readonly jobs: number;
  readonly progress: NonNullable<SimulationOptions['progress']>;
  /** Called after each simulation; false ends the others. */
  readonly ended: (plan: RunPlan, result: SimulationResult) => boolean;
}

/** Returns how often each transition of the state tables was taken. */
export async function runAll(plans: readonly RunPlan[], options: Simulations): Promise<StateCoverage> {
  const { jobs, progress, ended } = options;
  if (jobs > 1 && plans.length > 1) return await runOnThreads(plans, options);
  const coverage = watchStateTables(plans[0]!.mode);
  for (const plan of plans) if (!ended(plan, simulate(plan, { progress }))) break;
  return coverage;
}

async function runOnThreads(plans: readonly RunPlan[], { jobs, ended }: Simulations): Promise<StateCoverage> {
  const waiting = [...plans];
  const workers = Array.from({ length: Math.min(jobs, plans.length) }, () => new Worker(workerUrl()));
  const work = async (worker: Worker): Promise<StateCoverage> => {
    let coverage: StateCoverage = {};
    for (let plan = waiting.shift(); plan !== undefined; plan = waiting.shift()) {
      worker.postMessage(plan);
      const [answer] = (await once(worker, 'message')) as [Answer];
      coverage = answer.coverage;
      if (!ended(plan, answer.result)) waiting.length = 0;
    }
    return coverage;
  };
  try {
    return (await Promise.all(workers.map(work))).reduce(joinCoverage);
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}

/** In the package it lies beside this code, as JavaScript. */
const workerUrl = (): URL =>
  new URL(import.meta.url.endsWith('.ts') ? './sim-worker.ts' : './sim-worker.js', import.meta.url);
