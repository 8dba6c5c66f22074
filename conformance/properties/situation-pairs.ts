import { type CaseDefinition, defineCase } from '../case.ts';
import { missingApis, type SituationName, situationNames, situations } from '../faults/situations.ts';
import { runCells, tableFacts } from '../faults/table.ts';

export const situationPairs: CaseDefinition = defineCase({
  ...tableFacts,
  id: 'properties/situations',
  why: 'Any two faults can coincide. Each seed draws a pair of those that the subject offers.',
  needs: ['crash'],
  optionalAxes: { first: situationNames, second: situationNames, ...tableFacts.optionalAxes },

  async run(context) {
    const { client, axis, offers, random, evidence } = context;
    const offered = situationNames.filter(
      (name) => situations[name].needs.every(offers) && missingApis(client, situations[name]).length === 0,
    );
    const pair = [axis.first, axis.second].map(
      (named) => (named ?? offered[random(offered.length)]) as SituationName,
    );
    evidence(pair.join('+'));
    await runCells(context, pair);
  },
});
