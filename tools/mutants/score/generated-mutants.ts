/**
 * `npm run mutants -- --generated`: runs the cases on a sample of mechanical changes, and says which share
 * they find.
 */

import { digest } from '../../../conformance/driver/chance.ts';
import { currentCommit } from '../../../conformance/reports/traceability/measured-commit.ts';
import type { Profile } from '../../../spec/requirements/define.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import { isOfChapter } from './chapters.ts';
import { openJournal, progress } from './journal.ts';
import { drawSample, type SampledMutation } from './sample.ts';
import { type Labels, readLabels, type ScoredMutant, type ScoreRecord, writeScore } from './score-record.ts';
import type { ScoreRequest } from './score-request.ts';
import { type Score, zooKeeperCode } from './scores.ts';
import { type Candidate, type Finding, isFound, Search } from './search.ts';
import { nameOf, Trials } from './trials.ts';

type SampleRequest = ScoreRequest & { readonly score: Score };

/** What the cases did with a sample. */
type Outcome = Pick<ScoreRecord, 'caseRuns' | 'unusable' | 'mutants'>;

/** Returns the exit code: 1 if a mutant survives that is not labelled as unobservable. */
export async function runGenerated(request: SampleRequest): Promise<number> {
  const { score, size, seed, only } = request;
  progress('Listing the mutations of the reference; the first time takes about a minute.');
  const { population, sample } = await drawSample(size, seed, score.changes);
  const chosen = sample.filter(({ id, file }) => id.includes(only) || file.includes(only));
  if (chosen.length === 0) {
    progress(`No mutant of this sample has '${only}' in its id or path.`);
    return 64;
  }
  const outcome = score.exampleProfiles
    ? await searchByProfile(request, chosen, score.exampleProfiles)
    : await search(request, chosen);
  for (const line of outcome.unusable)
    progress(`left out, because it does not pass without mutants: ${line}`);
  if (request.isWritten) {
    const path = writeScore(score, { commit: currentCommit(), seed, population, ...outcome });
    progress(`Wrote ${path}.`);
  }
  const repeating = `npm run mutants -- ${score.flags} --sample ${size} --seed ${seed} --only ID`;
  return report(outcome.mutants, readLabels(score), repeating);
}

async function search(
  { cases, jobs, isContinued }: SampleRequest,
  mutations: readonly SampledMutation[],
  exampleProfiles?: readonly Profile[],
): Promise<Outcome> {
  const name = digest([...[...mutations, ...cases].map(({ id }) => id), ...(exampleProfiles ?? [])].join());
  const journal = openJournal(name.slice(0, 8), isContinued);
  const running = new Search(new Trials({ journal, jobs, mutations, exampleProfiles }), cases, progress);
  const findings = await running.run(
    mutations.map((each) => candidateOf(each, exampleProfiles !== undefined)),
  );
  const mutants = mutations.map((mutation) => scored(mutation, findings.get(mutation.id)!));
  return { caseRuns: running.baselines.length, unusable: running.unusable, mutants };
}

/** Claims one more profile in each step, and runs its cases on the mutants that have survived so far. */
async function searchByProfile(
  request: SampleRequest,
  mutations: readonly SampledMutation[],
  profiles: readonly Profile[],
): Promise<Outcome> {
  const mutants = new Map<string, ScoredMutant>();
  const unusable: string[] = [];
  let caseRuns = 0;
  for (const [at, profile] of profiles.entries()) {
    const cases = request.cases.filter(({ checks }) =>
      checks.some((id) => requirements[id].profile === profile),
    );
    const open = mutations.filter(({ id }) => mutants.get(id)?.profile === undefined);
    progress(`The profile ${profile}: ${cases.length} cases, ${open.length} mutants.`);
    const outcome = await search({ ...request, cases }, open, profiles.slice(0, at + 1));
    for (const mutant of outcome.mutants) {
      if (isFound(mutant)) mutants.set(mutant.id, { ...mutant, profile });
      else if (mutant.by !== undefined || (mutants.get(mutant.id)?.result ?? 'unreached') === 'unreached')
        mutants.set(mutant.id, mutant);
    }
    unusable.push(...outcome.unusable);
    caseRuns += outcome.caseRuns;
  }
  return { caseRuns, unusable: [...new Set(unusable)], mutants: [...mutants.values()] };
}

export function candidateOf(
  { id, file, chapter, requirements: named }: SampledMutation,
  hasOneMode: boolean,
): Candidate {
  return {
    id,
    ...(hasOneMode && { mode: zooKeeperCode.test(file) ? 'zk' : 'kraft' }),
    relevance: ({ checks }) => {
      const rank = named.findIndex((each) => (checks as readonly string[]).includes(each));
      if (rank >= 0) return rank < 2 ? 100 : 25;
      return chapter && checks.some((checked) => isOfChapter(chapter, checked)) ? 10 : 1;
    },
  };
}

function scored(mutation: SampledMutation, finding: Finding): ScoredMutant {
  const { id, file, line, operator, from, to } = mutation;
  const chapter = mutation.chapter?.name ?? null;
  const mutant = { id, chapter, file, line, operator, from, to, result: finding.result };
  return 'by' in finding ? { ...mutant, by: nameOf(finding.by) } : mutant;
}

function report(mutants: readonly ScoredMutant[], labels: Labels, repeating: string): number {
  const survivors = mutants.filter((mutant) => !isFound(mutant));
  const open = survivors.filter(({ id }) => labels[id]?.observable !== false);
  const oneLine = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 160);
  for (const { id, file, line, from, to, result, by } of open) {
    const how = by === undefined ? result : `${result} in ${by}`;
    process.stdout.write(`survived: ${id} ${file}:${line} (${how})\n  ${oneLine(from)}  →  ${oneLine(to)}\n`);
  }
  const found = mutants.length - survivors.length;
  const unobservable = survivors.length - open.length;
  process.stdout.write(
    `${found} of ${mutants.length} mutants are found; ${unobservable} others are labelled as unobservable.\n`,
  );
  if (open.length === 0) return 0;
  process.stdout.write(`To run one again: ${repeating}\n`);
  return 1;
}
