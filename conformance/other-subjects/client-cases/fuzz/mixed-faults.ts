/**
 * The case with drawn steps, and cases from saved scenarios.
 *
 * Shape   a drawn scenario that violates a MUST is kept as a file for `--cases`. `ktck fuzz` first shrinks
 *         it, on new topics and processes.
 * Units   real milliseconds.
 */
import { requireAllPerformed } from '../../../properties/scenarios/skipped-steps.ts';
import { type ClientCase, type ClientContext, withNewClient } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import { expectInvariants } from '../invariants/invariants.ts';
import { type Played, play } from './play.ts';
import { shortestFailures, violationIn } from './shortest-failure.ts';
import { drawSteps, type Step, scenarioModel, stepText } from './steps.ts';

const shrinkingMs = 300_000;
/** More steps are left to the saved file. */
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
    const first = await play(context, await drawSteps(context));
    const kept = violationIn(first) && context.shrinks ? await shrunk(context, first) : [first];
    for (const played of kept) {
      if (violationIn(played)) context.keepScenario({ model: scenarioModel, steps: played.effective });
      judge(context, played);
    }
  },
};

export const mixedCases: readonly ClientCase[] = [mixedFaults];

/** Defines the case that plays a saved scenario for a client. */
export const savedClientCase = (id: string, steps: readonly Step[]): ClientCase => ({
  ...facts,
  id,
  why: `A saved scenario: ${steps.map(stepText).join('; ')}.`,
  async run(context) {
    const played = await play(context, steps);
    judge(context, played);
    if (violationIn(played) === undefined) requireAllPerformed(played.skipped ?? []);
  },
});

/** Searches for shorter scenarios that still fail, until the time for that is up. */
async function shrunk(context: ClientContext, first: Played): Promise<Played[]> {
  const endMs = performance.now() + shrinkingMs;
  let attempt = 0;
  return await shortestFailures(first, async (steps) => {
    if (performance.now() > endMs) return undefined;
    await context.testBed.clear();
    const earlier = context.testBed.clients.length;
    // The first failure stands, whatever else ends a later attempt.
    return await play(await withNewClient(context, ++attempt), steps).catch(
      (error: Error): Played | undefined => {
        const client = context.testBed.clients
          .slice(earlier)
          .find(({ adapterFailure }) => adapterFailure === 'crashed');
        return (
          client && {
            effective: steps,
            findings: [{ requirement: 'CLT-092', consequence: 'crash', client, message: error.message }],
          }
        );
      },
    );
  });
}

/** Reports the findings of a played scenario as checks of the case. */
function judge({ expect, testBed }: ClientContext, played: Played): void {
  const { findings, effective } = played;
  testBed.blamed ??= (violationIn(played) ?? findings[0])?.client;
  const steps =
    effective.length > shownSteps ? `${effective.length} steps` : effective.map(stepText).join('; ');
  const explained = findings.map((each) => ({ ...each, message: `${each.message} (after ${steps})` }));
  for (const requirement of facts.checks) {
    const found = explained.filter((finding) => finding.requirement === requirement);
    // A scenario that has failed says nothing about the other requirements.
    if (found.length > 0 || violationIn(played) === undefined) expectNone(expect, requirement, found);
  }
  expectInvariants(expect, explained);
}
