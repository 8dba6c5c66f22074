/**
 * Defines the result of one test: its verdict, its checks, its attempts and its evidence. A failed check says
 * in fields how the value differs and what that means for an application. Verdicts follow from these fields,
 * and never from the wording of a message.
 *
 * Units   `…Ms` since the start of the run.
 */

import type { Level, Mode, Trigger } from '../../spec/requirements/define.ts';
import type { Difference } from '../driver/checks/difference.ts';
import type { Consequence, Excuse } from '../driver/checks/meaning.ts';
import type { Cause } from '../driver/endings.ts';
import type { Gap } from '../driver/gaps.ts';
import type { LogContradiction } from '../driver/responses/contradictions.ts';
import type { ReadBack } from './acknowledged/case-data.ts';
import type { Shown } from './acknowledged/state/effects.ts';
import type { Problem } from './problem.ts';
import type { Account } from './timeline/account.ts';

/**
 * The possible verdicts. `warn` is a violated SHOULD; `harness-fault` and `kit-fault` are errors of ktck, not
 * of the subject.
 */
export const verdicts = [
  'pass',
  'fail',
  'warn',
  'inapplicable',
  'untestable',
  'inconclusive',
  'crash',
  'timeout',
  'harness-fault',
  'kit-fault',
] as const;
export type Verdict = (typeof verdicts)[number];

/** A request and its response, each in one short line. */
export interface Exchange {
  readonly api: string;
  readonly version: number;
  readonly request?: string;
  /** Absent if none came, or if it cannot be read. */
  readonly response?: string;
  /** The wait for the response timed out, or the connection was closed. */
  readonly isUnanswered?: true;
  /** The field of the response that a check has found wrong, with its value. */
  readonly field?: string;
  readonly fieldName?: string;
  /** Equal where a field of the same name has the same value. */
  readonly valueKey?: string;
  /** The name of the first error in the response, and the first `error_message`. */
  readonly error?: string;
  readonly errorMessage?: string;
}

/** An operation of a library. A decision also has the state before and after it. */
export interface LibraryCall {
  readonly request: string;
  readonly response: string;
  readonly before?: string;
  readonly after?: string;
  /** The same with one line for each event or batch. Reports show these if they exist. */
  readonly lines?: readonly { readonly label: string; readonly text: string }[];
  /** The compared value, without the request or the steps that `path` has. */
  readonly about?: string;
  /** The number of steps in the scenario of a model. */
  readonly steps?: number;
}

/** One failed expectation, or all expectations of a requirement if none failed. */
export interface CheckResult {
  readonly checkId: string;
  readonly req: string;
  readonly verdict: Verdict;
  readonly call?: LibraryCall;
  /** The kind of comparison or error; a stable code. */
  readonly diag: string;
  readonly message: string;
  readonly expected?: string;
  readonly actual?: string;
  readonly path?: string;
  readonly ambiguity?: string;
  readonly specUrl: string;
  /** The request and the response of a failed check on a broker. */
  readonly exchange?: Exchange;
  /** This and the following fields say what a failed check means. Reports of earlier releases lack them. */
  readonly difference?: Difference;
  readonly consequence?: Consequence;
  readonly trigger?: Trigger;
  /** The violated sentence of the requirement; see spec/requirements/clauses.ts. */
  readonly clause?: number;
  /** The name by which a known bug refers to it. */
  readonly key?: string;
  /** How a client has failed. Failed checks with the same symptom share an entry of the report. */
  readonly symptom?: string;
  /** The symptom in words, where the title of the requirement does not name it. */
  readonly heading?: string;
  /** The requirement that defines the compared value, if it is another one. */
  readonly followsFrom?: string;
  /** The requirement of an earlier failure of this case, from which this one follows. */
  readonly followUpOf?: string;
  /** Whether the case had stopped, paused or cut off a node. */
  readonly isAfterFault?: boolean;
  /** The kind of the last fault before a loss was seen, such as `kill`. */
  readonly lastFault?: string;
  /** The retriable error of an earlier request, whose result the case lacks. */
  readonly unsettledError?: string;
  /** This failure of a feature's first test does not show that the feature is absent or ignored. */
  readonly isSideIssue?: true;
  /** Another requirement that describes the same behaviour. After this failure no case can meet it. */
  readonly disputes?: string;
  /** The state was absent for all the time that it is granted, while all nodes answered promptly. */
  readonly isStall?: true;
  /** A successful retry clears this failure; see verdict/retry-rule.ts. */
  readonly isTransient?: true;
  /** Why the check does not count. Its verdict is `untestable` or `inconclusive`. */
  readonly excusedBy?: Excuse;
}

