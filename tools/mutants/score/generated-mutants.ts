/** `npm run mutants -- --generated`: runs the cases on a sample of mechanical changes, and says which share they find. */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { digest } from '../../../conformance/driver/chance.ts';
import { currentCommit } from '../../../conformance/ledger/measured-commit.ts';
import { isOfChapter } from './chapters.ts';
import { openJournal, progress } from './journal.ts';
import { drawSample, type SampledMutation } from './sample.ts';
import { readLabels, type ScoredMutant, writeScore } from './score-record.ts';
import { type Candidate, type Finding, isFound, Search } from './search.ts';
import { nameOf, Trials } from './trials.ts';

export interface SampleRequest {
  readonly size: number;
  readonly seed: number;
  /** A part of the id or of the path of the mutants to run. */
  readonly only: string;
  readonly cases: readonly CaseDefinition[];
  readonly jobs: number;
  readonly isContinued: boolean;
  readonly isWritten: boolean;
}

/** Returns the exit code: 1 if a mutant survives that is not labelled as unobservable. */
export async function runGenerated(request: SampleRequest): Promise<number> {
  const { size, seed, only, cases, jobs } = request;
  progress('Listing the mutations of the reference; the first time takes about a minute.');
  const { population, sample } = await drawSample(size, seed);
  const chosen = sample.filter(({ id, file }) => id.includes(only) || file.includes(only));
  if (chosen.length === 0) {
    progress(`No mutant of this sample has '${only}' in its id or path.`);
    return 64;
  }
  const name = digest([...chosen, ...cases].map(({ id }) => id).join()).slice(0, 8);
  const journal = openJournal(name, request.isContinued);
  const search = new Search(new Trials({ journal, jobs, mutations: chosen }), cases, progress);
  const findings = await search.run(chosen.map(candidateOf));
  const mutants = chosen.map((mutation) => scored(mutation, findings.get(mutation.id)!));
  const { unusable, baselines } = search;
  for (const line of unusable) progress(`left out, because it does not pass without mutants: ${line}`);
  if (request.isWritten)
    writeScore({ commit: currentCommit(), seed, population, caseRuns: baselines.length, unusable, mutants });
  return report(mutants, `npm run mutants -- --generated --sample ${size} --seed ${seed} --only ID`);
}

function candidateOf({ id, chapter, requirements }: SampledMutation): Candidate {
  return {
    id,
    relevance: ({ checks }) => {
      const rank = requirements.findIndex((named) => (checks as readonly string[]).includes(named));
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

function report(mutants: readonly ScoredMutant[], repeating: string): number {
  const labels = readLabels();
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
