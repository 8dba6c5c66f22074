/**
 * The case that injects two random faults together, and then checks partitions in many states. Each fault is
 * a *situation* of `situation-table.ts`. A default run has only the few fixed pairs of that table.
 */
import { type CaseDefinition, defineCase } from '../case.ts';
import { runNamedSituations, situationFacts } from '../faults/situation-cases.ts';
import { missingApis, type SituationName, situationNames, situations } from '../faults/situation-table.ts';

export const situationPairs: CaseDefinition = defineCase({
  ...situationFacts,
  id: 'properties/situations',
  why: 'Any two faults can coincide. Each seed draws a pair of those that the subject offers.',
  needs: ['kill'],
  optionalAxes: { first: situationNames, second: situationNames, ...situationFacts.optionalAxes },

  async run(context) {
    const { client, axis, offers, random, evidence } = context;
    const offered = situationNames.filter(
      (name) => situations[name].needs.every(offers) && missingApis(client, situations[name]).length === 0,
    );
    const pair = [axis.first, axis.second].map(
      (named) => (named ?? offered[random(offered.length)]) as SituationName,
    );
    evidence(pair.join('+'));
    await runNamedSituations(context, pair);
  },
});
