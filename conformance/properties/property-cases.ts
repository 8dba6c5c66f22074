/**
 * The cases `properties/*` for brokers. Each model has a case without faults, and another with faults if it
 * defines any.
 */
import type { CaseDefinition } from '../case.ts';
import { fixedAdministration } from './fixed-administration.ts';
import { compaction } from './models/compaction.ts';
import { majorities } from './models/fault-rounds.ts';
import { replicatedCoordinators } from './models/replicated-coordinators.ts';
import type { Model } from './scenarios/model.ts';
import { drawnCase, drawnCaseWithFaults } from './scenarios/model-case.ts';
import { models } from './scenarios/models.ts';
import { roundsCase } from './scenarios/rounds-case.ts';
import { situationPairs } from './situation-pairs.ts';

/** By model, how many scenarios its case without faults draws, unless that is the default. */
const scenarioCounts: Readonly<Record<string, number>> = {
  administration: 1,
  'administration-on-one-broker': 1,
  mixed: 1,
  'mixed-on-one-broker': 1,
  'one-partition': 5,
  'replicated-partition': 2,
  requests: 1,
  'tiered-partition': 2,
  'tiered-replicas': 1,
};

/** Defines the cases of a model: without faults, with faults, or both. */
function casesOf(model: Model): CaseDefinition[] {
  if (model === majorities) return [];
  if (model.isOpenEnded) return [roundsCase(model)];
  const withoutFaults = drawnCase(model, scenarioCounts[model.name]);
  if (!model.faults) return [withoutFaults];
  const withFaults = drawnCaseWithFaults(model);
  // These two models run only with faults.
  if (model === compaction) return [{ ...withFaults, id: withoutFaults.id, axes: withoutFaults.axes! }];
  if (model === replicatedCoordinators) return [withFaults];
  return [withoutFaults, withFaults];
}

export const propertyCases: readonly CaseDefinition[] = [
  ...models.flatMap(casesOf),
  fixedAdministration,
  situationPairs,
];