/** Why a case did not run to its end. */
export interface ResultEnding {
  readonly cause: Cause;
  /** How the process ended in a crash or a timeout, and what it takes to end it. */
  readonly exit?: string;
  readonly trigger?: Trigger;
  /** The API of the first request that got no response, in a crash without a fault. */
  readonly api?: string;
  /** None of the cases that were running ended the subject when they ran again. */
  readonly isRace?: true;
  /** The tests that were running, if none has been shown to end the subject by itself. */
  readonly suspects?: readonly string[];
  /** The case lacked the result of a request that had got a retriable error, so a retry may decide it. */
  readonly isTransient?: true;
}

/** An event that would count against the subject, if the runner had not seen its cause. */
export interface ExcusedEvent {
  /** What has happened, for example `node 1 ended with code 1 at its start`. */
  readonly event: string;
  /** What the runner has seen or done that explains it. */
  readonly cause: string;
}

/** The work that the runner has asked of the subject. */
export interface Work {
  readonly requests: number;
  /** Includes those that were refused. */
  readonly connections: number;
  readonly nodeStarts: number;
}

export type { ReadBack };

/** One run of a test. */
export type Attempt = Pick<CaseResult, (typeof attemptFields)[number]>;

export const attemptFields = [
  'attempt',
  'verdict',
  'startedAt',
  'durationMs',
  'checks',
  'evidence',
  'reason',
  'ending',
  'exchange',
  'disturbance',
  'excusedEvents',
  'firstRound',
] as const;

/** Evidence for a result. The bytes are in the file `path` below the report's folder. */
export interface Evidence {
  readonly kind: 'frame' | 'log' | 'dir' | 'history' | 'stderr' | 'plot';
  readonly path: string;
  readonly sha256: string;
  readonly bytes: number;
  readonly range?: { readonly offset: number; readonly length: number };
  readonly direction?: 'sent' | 'received';
  readonly at?: number;
  /** The type of the message if it is known, for example `ProduceResponse v9`. */
  readonly label?: string;
  /** The node of a frame, and its time since the case began. */
  readonly node?: number;
  readonly atMs?: number;
  /** The events that explain a failure. Only a `plot` has them, whose file has the data of their picture. */
  readonly account?: Account;
  /** The name of the node or service whose output this is. */
  readonly of?: string;
}

/** A violation of a MUST by releases of Apache Kafka, as spec/known-faults.json has it. */
export interface KnownBug {
  readonly id: string;
  readonly title: string;
  /** What an application sees, and what it takes. Reports of earlier releases lack both. */
  readonly symptom?: string;
  readonly condition?: string;
  /** Its ticket in the Apache Kafka project. */
  readonly upstream?: string;
  /** How to reproduce it without this kit; `evidence` has the result. Reports of earlier releases lack it. */
  readonly steps?: readonly string[];
  /** The cause in Kafka's source, if it is known. */
  readonly cause?: { readonly says: string; readonly source: string };
  /** The releases that have it; `until` is exclusive. */
  readonly since: string;
  readonly until: string;
  readonly reproducedOn: readonly string[];
  readonly case: string;
  /** Further cases that can show it. */
  readonly alsoIn?: readonly string[];
  /**
   * The failed checks that it causes. `path` and `actual` are only shown; reports of earlier releases have
   * nothing else.
   */
  readonly failures: readonly {
    readonly req: string;
    readonly key?: string;
    readonly difference?: object;
    readonly path: string;
    readonly actual: string;
  }[];
  readonly evidence: readonly { readonly shows: string; readonly source: string }[];
}

