/** The options of a run on a broker, and the listener through which reports are written during the run. */
import type { CaseDefinition } from '../../case.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import type { Claims } from '../../judging/claims.ts';
import type { OpenWait } from '../../judging/report.ts';
import type { CaseResult, Evidence } from '../../judging/result.ts';
import type { Observed } from '../../judging/timeline/timeline.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import type { Trouble } from '../../judging/verdict/machine-trouble.ts';
import type { Durations } from '../durations.ts';
import type { AxisValues } from '../parameters.ts';
import type { Debugging } from './case-run.ts';
import type { Executed } from './execute.ts';
import type { Recorder } from './recording/recorder.ts';
import type { OpenReference } from './unusable-answers.ts';
import type { VersionProbe } from './version-probe.ts';

/** Receives the events of a run. */
export interface RunListener {
  /** Is called once, when the first cluster answers. */
  opened(session: Session, roundTripMs: number): void;
  /** Gets the number of tests of a case, as soon as that is known. */
  expanded?(caseId: string, results: number): void;
  /** `expanded` has been called for every case, so the total is known. */
  counted?(): void;
  started(definition: CaseDefinition, axis: AxisValues): void;
  /** An attempt has ended. The test may run again before it is judged. */
  ended?(definition: CaseDefinition, axis: AxisValues): void;
  /** The attempt has failed, and gets its result only after a repetition, or the restart of its cluster. */
  failing?(attempt: CaseResult): void;
  /** The attempt has failed, and a repetition may still clear it. */
  failedOnce?(attempt: CaseResult): void;
  /** A wait has lasted longer than a failover, and still goes on. */
  late?(wait: OpenWait): void;
  /** Gets a line for `--verbose`. */
  detail?(line: string): void;
  judged(result: CaseResult): void;
  note(line: string): void;
  /** Stores the evidence of a failure and returns where it is. */
  keepEvidence(run: JudgedRun): readonly Evidence[];
}

/** One run of a case, from which its evidence is taken. */
export interface JudgedRun {
  readonly executed: Pick<Executed, 'trace' | 'frames' | 'scenarios'> & Partial<Pick<Executed, 'positions'>>;
  readonly judgement: Judgement;
  /** It is absent for the checks of acknowledged data. */
  readonly recorder?: Recorder;
  /** Rounds of faults cannot be replayed, so they store their journal in place of a recording. */
  readonly observed: Observed & { readonly storedJournal?: () => Uint8Array | undefined };
}

/** Cases that run before those of the next pass. */
export interface Pass {
  readonly cases: readonly CaseDefinition[];
}

export interface RunOptions {
  readonly subject: Subject;
  /**
   * The selected cases. `select` and `skip` are also needed, because their patterns can restrict parameters.
   */
  readonly cases: readonly CaseDefinition[];
  readonly select: readonly string[];
  readonly skip?: readonly string[];
  readonly claims: Claims;
  readonly allowCrash: boolean;
  readonly jobs: number;
  /** Whether the machine can take more work at the moment; by default it cannot. */
  readonly hasRoom?: () => boolean;
  /** Whether the memory suffices for more nodes, however busy the processors are; by default it does not. */
  readonly hasMemory?: () => boolean;
  /** The expected durations, by which the cases are ordered. */
  readonly durations?: Durations;
  readonly seed: number;
  /** Multiplies every deadline. */
  readonly timeoutScale: number;
  readonly failFast: boolean;
  /** Is called when `failFast` cuts off the cases under way. */
  readonly onHurry?: () => void;
  /** Shared clusters are discarded without the restart of scheduling/final-restart.ts. */
  readonly skipsRestarts?: boolean;
  /** Empty topics, each for one case whose topic the subject does not create. */
  readonly existingTopics?: readonly string[];
  /**
   * `quick` runs only the quick tests, and `whole` all others after them. In both, the situations pass their
   * filled topics on to each other (step-sequence.ts). By default the cases are a selection, and each runs in
   * full at the place of its first quick test.
   */
  readonly scope?: 'quick' | 'whole' | undefined;
  /** Divides the cases that can run into passes, in a run that may end before its last case. */
  readonly plan?: (cases: readonly CaseDefinition[]) => readonly Pass[];
  /**
   * Opens the reference, to tell a bug of a case from answers that it cannot use (unusable-answers.ts). It is
   * absent where the subject is the reference.
   */
  readonly openReference?: OpenReference | undefined;
  /** Without a probe, every advertised version is taken to work. */
  readonly probe?: VersionProbe | undefined;
  /** Whether the run is one of several shards. Only one of them reports what the probe finds. */
  readonly isShard?: boolean;
  /**
   * Returns the trouble of the machine in this period, if any. The times are those of `performance.now()`.
   */
  readonly troubleBetween?: (fromMs: number, toMs: number) => Trouble | undefined;
  /** Returns the debugging hooks for the cases on the cluster of this subject. */
  readonly debugging?: (subject: Subject) => Debugging;
  readonly listener: RunListener;
  /** Returns how often a test with this result runs again, alone, because it differs from the baseline. */
  readonly repetitionsOf?: (result: CaseResult) => number;
  /** Whether the baseline lists all failures of this attempt, so that no retry has to confirm them. */
  readonly isListed?: (attempt: CaseResult) => boolean;
  /** By case id, the number of rounds of faults that the case must run to repeat a failure. */
  readonly leastRounds?: Readonly<Record<string, number>> | undefined;
  /** When `--budget` ends the run, by `performance.now()`. */
  readonly endMs?: number | undefined;
  /** From this time, by `performance.now()`, rounds of faults with `length=whole` have their usual length. */
  readonly wholeUntilMs?: number | undefined;
  /** Ends the run. A text as its reason says why; without one the run was interrupted. */
  readonly signal?: AbortSignal;
}
