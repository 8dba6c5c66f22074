/**
 * Defines the report of a run: its header, its summary and its footer, around the results of `result.ts`.
 * `events.ndjson` and `report.json` contain these objects, with sorted keys and each int64 as a decimal
 * string.
 *
 * Source  spec/schemas/result.schema.json, event.schema.json
 * Units   `…Ms` since the start of the run, plus one wall-clock start in the header.
 */

import type { FeatureId } from '../../spec/features/index.ts';
import type { Level, Mode, Profile } from '../../spec/requirements/define.ts';
import type { OwnRequirements } from '../../spec/requirements/own.ts';
import type { Consequence } from '../driver/checks/meaning.ts';
import type { Cause } from '../driver/endings.ts';
import type { Derivation } from '../driver/subject/apache-release.ts';
import type { ClientFeature } from '../testkit/emulated-clients/client-features.ts';
import type { Baseline } from './baseline.ts';
import type { Harm } from './problem.ts';
import type { CaseResult, Exchange, Verdict, Work } from './result.ts';
import type { Account } from './timeline/account.ts';

/** Facts that are known before the first case runs. */
export interface Header {
  readonly schemaVersion: 1;
  readonly runId: string;
  readonly startedAt: string;
  readonly tool: {
    readonly name: 'ktck';
    readonly version: string;
    readonly commit: string;
    readonly node: string;
  };
  readonly suite: {
    readonly version: string;
    readonly revision: string;
    readonly requirementSetDigest: string;
    readonly casesDigest: string;
    /** The requirements that the user's `--cases` define. */
    readonly ownRequirements?: OwnRequirements;
  };
  readonly subject: {
    readonly name: string;
    readonly version: string;
    readonly kind: string;
    readonly address: string;
    /** The subject file, with a digest of its settings. */
    readonly file?: { readonly path: string; readonly sha256: string };
    readonly claims: {
      readonly profiles: readonly Profile[];
      readonly release: string;
      readonly mode?: Mode;
      readonly features?: readonly FeatureId[];
      readonly capabilities: readonly string[];
    };
    /** The release of Apache Kafka whose known bugs do not fail the run. */
    readonly derivedFrom?: Derivation;
    /** By feature, what the subject lacks for its first test. */
    readonly untestableFeatures?: Readonly<Record<string, string>>;
    readonly identity: {
      readonly apiVersionsDigest: string;
      readonly apiVersions: Readonly<Record<string, string>>;
    };
  };
  readonly environment: {
    readonly os: string;
    readonly arch: string;
    readonly cpus: number;
    readonly ci: boolean;
  };
  readonly invocation: {
    readonly argv: readonly string[];
    /** The folder to which the report was written. */
    readonly out?: string;
    readonly seed: number;
    /** Which part of the selected cases ran, for example `2/3`. */
    readonly shard?: string;
    /** The same in all shards that belong together. */
    readonly shardPlan?: string;
    /** The run had only the tests of `--quick`. */
    readonly quick?: true;
    /** The tests that decide each requirement in `npm start`. */
    readonly npmStart?: NpmStart;
    readonly jobs: number;
    readonly select: readonly string[];
    readonly skip: readonly string[];
    readonly timeoutScale: number;
    readonly measuredRttMs: number;
  };
  /** The list of known failures, if the run had one. */
  readonly baseline?: {
    readonly path: string;
    readonly sha256: string;
    readonly rows: number;
    /** The rows, with which a report can be judged again without the file. */
    readonly content: Baseline;
  };
  readonly redactions: readonly string[];
  /** The runs whose reports were joined into this one. */
  readonly mergedFrom?: readonly string[];
  /** The run whose evidence was judged again. */
  readonly recheckOf?: string;
}

/** A run of the reference in which one test decides each requirement. */
export interface NpmStart {
  /** The tests of each requirement. The id of a case stands for all its parameters. */
  readonly tests: Readonly<Record<string, readonly string[]>>;
  /** The other cases have run too, the long ones in part. */
  readonly hasAllCases: boolean;
}

/** The state of a requirement over all its checks. */
export type RequirementState =
  'covered-pass' | 'covered-fail' | 'covered-warn' | 'undecided' | 'untestable' | 'excluded' | 'not-selected';

/**
 * The number of selected cases that did not run completely because the subject was gone or the run was
 * stopped.
 */
export interface NotRun {
  readonly cases: number;
  readonly reason: string;
  /** Absent if the run was stopped. */
  readonly cause?: 'subject-gone';
}

/** A wait that has lasted longer than the subject needs for a failover. */
export interface OpenWait {
  /** The case with its parameter values. */
  readonly test: string;
  /** The requirement that promises the state, or else those of the case. */
  readonly requirements: readonly string[];
  readonly text: string;
  readonly facts?: Account['facts'];
}

/** What a run with a time limit left out. */
export interface LeftOut {
  /** The flag that set the limit. */
  readonly reason: string;
  readonly cases: readonly string[];
  /** Cases that did not run with all values of their axes. */
  readonly partly: readonly string[];
  /** The cases that had begun and did not end. Reports of earlier releases lack them. */
  readonly unfinished?: readonly string[];
  /** The waits that were overdue. They leave the run undecided, unless the baseline accepts them. */
  readonly openWaits?: readonly OpenWait[];
  /** Requirements that only these cases check. */
  readonly requirements: readonly string[];
}

