/**
 * The case with drawn steps, and cases from saved scenarios.
 *
 * Shape   a drawn scenario that violates a MUST is kept as a file for `--cases`. `ktck fuzz` first shrinks it, on new topics and processes.
 * Units   real milliseconds.
 */
import { requirements } from '../../../spec/requirements/index.ts';
import { shrink } from '../../properties/shrink.ts';
import { type ClientCase, type ClientContext, withNewClient } from '../client-case.ts';
import { expectNone } from '../expect-none.ts';
import type { Finding } from './findings.ts';
import { type Played, play } from './play.ts';
import { drawSteps, type Step, scenarioModel, stepText } from './steps.ts';

const mostAttempts = 60;
const shrinkingMs = 300_000;
/** More steps are left to the saved file. */
const shownSteps = 6;

const facts = {
  checks: ['CLT-091', 'CLT-092', 'CLT-001', 'CLT-002'],
  operations: ['consumer.open', 'producer.open', 'producer.send'],
  limitMs: 3 * shrinkingMs,
} as const;

const violationIn = ({ findings }: Played): Finding | undefined =>
  findings.find(({ requirement }) => requirements[requirement].level === 'MUST');

const mixedFaults: ClientCase = {
  ...facts,
  id: 'clients/mixed-faults',
  why: 'Producers and a group work under a seeded mix of errors, unusual responses, moves, rebalances and lost connections.',
  async run(context) {
    const first = await play(context, drawSteps(context.random));
    const played = violationIn(first) && context.shrinks ? await shrunk(context, first) : first;
    if (violationIn(played)) context.keepScenario({ model: scenarioModel, steps: played.effective });
    judge(context, played);
  },
};

export const mixedCases: readonly ClientCase[] = [mixedFaults];

export const savedClientCase = (id: string, steps: readonly Step[]): ClientCase => ({
  ...facts,
  id,
  why: `A saved scenario: ${steps.map(stepText).join('; ')}.`,
  run: async (context) => judge(context, await play(context, steps)),
});

async function shrunk(context: ClientContext, first: Played): Promise<Played> {
  const endMs = performance.now() + shrinkingMs;
  let shortest = first;
  let attempt = 0;
  const stillFails = async (steps: readonly Step[]): Promise<boolean> => {
    if (performance.now() > endMs) return false;
    await context.testBed.clear();
    const fresh = await withNewClient(context, ++attempt);
    // The first failure stands, whatever ends a later attempt.
    const played = await play(fresh, steps).catch(() => undefined);
    if (played === undefined || violationIn(played)?.requirement !== violationIn(first)!.requirement)
      return false;
    shortest = played;
    return true;
  };
  await shrink(first.effective, stillFails, mostAttempts);
  return shortest;
}

function judge({ expect, testBed }: ClientContext, played: Played): void {
  const { findings, effective } = played;
  testBed.blamed = (violationIn(played) ?? findings[0])?.client;
  const steps =
    effective.length > shownSteps ? `${effective.length} steps` : effective.map(stepText).join('; ');
  for (const requirement of facts.checks) {
    const found = findings.filter((finding) => finding.requirement === requirement);
    // A scenario that has failed says nothing about the other requirements.
    if (found.length > 0 || violationIn(played) === undefined)
      expectNone(
        expect,
        requirement,
        found.map(({ message }) => `${message} (after ${steps})`),
      );
  }
}
