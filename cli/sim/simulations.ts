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
  /** The transitions that all simulations of this thread have taken so far. */
  readonly coverage: StateCoverage;
}

export interface Simulations {
  readonly jobs: number;
  readonly progress: NonNullable<SimulationOptions['progress']>;
  /** Called after each simulation; false ends the others. */
  readonly ended: (plan: RunPlan, result: SimulationResult) => boolean;
}

/** Runs a simulation for each plan, and returns how often each transition of the state tables was taken. */
export async function runAll(plans: Iterable<RunPlan>, options: Simulations): Promise<StateCoverage> {
  const { jobs, progress, ended } = options;
  if (jobs > 1) return await runOnThreads(plans[Symbol.iterator](), options);
  let coverage: StateCoverage | undefined;
  for (const plan of plans) {
    coverage ??= watchStateTables(plan.mode);
    if (!ended(plan, simulate(plan, { progress }))) break;
  }
  return coverage ?? {};
}

/** Runs the simulations on `jobs` threads, and returns their joined coverage. */
async function runOnThreads(plans: Iterator<RunPlan>, { jobs, ended }: Simulations): Promise<StateCoverage> {
  let isOver = false;
  const next = (): RunPlan | undefined => (isOver ? undefined : plans.next().value);
  const workers = Array.from({ length: jobs }, () => new Worker(workerUrl()));
  const work = async (worker: Worker): Promise<StateCoverage> => {
    let coverage: StateCoverage = {};
    for (let plan = next(); plan !== undefined; plan = next()) {
      worker.postMessage(plan);
      const [answer] = (await once(worker, 'message')) as [Answer];
      coverage = answer.coverage;
      if (!ended(plan, answer.result)) isOver = true;
    }
    return coverage;
  };
  try {
    return (await Promise.all(workers.map(work))).reduce(joinCoverage);
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
}

/** The URL of the worker's module. In the package it lies beside this code, as JavaScript. */
const workerUrl = (): URL =>
  new URL(import.meta.url.endsWith('.ts') ? './sim-worker.ts' : './sim-worker.js', import.meta.url);
