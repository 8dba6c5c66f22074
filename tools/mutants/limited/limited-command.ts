/**
 * `npm run mutants -- --limited`: checks the verdicts on limited brokers. The exit code is 1 if one of them
 * has a problem.
 */

import { loadMutants } from '../../../adapters/reference/mutant-adapter.ts';
import {
  drawableLimitations,
  drawLimitations,
  limitationForms,
  limitationNamed,
} from '../../../conformance/mutants/messages/catalogue.ts';
import { loadSuite } from '../../../conformance/runner/suite.ts';
import { withCompileCache } from '../../compile-cache.ts';
import { flags, numberOf, usageError } from '../command-line.ts';
import { say, tryBugs } from '../try-bugs.ts';
import { usesOf } from './case-uses.ts';
import { checkLimited } from './check-limited.ts';
import { writeCorrections } from './expected-verdicts.ts';
import { runnableCases } from './limited-run.ts';
import { drawOf, tryDraw } from './many-faults.ts';

const firstSeed = numberOf('seed', 1);
const sizes = {
  cases: numberOf('cases', 4, 0),
  mutants: numberOf('mutants', 1, 0),
};
const brokersOf = (seed: number): number => numberOf('brokers', seed % 2 === 1 ? 3 : 1);
const seeds = Array.from({ length: numberOf('count', 10) }, (_, at) => firstSeed + at);
const combinations =
  (flags.alone ? drawableLimitations : flags.only)?.map((names) => names.split(',')) ??
  seeds.map((seed) => drawLimitations(seed));
const unknown = combinations.flat().find((name) => !limitationNamed(name));
if (unknown !== undefined)
  usageError(`There is no limitation "${unknown}"; choose from ${limitationForms.join(', ')}.`);
if (flags.write && combinations.some(({ length }) => length > 1))
  usageError('--write needs --alone, or --only with one limitation.');

async function checkCombinations(): Promise<boolean> {
  const uses = await usesOf(await loadSuite(), '.ktck/limited-uses.json');
  const allMutants = await loadMutants();
  const draws = combinations.map((names, at) => ({
    names,
    seed: firstSeed + at,
    brokers: brokersOf(firstSeed + at),
  }));
  const results = await tryBugs(
    draws,
    async ({ seed, ...broker }) => {
      const result = await checkLimited(broker, uses, allMutants, { seed, ...sizes });
      if (flags.write) writeCorrections(broker.names[0]!, result.corrections);
      return result;
    },
    {
      lines: ({ problems, cases, leftOut, mutants }, { seed, brokers, names }) => [
        `--seed ${seed} --brokers ${brokers} --only ${names}: ${cases} cases, ${leftOut} left out, ${mutants} mutants`,
        ...problems,
      ],
    },
  );
  const sound = results.filter(({ problems }) => problems.length === 0).length;
  say(`${sound} of ${combinations.length} limited brokers have no problem in their sample.`);
  return sound === combinations.length;
}

async function checkManyFaults(): Promise<boolean> {
  const [cases, mutants] = [await runnableCases(await loadSuite()), await loadMutants()];
  const draws = seeds.map((seed) => ({ ...drawOf(seed, brokersOf(seed), cases, mutants), seed }));
  const results = await tryBugs(draws, tryDraw, {
    lines({ place, entries, miss, falseLosses }, { seed, ...draw }) {
      const problems = [
        ...(miss ? [`hidden: ${miss}`] : []),
        ...falseLosses.map((loss) => `false loss: ${loss}`),
      ];
      return [
        `--many-faults --seed ${seed} --count 1 --brokers ${draw.brokers}: ${draw.mutant.id} is ${place ? `entry ${place}` : 'in none'} of ${entries}`,
        ...(problems.length > 0 ? [...problems, `with ${draw.names}`] : []),
      ];
    },
  });
  const shown = results.filter(({ miss }) => !miss).length;
  const withLoss = results.filter(({ falseLosses }) => falseLosses.length > 0).length;
  say(
    `${shown} of ${seeds.length} draws show the mutant as new among the first three entries; ${withLoss} report a loss without it.`,
  );
  return shown >= 0.9 * seeds.length && withLoss === 0;
}

export async function runLimitedBrokers(): Promise<number> {
  // For the threads of the mutants.
  Object.assign(process.env, withCompileCache());
  return (await (flags['many-faults'] ? checkManyFaults() : checkCombinations())) ? 0 : 1;
}
