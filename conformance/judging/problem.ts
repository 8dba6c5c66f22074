/**
 * A problem is one reason why a run does not pass. This file defines its fields in `report.json`, and the
 * exit code of each kind. docs/verdicts.md is generated from that table. `verdict/problems/problems.ts` shows
 * how problems are found and excused.
 */

/** The kinds of problems, from the worst. The worst one that no excuse accepts decides the exit code. */
export const problemKinds = {
  interrupted: { code: 130, meaning: 'The run was interrupted. The report has what it had found.' },
  data: { code: 1, meaning: 'Data was lost or changed.' },
  'kit-error': { code: 70, meaning: 'ktck has a bug, or one of your own cases threw an error.' },
  violation: { code: 1, meaning: 'The broker violated a MUST requirement.' },
  crash: { code: 1, meaning: 'The broker crashed or stopped responding.' },
  'unmet-claim': {
    code: 1,
    meaning: 'The broker lacks a feature that you have listed in `claims.features`.',
  },
  'adapter-error': { code: 2, meaning: 'The adapter that controls the broker failed.' },
  unread: { code: 2, meaning: 'Acknowledged data was not read back.' },
  machine: { code: 2, meaning: 'A full disk or a blocked runner kept a test from its verdict.' },
  unconfirmed: { code: 2, meaning: 'A check failed once, in a way that a slow machine can explain.' },
  undecided: { code: 2, meaning: 'A test could not decide its own checks.' },
  'wrong-answer': { code: 2, meaning: 'A test saw a violation of a MUST requirement that it is not about.' },
  overdue: { code: 2, meaning: '`--budget` ended while a promised state was overdue.' },
  'missing-evidence': { code: 2, meaning: 'The run lacks [evidence that it requires](#evidence-and-gaps).' },
  'no-longer-tested': {
    code: 2,
    meaning: 'A test is skipped, or an API version is gone, although your baseline has recorded it.',
  },
  skipped: { code: 2, meaning: 'You passed `--strict`, and a test of a MUST requirement was skipped.' },
  stopped: { code: 2, meaning: 'The run stopped early, for example because the broker was gone.' },
  untested: { code: 2, meaning: 'Nothing was tested. A shard of a run is exempt.' },
  fixed: { code: 3, meaning: 'A problem that your baseline lists no longer occurs.' },
} as const;
export type ProblemKind = keyof typeof problemKinds;

/** The problems that violate no requirement and can have a row in a baseline, each with its title. */
export const outcomes = {
  crash: 'The broker crashes or hangs',
  unread: 'Acknowledged data cannot be read back',
  undecided: 'A test is undecided',
} as const satisfies Partial<Record<ProblemKind, string>>;
export type Outcome = keyof typeof outcomes;

export const isOutcome = (id: string): id is Outcome => Object.hasOwn(outcomes, id);

/** What a violation does to an application. It is `undecided` if the test could not tell. */
export type Harm =
  | 'lost'
  | 'repeated'
  | 'wrong-records'
  | 'skipped'
  | 'wrong-offset'
  | 'crash'
  | 'stall'
  | 'refused'
  | 'kept'
  | 'wrong-state'
  | 'accepted'
  | 'timing'
  | 'detail'
  | 'wrong-error'
  | 'undecided';

/** What tells one problem from another, in whichever test it occurs. A row of a baseline records this. */
export interface Identity {
  readonly requirement?: string;
  /** The violated sentence of the requirement, if the check names it. */
  readonly clause?: number;
  readonly harm?: Harm;
  /**
   * The last fault before a loss was seen, such as `kill`. It is `none` without a fault, and
   * `random` in a test that draws its faults.
   */
  readonly fault?: string;
  /** The API and the error of a valid request that has failed or has left a test undecided. */
  readonly api?: string;
  readonly error?: string;
}

/** What a row of a baseline says about a requirement, an outcome or an API. */
export interface Explanation {
  readonly requirement?: string;
  readonly api?: string;
  /** The outcome that the row accepts, if it names no requirement. */
  readonly outcome?: Outcome;
  readonly reason: string;
  readonly issue?: string;
  /** The subject differs by design. Otherwise it is a known bug. */
  readonly onPurpose?: boolean;
}

/** Why a problem does not count. `verdict/problems/problems.ts` has the rules. */
export type Acceptance =
  | { readonly by: 'baseline'; readonly row: Explanation }
  | { readonly by: 'known-bug'; readonly bug: string }
  | { readonly by: 'retry' | 'machine' | 'neighbour' };

export interface Problem extends Identity {
  readonly kind: ProblemKind;
  /** The API of the wrong responses, if they all have the same one. */
  readonly seenAt?: string;
  /** What was seen, for people, where no failed check says it. */
  readonly text?: string;
  /** The baseline row that lists the problem, if its kind is `fixed`. */
  readonly row?: Explanation;
  readonly excuse?: Acceptance;
}

/** Returns the name under which comparisons count a problem: its requirement, or else its kind. */
export const idOfProblem = ({ requirement, kind }: Problem): string => requirement ?? kind;

/** Whether the problem makes a run fail. The other kinds leave it undecided, or ask for an update. */
export const failsRun = ({ kind }: Problem): boolean => problemKinds[kind].code === 1;

/** Returns a text that is equal for the same problem of two tests or runs. */
export function keyOfProblem(problem: Problem): string {
  const { clause, harm, fault, api, error } = problem;
  return JSON.stringify([idOfProblem(problem), clause, harm, fault, api, error]);
}
