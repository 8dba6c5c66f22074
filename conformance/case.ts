/**
 * What a case is. A case must run on brokers that differ widely in what they offer, so it has two parts. Its
 * fields say which requirements it checks and what it needs, so that the runner can select it and give it a
 * cluster without running it. Its function `run` sends requests with `client`, injects faults with `cluster`,
 * and compares the results with `expect`. It does not decide its verdict.
 *
 * Shape   `defineCase({...})` as the default export of `suites/<slug>/<name>.case.ts`; the id is this path
 *         and never changes.
 * Rules   every `expect` names its requirement; every declared requirement is checked at least once for every
 *         axis value; no verdict depends only on a timeout; a case with invalid requests ends with
 *         `client.expectAlive()`.
 */

import type { Trigger } from '../spec/requirements/define.ts';
import type { RequirementId } from '../spec/requirements/index.ts';
import type { OwnRequirementId, OwnRequirements } from '../spec/requirements/own.ts';
import type { CaseExpect } from './driver/checks/expect.ts';
import type { Client } from './driver/client/client.ts';
import type { RecentExchanges } from './driver/client/transcript.ts';
import type { NoteGap } from './driver/gaps.ts';
import type { Security } from './driver/security/security.ts';
import { type Capability, currentNameOf } from './driver/subject/capabilities.ts';
import type { Cluster } from './driver/subject/cluster.ts';

/** A list of values, or all common versions of an API. */
export type Axis =
  | readonly (string | number | boolean)[]
  | { readonly api: string; readonly from?: number; readonly to?: number };

/** What a broker does without a request. */
export type BackgroundWork = 'retention' | 'compaction' | 'tiering';

/** What the runner needs to select any case and to give it a verdict. */
export interface CaseFacts<Id = RequirementId> {
  /** `<slug>/<name>`, the path of the file. */
  readonly id: string;
  /** The reason for the case, in one sentence. */
  readonly why: string;
  /** The requirements that the case checks. */
  readonly checks: readonly Id[];
  readonly since?: string;
  readonly until?: string;
  /**
   * A request of this case may end the process. It runs only with `--allow-crash`, on brokers that ktck
   * started.
   */
  readonly mayCrash?: boolean;
  /**
   * A broker that handles its requests wrongly may stay damaged. It runs last, or on a cluster of its own.
   */
  readonly mayDamage?: boolean;
  /**
   * How often the case must have observed each situation that its checks need, as counted by
   * `context.evidence`. With fewer observations the case is untestable, and does not pass.
   */
  readonly minEvidence?: Readonly<Record<string, number>>;
  /**
   * The case chooses its steps at random, so a run may not reach every requirement. Those that it does not
   * reach get no verdict.
   */
  readonly isDrawn?: boolean;
  /** What it takes to fail the case, in place of the triggers of its requirements. */
  readonly trigger?: Trigger;
  run(context: never): Promise<void>;
}

/**
 * A case for brokers: the requirements that it checks, what it needs of the subject, and its function `run`.
 */
export interface CaseDefinition<Id = RequirementId> extends CaseFacts<Id> {
  /**
   * Required capabilities. `wire` is always required. With `accounts`, `acls`, `sasl` or `tls` the case runs
   * on a secured cluster. With `remote` it waits for `tiering`.
   */
  readonly needs?: readonly Exclude<Capability, 'wire'>[];
  /** The lowest version of each API that the subject must support. */
  readonly apis?: Readonly<Record<string, number>>;
  /** The case runs once for each combination of values, for example of versions, codecs and sizes. */
  readonly axes?: Readonly<Record<string, Axis>>;
  /**
   * Axes that narrow the case to a part of its work. They have a value only if a pattern of `--select` names
   * it.
   */
  readonly optionalAxes?: Readonly<Record<string, readonly string[]>>;
  /**
   * Additional broker configurations; needs the capability `config`. Cases with the same configuration share
   * a cluster.
   */
  readonly config?: Readonly<Record<string, string>>;
  /**
   * Broker configurations that make the case quicker or stricter. It runs without them on a subject without
   * the capability `config`.
   */
  readonly optionalConfig?: Readonly<Record<string, string>>;
  /**
   * Work that the case waits for: as long as the subject states in `cluster.waits`, or else with broker
   * configurations that make it frequent.
   */
  readonly waitsFor?: readonly BackgroundWork[];
  /**
   * The number of brokers, by default one. What the case does to them stands in `needs`: `kill`, `pause`,
   * `partition`.
   */
  readonly nodes?: number;
  /**
   * The number of nodes that are only controllers; needs the capability `controllers`, or `migration`. With
   * that they are KRaft controllers, which the case starts. By default the subject decides.
   */
  readonly controllers?: number;
  /**
   * The brokers that are down at once while the cluster must still elect leaders, if these are half of
   * `nodes` or more. Where brokers are their own controllers, the case gets enough of them for a majority.
   */
  readonly down?: number;
  /**
   * The case stops, kills, reconfigures or damages nodes. It runs last, on its own cluster, and never on a
   * broker that ktck did not start.
   */
  readonly destructive?: boolean;
  /**
   * The destructive case runs beside others with this flag, and each fault is injected once for all of them.
   * If it does not pass, it runs again alone. Set the flag only if all of these hold:
   *
   * - No other case can change what it checks: a wrong record or offset counts even if the case passes alone.
   * - It changes only its own topics, groups and partition directories.
   * - No other case can hide its failure, for example by taking the producer id that the broker would have
   *   assigned twice.
   * - Up to a minute may pass before each fault. A case that kills a broker right after an acknowledgement,
   *   or while a timer runs, must run alone.
   */
  readonly sharesFaults?: boolean;
  /**
   * @internal It gets `openEnded`. Its requests depend on the time that they take, so `ktck recheck` judges
   * its journal and does not replay it.
   */
  readonly isOpenEnded?: boolean;
  /**
   * Why a correct broker may lose data that it has acknowledged to this case, if its requests and faults do
   * not show that.
   */
  readonly mayLoseData?: string;
  /** Runs under the same id on a subject that lacks something above. It states all its needs itself. */
  readonly fallback?: Fallback<Id>;
  /** Sends the requests of the case, and checks the results with `expect`. */
  run(context: CaseContext<Id>): Promise<void>;
}

