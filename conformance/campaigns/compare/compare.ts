/**
 * Sends the same drawn steps to two subjects, and finds for each cause of a difference a few steps that show it.
 *
 * Shape   both get the same names and the versions that both have. No verdict is given: either subject may be right, or both.
 */

import { chanceOf } from '../../driver/chance.ts';
import { commonRange } from '../../driver/ranges.ts';
import type { Session } from '../../driver/session.ts';
import { drawSteps, shrinkSteps } from '../../properties/scenarios/draw.ts';
import { type Model, type Scenario, type Step, scenarioOf } from '../../properties/scenarios/model.ts';
import { answersOf } from './answers.ts';
import { type Difference, differencesOf } from './differences.ts';

export interface Comparison {
  readonly sessions: readonly [Session, Session];
  readonly models: readonly Model[];
  /** For each model. */
  readonly sequences: number;
  readonly seed: number;
  /** The beginning of all names. */
  readonly prefix: string;
  isAccepted(cause: string): boolean;
  progress(line: string): void;
}

export interface Finding extends Difference {
  /** The number of sequences with this cause. */
  sequences: number;
  readonly scenario: Scenario;
}

export interface Compared {
  readonly findings: readonly Finding[];
  readonly accepted: ReadonlySet<string>;
  /** The number of requests that both subjects answered. */
  readonly requests: number;
  /** One sentence for each model that could not be played to its end. */
  readonly gaps: readonly string[];
}

const mostAttempts = 40;

/** The session offers only what the other one has too. */
const narrowed = (session: Session, other: Session): Session => ({
  ...session,
  common: (api) => commonRange(session.common(api), other.common(api)),
});

export async function compare(comparison: Comparison): Promise<Compared> {
  const { sessions, models, sequences, seed, prefix, isAccepted, progress } = comparison;
  const both = [narrowed(sessions[0], sessions[1]), narrowed(sessions[1], sessions[0])];
  const findings = new Map<string, Finding>();
  const accepted = new Set<string>();
  const gaps: string[] = [];
  let [attempt, requests] = [0, 0];

  const playOnBoth = async (model: Model, steps: readonly Step[]) => {
    const play = { model, steps, attempt: attempt++ };
    const [first, second] = await Promise.all(both.map(async (each) => await answersOf(each, prefix, play)));
    return { plays: [first!, second!], differences: differencesOf(first!.answers, second!.answers) };
  };

  const shortened = async (model: Model, steps: readonly Step[], first: Difference): Promise<Finding> => {
    let difference = first;
    const stillDiffers = async (part: readonly Step[]): Promise<boolean> => {
      const again = (await playOnBoth(model, part)).differences.get(first.cause);
      difference = again ?? difference;
      return again !== undefined;
    };
    const shortest = await shrinkSteps(model, steps.slice(0, first.step + 1), stillDiffers, mostAttempts);
    return {
      ...difference,
      sequences: 0,
      scenario: scenarioOf(model, shortest),
    };
  };

  for (const model of models) {
    const lacking = Object.entries(model.apis).find(([api, min]) => (both[0]!.common(api)?.max ?? -1) < min);
    if (lacking)
      gaps.push(`${model.name}: the subjects have no common version of ${lacking[0]} from ${lacking[1]} on.`);
    for (let sequence = 1; sequence <= sequences && !lacking; sequence++) {
      progress(`${model.name}: sequence ${sequence} of ${sequences}`);
      const drawn = await drawSteps(model, chanceOf(seed, `${model.name} ${sequence}`)(2 ** 31), false);
      const steps = drawn.filter((step) => !model.steps[step.do]!.hasFreeAnswers);
      const { plays, differences } = await playOnBoth(model, steps);
      requests += [...plays[0]!.answers.keys()].filter((key) => plays[1]!.answers.has(key)).length;
      for (const [cause, difference] of differences) {
        if (isAccepted(cause)) accepted.add(cause);
        else {
          if (!findings.has(cause)) findings.set(cause, await shortened(model, steps, difference));
          findings.get(cause)!.sequences += 1;
        }
      }
      const at = plays.findIndex(({ interruption }) => interruption !== undefined);
      if (at < 0) continue;
      gaps.push(`${model.name} ended early on ${both[at]!.subject.address}: ${plays[at]!.interruption}.`);
      break;
    }
  }
  return { findings: [...findings.values()], accepted, requests, gaps };
}