/** The result of a test, which is a case with one value for each of its parameters. */
export interface CaseResult {
  readonly caseId: string;
  readonly caseDigest: string;
  /** How many tests of this case the run has planned for a broker. */
  readonly testsOfCase?: number;
  readonly reqs: readonly string[];
  readonly level: Level;
  /** `library`: operations on a library without a broker. `disk`: files of a stopped broker. */
  readonly surface: 'wire' | 'library' | 'disk' | 'client';
  readonly axes: Readonly<Record<string, string | number | boolean>>;
  /** How many combinations of the case's parameter values apply to the subject. */
  readonly parameterSets?: number;
  /** A parameter, or its place in a sequence of steps, has limited the case to a part of its work. */
  readonly isShortened?: true;
  /** It ran as one step of a sequence of tests that share their topics and divide the checks among them. */
  readonly isStep?: true;
  /**
   * How its logs have differed from what the broker had acknowledged. Failures with the same one share an
   * entry.
   */
  readonly contradictions?: readonly LogContradiction[];
  readonly verdict: Verdict;
  /** The verdict in the report whose evidence was judged again. */
  readonly verdictBefore?: Verdict;
  /** What has gone wrong, with its excuses. Only `withProblems` writes it, and does so last. */
  readonly problems?: readonly Problem[];
  /** The known bug of the tested release that explains every failed check, alone or with others. */
  readonly knownFault?: KnownBug;
  /** All known bugs that the failed checks show, unless `knownFault` is the only one. */
  readonly shownFaults?: readonly KnownBug[];
  /** The number of the attempt that the result shows. */
  readonly attempt: number;
  readonly otherAttempts?: readonly Attempt[];
  /** The failure in the report that `--continue` was given. */
  readonly replaces?: Attempt;
  /** The case is generated, so its steps depend on the seed. */
  readonly isDrawn?: true;
  /** What the test could not do or decide. */
  readonly gaps?: readonly Gap[];
  /** An election or a stall during the attempt that the case had not caused. */
  readonly disturbance?: string;
  /** The events that were excused during this attempt, oldest first. */
  readonly excusedEvents?: readonly ExcusedEvent[];
  /**
   * The round of faults, from 1, with which the attempt has gone on after a failure in the attempt before it.
   */
  readonly firstRound?: number;
  /** Why acknowledged data could not be read back. */
  readonly whyUnread?: string;
  /** The tests whose data the restart after the tests has found wrong or unread, or else all that it had. */
  readonly writers?: readonly string[];
  /** The counts of the records that were read back in all attempts. Absent if there was no final read. */
  readonly readBack?: ReadBack;
  /**
   * The kinds of faults that the runner has performed during the attempt, such as `kill`, including those
   * that found nothing to remove. Reports of earlier releases lack them.
   */
  readonly faults?: readonly string[];
  /** What the cluster has done in response to its faults, in all attempts. Only a test of a broker has it. */
  readonly shown?: readonly Shown[];
  /** The sum of all its attempts, without the start of its cluster. Only a test of a broker has it. */
  readonly work?: Work;
  readonly startedAt: number;
  readonly durationMs: number;
  readonly checks: readonly CheckResult[];
  /**
   * How often each check held or a promised state came, by its name (`check-names.ts`). Only a test that did
   * not pass, or left something out, has these counts.
   */
  readonly held?: Readonly<Record<string, number>>;
  /** The test has a violation or unread data, and did not run to its end. */
  readonly endedEarly?: true;
  /** By counter, how often the tested condition had to occur for a pass, and how often it did. */
  readonly vacuity: {
    readonly need: Readonly<Record<string, number>>;
    readonly got: Readonly<Record<string, number>>;
  };
  readonly evidence: readonly Evidence[];
  readonly repro: { readonly command: string; readonly env: Readonly<Record<string, string>> };
  /** Why the case did not run or ended early, in one sentence. */
  readonly reason?: string;
  readonly ending?: ResultEnding;
  /** The APIs or versions that a known client needs and the broker lacks, such as `Fetch v4`. */
  readonly lacks?: readonly string[];
  /** The last exchange of an inconclusive case. */
  readonly exchange?: Exchange;
  /** Set if the case ran in another mode or release of the subject than the header names. */
  readonly testedAs?: { readonly address: string; readonly release: string; readonly mode: Mode };
}

/** Returns the case id in the name of a test, without its parameters. */
export const idOf = (name: string): string => name.split('[', 1)[0]!;

/**
 * A case with its axis values, as a pattern: `produce/acks[version=9]`. The axes are sorted, as in a report.
 */
export function caseName(caseId: string, axes: CaseResult['axes']): string {
  const values = Object.entries(axes)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => `${name}=${value}`);
  return values.length === 0 ? caseId : `${caseId}[${values.join(',')}]`;
}

/** Returns the name of a test: its case id with its parameter values. */
export const nameOf = ({ caseId, axes }: Pick<CaseResult, 'caseId' | 'axes'>): string =>
  caseName(caseId, axes);

/** The id of the test that restarts the clusters with the data that the other tests have left on them. */
export const restartTest = 'restart/after-tests';

/** Returns the names of the tests to select so that this one runs again. */
export const testsToRepeat = ({ caseId, axes, writers }: CaseResult): readonly string[] =>
  writers ?? [caseName(caseId, axes)];