/** A case without its code. */
export interface CaseOutline extends Omit<CaseDefinition, 'run' | 'fallback'> {
  readonly fallback?: Omit<Fallback, 'run'>;
  /** In the index of cases, the digest of the definition with its code. */
  readonly digest?: string;
}

/**
 * A variant (form) of a case for a subject that offers less. By default it has the same `run` and `checks`;
 * it may check fewer requirements.
 */
export type Fallback<Id = RequirementId> = Partial<
  Omit<CaseDefinition<Id>, 'id' | 'why' | 'since' | 'until' | 'fallback'>
> & {
  /**
   * Requirements that this form is too weak to confirm: a broker with a deliberate bug against them passes
   * it. The form can only show that they are violated.
   */
  readonly cannotMeet?: readonly Id[];
};

/** @internal The context of a case that injects one fault after the other (rounds) for as long as it may. */
export interface OpenEnded {
  /** The real time that `--budget` still gives it. */
  readonly leftMs: (() => number) | undefined;
  /** The least number of rounds without a budget, however long they take. */
  readonly leastRounds?: number | undefined;
  /** The most rounds that the case runs, on all its clusters together. */
  readonly mostRounds?: number | undefined;
  /** The number of the round with which it begins, from 1. The earlier ones ran on other clusters. */
  readonly firstRound: number;
  /** The real time until `--budget` ends the run. */
  runLeftMs(): number;
  /** Whether there is still time to go on beyond the usual length, as `length=whole` asks. */
  mayBeWhole(): boolean;
  /** The number of violations that the checker of acknowledged data has found so far. */
  findings(): number;
  /** Whether it has failed under `--fail-fast`, by a check or by wrong data. */
  mustEnd(hasWrongData: boolean): boolean;
  /** Prints what the checker of acknowledged data has found so far. */
  announce(): void;
  /** Keeps the run from passing if its time ends before the case does, or the returned function is called. */
  noteLate(wait: { readonly requirement: string; readonly text: string }): () => void;
  /** The steps so far, which the case sets. The report gets them if that checker fails the case. */
  scenario?: { readonly model: string };
  /**
   * The round with which a new cluster goes on after a crash. The case sets it while rounds remain.
   */
  nextRound?: number | undefined;
  /**
   * Whether a failure has left the cluster unusable, which the case sets. The rounds then go on as after a
   * crash.
   */
  needsNewCluster?: true;
}

/** @internal The context of a test that runs as a step, on the topics of the step before. */
export interface StepContext {
  /** Returns what the step before has handed over on this cluster, if anything, and only once. */
  takeOver(): object | undefined;
  /** Keeps these topics for the next step, unless this one fails. */
  handOver(filled: object, topics: readonly string[]): void;
}

