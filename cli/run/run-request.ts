/**
 * Describes a run for `runSubject`: its subject, its cases and its options. Each command that runs cases
 * builds such a request from its flags.
 */
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Adapter, AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import type { Evidence } from '../../conformance/judging/result.ts';
import type { FrameStore } from '../../conformance/runner/execution/evidence.ts';
import type { JudgedRun, RunOptions } from '../../conformance/runner/execution/run-options.ts';
import type { Profile } from '../../spec/requirements/define.ts';
import type { BrokerFlags } from '../subjects/broker-facts.ts';
import type { AnySubject } from '../subjects/subjects.ts';
import type { DebugFlags } from './debug-flags.ts';
import type { ReportRequest } from './run-report.ts';

export interface RunRequest extends ReportRequest, DebugFlags, BrokerFlags {
  /**
   * Creates the files for the output of nodes, if several runs share one report. By default they are beside
   * the run's own report.
   */
  readonly outputFile?: NonNullable<AdapterOptions['outputFile']>;
  /** Opens the subject in place of the adapter that belongs to the address. */
  readonly adapter?: Adapter<AnySubject>;
  readonly profiles?: readonly Profile[];
  /** The name and the version of the subject, if a subject file states them. */
  readonly name?: string;
  readonly version?: string;
  readonly release?: string;
  readonly jobs?: number;
  readonly seed?: number;
  readonly allowRemote?: readonly string[];
  readonly allowCrash?: boolean;
  readonly failFast?: boolean;
  /** Empty topics for cases whose topic the subject does not create. */
  readonly topic?: readonly string[];
  /** The process ends within this time, and leaves out what does not fit. */
  readonly budget?: number;
  /** Cases that an earlier run has begun. They run after the others, in these steps. */
  readonly postponed?: readonly ReadonlySet<string>[];
  /** Keep the frames of every case, not only of those that fail. */
  readonly keepEveryFrame?: boolean;
  /** Further evidence of each attempt of a case on a broker. */
  readonly moreEvidence?: (run: JudgedRun, store: FrameStore) => readonly Evidence[];
  /** With `all`, the report keeps what `ktck recheck` needs for the tests that pass too. */
  readonly evidence?: 'failures' | 'all';
  /** Whether a case runs only with the first value of each parameter. */
  readonly briefly?: boolean | ((caseId: string) => boolean);
  /** Whether cases that have a shorter variant run that variant. */
  readonly hasShortForms?: boolean;
  /** No case with random steps is cut short for lack of time. */
  readonly hasWholeForms?: boolean;
  readonly wholeUntilMs?: RunOptions['wholeUntilMs'];
  readonly skipsRestarts?: RunOptions['skipsRestarts'];
  readonly leastRounds?: RunOptions['leastRounds'];
  /**
   * The ids of the few cases that run on a broker in place of the suite. A library gets as many quick cases.
   */
  readonly few?: readonly string[];
  /** Further cases that run on a broker besides those of `few`. */
  readonly moreCases?: readonly CaseDefinition[];
  /** The address of the brokers behind the proxy of a client; by default the reference in this process. */
  readonly cluster?: string;
  /** Take the minutes that it needs to shrink a scenario in which a client fails. */
  readonly shrinks?: boolean;
  /** The requirements to which `hold` and `keepData` apply; by default those of the selection, or all. */
  readonly debugged?: readonly string[];
  readonly signal?: AbortSignal;
}
