/**
 * Runs cases on listed bugs, with the means of a subject file.
 *
 * Shape   a bug has no switch, so no run shows which cases reach it. A case therefore runs without bugs only
 *         after it has not passed with them.
 */
import type { CaseDefinition } from '../../../conformance/case.ts';
import type { Bug, Cluster } from '../../../conformance/mutants/source/format.ts';
import { refusalOf } from '../../../conformance/runner/case-needs.ts';
import { recordedDurations } from '../../../conformance/runner/durations.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { isrClaims, openEqualNodes } from '../../../tests/support/equal-nodes.ts';
import { sourceText } from '../../case-sources.ts';
import { chapterOf, isOfChapter } from './chapters.ts';
import { openLikeExample } from './example-cluster.ts';
import { progress } from './journal.ts';
import { type Candidate, isFound, Search } from './search.ts';
import type { Target, TrialResult } from './trial.ts';
import { type Baseline, type TrialOptions, Trials } from './trials.ts';

/** Many, because each halving of a group of bugs starts a process. */
const casesAlone = 12;
const releases = { kraft: newestRelease, zk: '3.9.2' };

interface Options extends Pick<TrialOptions, 'journal' | 'jobs'> {
  readonly cluster: Cluster;
  readonly bugs: readonly Bug[];
  /** The case has failed with this bug alone, and passed without it. */
  found(bug: Bug, caseId: string): void;
}

export class BugTrials extends Trials {
  readonly #options: Options;

  constructor(options: Options) {
    super({
      ...options,
      mutations: [],
      exampleProfiles:
        options.cluster === 'apacheProfile' ? [...isrClaims.profiles, 'apache'] : isrClaims.profiles,
      hasEqualNodes: options.cluster === 'equalNodes',
      replacements: new Map(options.bugs.map((bug) => [bug.id, bug])),
    });
    this.#options = options;
  }

  async tryCase({ id, mode }: Bug, caseId: string): Promise<void> {
    const target: Target = { caseId, mode: modeOf(mode), release: releases[modeOf(mode)] };
    await this.run({ ...target, cpuMs: plannedMs(caseId), reached: new Set() }, [id]);
  }

  async search(bugs: readonly Bug[], cases: readonly CaseDefinition[]): Promise<void> {
    const subjects =
      this.#options.cluster === 'equalNodes'
        ? [await openEqualNodes(1)]
        : [await openLikeExample(isrClaims), await openLikeExample({ ...isrClaims, mode: 'zk' })];
    const runnable = cases.filter((definition) =>
      subjects.some((subject) => {
        const release = releases[subject.capabilities.has('zookeeper') ? 'zk' : 'kraft'];
        return !refusalOf(definition, subject, {
          profiles: this.exampleProfiles!,
          release,
          allowCrash: false,
        });
      }),
    );
    await new Search(this, runnable.flatMap(partsOf), progress).run(bugs.map(candidateOf), casesAlone);
  }

  /** Assumes that the case passes without bugs. `run` verifies that where it matters. */
  override async record({ caseId }: Target): Promise<TrialResult> {
    return { verdict: 'pass', reached: [], cpuMs: plannedMs(caseId) };
  }

  override async run(baseline: Baseline, on: readonly string[]): Promise<TrialResult> {
    const result = await super.run(baseline, on);
    const saysNothing = ['pass', 'warn', 'inapplicable'].includes(result.verdict);
    if (saysNothing || (await super.record(baseline)).verdict !== 'pass')
      return { ...result, verdict: 'pass' };
    const { bugs, found } = this.#options;
    if (on.length === 1 && isFound({ result: result.verdict }))
      found(bugs.find(({ id }) => id === on[0])!, baseline.caseId);
    return result;
  }
}

const plannedMs = (caseId: string): number => recordedDurations.of(caseId.split('[')[0]!);

/** Each situation is tried by itself, because it takes as long as many other cases. */
function partsOf(definition: CaseDefinition): CaseDefinition[] {
  const situations = definition.axes?.situation;
  if (!Array.isArray(situations)) return [definition];
  return situations.map((name) => ({ ...definition, id: `${definition.id}[situation=${name}]` }));
}

const modeOf = (mode: Bug['mode']): Target['mode'] => (mode === 'zk' ? 'zk' : 'kraft');

function candidateOf({ id, file, mode }: Bug): Candidate {
  const named: readonly string[] = sourceText(file).match(/\b[A-Z]+-\d{3}\b/g) ?? [];
  const chapter = chapterOf(file, named);
  return {
    id,
    mode: modeOf(mode),
    relevance: ({ checks }) => {
      if (checks.some((checked) => named.includes(checked))) return 100;
      return chapter && checks.some((checked) => isOfChapter(chapter, checked)) ? 10 : 1;
    },
  };
}