/** The argument of a case's `run`: a client, the cluster, `expect`, and seeded names and random numbers. */
export interface CaseContext<Id = RequirementId> {
  readonly client: Client;
  readonly cluster: Cluster;
  readonly security: Security;
  /** Begins a check of a value, for one of the requirements in `checks`. */
  readonly expect: CaseExpect<Id>;
  /** The broker configurations that the runner has set; it shows which of `optionalConfig` are in effect. */
  readonly config: Readonly<Record<string, string>>;
  /** The axis values of this run. */
  readonly axis: Readonly<Record<string, string | number | boolean>>;
  /**
   * Runs examples that do not depend on each other. A missing response, a closed connection or a missing
   * feature ends only its example, and counts at the end of the case. After `.orStop()` the case ends with
   * the last example.
   */
  eachExample<Example>(
    examples: Iterable<Example>,
    run: (example: Example) => Promise<unknown>,
  ): Promise<void>;
  /**
   * Like `eachExample`, for examples on which later steps rely: if one ends early, the case ends with the
   * last example.
   */
  readonly eachRequiredExample: CaseContext['eachExample'];
  /** Increases an evidence counter. */
  evidence(counter: string, amount?: number): void;
  /** Says in the result that a part of the case did not run, why, and which requirements need that part. */
  readonly noteGap: NoteGap;
  /** A topic name with the run's prefix; unique per run, case and suffix. */
  topicName(suffix?: string): string;
  /** A random integer below `bound`, seeded by run, case and axis values. */
  random(bound: number): number;
  /** Whether the subject has a capability that the case can do without. */
  offers(capability: Capability): boolean;
  /**
   * Whether the subject has these APIs, each from this version on. If not, the result says so, and later
   * checks of these requirements do not count.
   */
  canCheck(apis: Readonly<Record<string, number>>, ...requirements: readonly Id[]): boolean;
  /** Whether a violation of the requirement counts against the subject. */
  enforces(requirement: RequirementId): boolean;
  /** Saves the scenario as a file in the folder `scenarios` of the report. */
  keepScenario<Scenario extends { readonly model: string }>(scenario: Scenario): void;
  /** @internal */
  readonly openEnded?: OpenEnded;
  /** @internal */
  readonly step?: StepContext;
  /**
   * Returns the latest requests and responses, for `after` of a check that is made later than its requests.
   */
  recentExchanges(): RecentExchanges;
  /**
   * Registers a function that is called if the case reaches its time limit, to make the checks that the case
   * has put off.
   */
  atTimeLimit(conclude: () => void): void;
  /** Restarts the time limit, for a case whose number of steps is not its own choice. */
  renewTimeLimit(): void;
  /**
   * Ends the case as `untestable` with a reason. In a case of `--cases`, the report shows `error 3` as
   * `UNKNOWN_TOPIC_OR_PARTITION (3)`.
   */
  untestable(reason: string): never;
}

/**
 * Defines a test case. It may check requirements of the specification, and those given to `defineCases`.
 *
 * @example
 * ```ts
 * const invalidAcks = defineCase({
 *   id: 'own/invalid-acks',
 *   why: 'One of our clients sends acks=2.',
 *   checks: ['PRD-002'],
 *   async run({ client, expect, topicName }) {
 *     const topic = topicName();
 *     await client.createTopic(topic);
 *     const records = batch([{ key: 'k', value: 'v', timestamp: 0n }]);
 *     const { errorCode } = await client.produce(topic, 0, records, { acks: 2 });
 *     expect('PRD-002', errorCode, 'error code').isError('INVALID_REQUIRED_ACKS');
 *   },
 * });
 * ```
 */
export function defineCase(definition: CaseDefinition<RequirementId | OwnRequirementId>): CaseDefinition {
  const { fallback } = definition;
  return {
    ...withCurrentNames(definition),
    ...(fallback && { fallback: withCurrentNames(fallback) }),
  } as CaseDefinition;
}

const withCurrentNames = <Form extends { readonly needs?: unknown }>(form: Form): Form =>
  Array.isArray(form.needs) ? { ...form, needs: form.needs.map(currentNameOf) } : form;

/** The default export of a file of `--cases`. */
export interface OwnCases {
  readonly requirements?: OwnRequirements;
  /** Their ids begin with `own/`. Cases for clients have `operations`. */
  readonly cases: readonly (CaseDefinition | (CaseFacts & { readonly operations: readonly string[] }))[];
}

/**
 * Makes the default export of a file for `ktck run --cases`.
 *
 * @example
 * ```ts
 * export default defineCases({ cases: [invalidAcks] });
 * ```
 */
export const defineCases = (own: OwnCases): OwnCases => own;

export const isOwnCase = (id: string): boolean => id.startsWith('own/');

/** Returns the id of the case that repeats this one in ZooKeeper mode, whether or not it exists. */
export const zooKeeperFormOf = (caseId: string): string => `${caseId}-in-zookeeper-mode`;