/** A disagreement with a verdict, as spec/challenges.json has it. Without a ruling it is open. */
export interface Challenge {
  readonly id: string;
  readonly requirement: string;
  readonly cases?: readonly string[];
  readonly filed: string;
  readonly subject: string;
  readonly grounds: string;
  readonly evidence: readonly { readonly shows: string; readonly source: string; readonly sha256?: string }[];
  readonly ruling?: { readonly date: string; readonly outcome: string; readonly reason: string };
}

/** How one feature of one client behaves on the broker. */
export interface ClientCell {
  readonly client: string;
  readonly feature: ClientFeature;
  readonly state: 'works' | 'breaks' | 'not offered' | 'not tested';
  /** The result that it stands for. Reports of earlier releases have no such case. */
  readonly case?: string;
  /** It was observed with the real library, and not emulated. */
  readonly isReal?: true;
  /** It breaks, but only after the simplest use of the feature has worked. */
  readonly worksInPart?: true;
  /** Absent if it works. */
  readonly cause?: string;
  /** The cause as a code, where a case could end in the same way. */
  readonly diagnosis?: Cause;
  /** What the client's application sees. By default it stalls or fails. */
  readonly consequence?: Consequence;
  readonly requirement?: string;
  readonly clause?: number;
  /** The APIs or versions that the client needs and the broker does not advertise, for example `Fetch v4`. */
  readonly lacks?: readonly string[];
  readonly exchange?: Exchange;
}

/** Counts over the whole run. */
export interface Summary {
  readonly counts: Readonly<Record<Verdict, number>>;
  readonly byLevel: Readonly<Record<Level, Readonly<Partial<Record<Verdict, number>>>>>;
  readonly byMechanism: Readonly<Record<string, Readonly<Partial<Record<Verdict, number>>>>>;
  readonly requirements: readonly {
    readonly id: string;
    readonly level: Level;
    readonly profile: Profile;
    readonly state: RequirementState;
    /** Why it is undecided. */
    readonly reason?: string;
  }[];
  readonly slowest: readonly { readonly caseId: string; readonly durationMs: number }[];
  /** Topics of the run that could not be deleted. */
  readonly leftovers: readonly string[];
  /**
   * The number of faults of each kind, and 0 for an offered kind that was not used. Absent if the run caused
   * none, and after a merge.
   */
  readonly faults?: Readonly<Record<string, number>>;
  /** Sentences about the faults that the machine or the setup of the subject has left out. */
  readonly faultLimits?: readonly string[];
  /** The work of all tests, and of the starts and checks of their clusters. Absent after a merge. */
  readonly work?: Work;
  /** Absent if every selected case ran. */
  readonly notRun?: NotRun;
  /** Present if the run had a time limit and could not do everything in it. */
  readonly leftOut?: LeftOut;
  /** Disagreements with verdicts of this run; absent if there are none. */
  readonly challenges?: readonly Challenge[];
  /** How many results with the verdict `fail` are known bugs; absent if none is. */
  readonly knownFaults?: number;
  /** The results of the cases `known-clients`, as a table. Absent if none of them has run. */
  readonly clients?: readonly ClientCell[];
  /** The failures by cause, the worst first. Output for other programs; earlier releases lack it. */
  readonly entries?: readonly ListedEntry[];
  /** The entries that suggest a mechanism, by their names for `ktck verify`. Absent if there are none. */
  readonly suggestions?: readonly (Suggestion & {
    readonly entry: string;
    readonly facts: readonly string[];
  })[];
  readonly exitCode: number;
  /** Why it is not 0. Reports of earlier releases lack it. */
  readonly exitReason?: string;
}

/** An entry of the report in short, as `ktck list failures` prints it. */
export interface ListedEntry {
  readonly number: number;
  /** `breaks`: a client lacks an API or a version, which fails no test. */
  readonly verdict: Verdict | 'breaks';
  readonly harm: Harm;
  readonly requirement?: string;
  readonly title: string;
  /** How many tests show it. */
  readonly tests: number;
  readonly isInBaseline?: true;
}

/** The core mechanism that the facts of a failure point to. It may be wrong. */
export interface Suggestion {
  /** The id of a feature. */
  readonly mechanism: string;
  /** Continues a sentence that begins with "Check". */
  readonly check: string;
  /** Paths in the package. */
  readonly chapter: string;
  readonly file: string;
}

/** The last object of the stream. Without it the stream is incomplete. */
export interface Footer {
  readonly complete: boolean;
  readonly stoppedEarly?: string;
  readonly eventCount: number;
  readonly finishedAt: string;
  /** SHA-256 of all bytes before this line. */
  readonly digest: string;
}

/** The content of `report.json`. */
export interface Report {
  readonly header: Header;
  readonly cases: readonly CaseResult[];
  readonly summary: Summary;
  readonly footer: Footer;
}
