/** The cases `properties/*` for brokers. Each model has a case without faults, and another with faults if it defines any. */
import type { CaseDefinition } from '../case.ts';
import { compaction } from './models/compaction.ts';
import { majorities } from './models/majorities.ts';
import { replicatedCoordinators } from './models/replicated-coordinators.ts';
import type { Model } from './scenarios/model.ts';
import { drawnCase, drawnCaseWithFaults, fixedCase } from './scenarios/model-case.ts';
import { models } from './scenarios/models.ts';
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

export const fixedMajorities: CaseDefinition = fixedCase(majorities, {
  // The former controller has the longer but older log, and must lose the vote.
  'older-log': [
    { do: 'leave-controller', how: 'pause' },
    { do: 'leave-two', how: 'kill', without: 'controller' },
    { do: 'leave-two', how: 'kill', without: 'controller' },
  ],
  // A controller that has lost its majority is needed for the next one.
  'needed-again': [
    { do: 'leave-controller', how: 'kill' },
    { do: 'leave-two', how: 'kill', without: 'last' },
    { do: 'leave-two', how: 'pause', without: 'controller' },
  ],
});

function casesOf(model: Model): CaseDefinition[] {
  const withoutFaults = drawnCase(model, scenarioCounts[model.name]);
  if (!model.faults) return [withoutFaults];
  const withFaults = drawnCaseWithFaults(model);
  // These three models run only with faults.
  if (model === compaction) return [{ ...withFaults, id: withoutFaults.id, axes: withoutFaults.axes! }];
  if (model === majorities) return [fixedMajorities, withFaults];
  if (model === replicatedCoordinators) return [withFaults];
  return [withoutFaults, withFaults];
}

export const propertyCases: readonly CaseDefinition[] = [...models.flatMap(casesOf), situationPairs];
