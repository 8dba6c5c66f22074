/**
 * The case that runs clients through a random scenario of calls and faults, and the cases that repeat saved
 * scenarios.
 *
 * Shape   a drawn scenario that violates a MUST is kept as a file for `--cases`. `ktck fuzz` first shrinks
 *         it, on new topics and processes.
 * Units   real milliseconds.
 */
import { requireAllPerformed } from '../../../properties/scenarios/skipped-steps.ts';
import { type ClientCase, type ClientContext, withNewClient } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import { expectInvariants } from '../invariants/invariants.ts';
import { runScenario, type ScenarioResult } from './run-scenario.ts';
import { shortestFailures, violationIn } from './shortest-failure.ts';
import { drawSteps, type Step, scenarioModel, stepText } from './steps.ts';

const shrinkingMs = 300_000;
/** A failure message lists at most this many steps. Longer scenarios are only in the saved file. */
const shownSteps = 6;

const facts = {
  checks: ['CLT-091', 'CLT-092', 'CLT-001', 'CLT-002'],
  operations: ['consumer.open', 'producer.open', 'producer.send'],
  limitMs: 3 * shrinkingMs,
  checksInvariants: true,
} as const;

const mixedFaults: ClientCase = {
  ...facts,
  id: 'clients/mixed-faults',
  why: 'Producers and a group with drawn settings work under a seeded mix of calls, errors, unusual responses, moves, rebalances and lost connections.',
  async run(context) {
    // Run random steps. If a client violates a MUST, shorten them where the run asks for that, and save them.
    const first = await runScenario(context, await drawSteps(context));
    const kept = violationIn(first) && context.shrinks ? await shrunk(context, first) : [first];
    for (const result of kept) {
      if (violationIn(result)) context.keepScenario({ model: scenarioModel, steps: result.effective });
      judge(context, result);
    }
  },
};

export const mixedCases: readonly ClientCase[] = [mixedFaults];

/** Defines the case that runs a saved scenario for a client. */
export const savedClientCase = (id: string, steps: readonly Step[]): ClientCase => ({
  ...facts,
  id,
  why: `A saved scenario: ${steps.map(stepText).join('; ')}.`,
  async run(context) {
    const result = await runScenario(context, steps);
    judge(context, result);
    if (violationIn(result) === undefined) requireAllPerformed(result.skipped ?? []);
  },
});

/** Searches for shorter scenarios that still fail, until the time for that is up. */
async function shrunk(context: ClientContext, first: ScenarioResult): Promise<ScenarioResult[]> {
  const endMs = performance.now() + shrinkingMs;
  let attempt = 0;
  return await shortestFailures(first, async (steps) => {
    if (performance.now() > endMs) return undefined;
    await context.testBed.clear();
    const earlier = context.testBed.clients.length;
    // The first failure stands, whatever else ends a later attempt.
    return await runScenario(await withNewClient(context, ++attempt), steps).catch(
      (error: Error): ScenarioResult | undefined => {
        const client = context.testBed.clients
          .slice(earlier)
          .find(({ adapterFailure }) => adapterFailure === 'crashed');
        return (
          client && {
            effective: steps,
            violations: [{ requirement: 'CLT-092', consequence: 'crash', client, message: error.message }],
          }
        );
      },
    );
  });
}

/** Reports the violations of a scenario as checks of the case. */
function judge({ expect, testBed }: ClientContext, result: ScenarioResult): void {
  const { violations, effective } = result;
  testBed.blamed ??= (violationIn(result) ?? violations[0])?.client;
  const steps =
    effective.length > shownSteps ? `${effective.length} steps` : effective.map(stepText).join('; ');
  const explained = violations.map((each) => ({ ...each, message: `${each.message} (after ${steps})` }));
  for (const requirement of facts.checks) {
    const found = explained.filter((each) => each.requirement === requirement);
    // A scenario that has failed says nothing about the other requirements.
    if (found.length > 0 || violationIn(result) === undefined) expectNone(expect, requirement, found);
  }
  expectInvariants(expect, explained);
}
