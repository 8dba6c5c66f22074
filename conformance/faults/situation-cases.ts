/**
 * Turns three tables into the cases `situations/*`: the *situations* (faults), the *states* (kinds of
 * partitions) and the *questions* (requests with their checks). `run-situation.ts` explains how they combine.
 *
 * A test is one situation, or a pair, with all states and all questions. The parameters `state` and
 * `question` narrow it to one of each, so that a failure can be repeated quickly. In a whole run the tests
 * share their topics, and each is then a *step* (`step-table.ts`).
 */

import { isDeepStrictEqual } from 'node:util';
import { splitClause } from '../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition, StepContext } from '../case.ts';
import { consequenceOf } from '../driver/checks/consequences.ts';
import { differenceOf } from '../driver/checks/difference.ts';
import type { Expect } from '../driver/checks/expect.ts';
import { meaningOf } from '../driver/checks/meaning.ts';
import { CaseEnded } from '../driver/endings.ts';
import { grantedMsOf } from '../driver/stall-rule.ts';
import { partitionApis } from '../testkit/cluster/partition-requests.ts';
import { fillStates } from './filling.ts';
import { questions } from './question-table.ts';
import { runSituation, throwFirstEnding } from './run-situation.ts';
import { type FilledTopics, SharedTopics } from './shared-topics.ts';
import { Situation, type SituationDefinition } from './situation.ts';
import { missingApis, needsOf, type SituationName, situationNames, situations } from './situation-table.ts';
import { states } from './state-table.ts';
import { firstSteps, questionsOfEveryStep, type SituationStep, stepOf } from './step-table.ts';
import type { Check, WorkloadContext } from './workload/context.ts';
import { topicsOf } from './workload/requests.ts';
import { afterLoss, afterMove, afterRestart, idsOf, mayViolate, undisturbed } from './workload/rules.ts';
import type { State } from './workload/state.ts';
import { Workload } from './workload/workload.ts';

/** Lists the requirements of the questions that need replicas, or of those that do not. */
const checksOfQuestions = (needsReplicas: boolean): RequirementId[] =>
  Object.values(questions).flatMap((one) =>
    (one.needsReplicas ?? false) === needsReplicas ? one.checks : [],
  );

/** The requirements that the clients, the audit and the questions may check on one broker. */
export const brokerChecks: readonly RequirementId[] = [
  ...new Set<RequirementId>([
    ...idsOf(undisturbed),
    ...(['PRD-007', 'MARK-007', 'TXN-002', 'DRC-001', 'DRC-004', 'LOF-002'] as const),
    ...(['RET-002', 'RET-005', 'CMP-001', 'CMP-002'] as const),
    ...checksOfQuestions(false),
  ]),
];

export const workloadChecks: readonly RequirementId[] = [
  ...new Set([...brokerChecks, ...idsOf(afterMove), ...checksOfQuestions(true)]),
];

/** The requirements that are checked only after a fault. */
export const faultChecks: readonly RequirementId[] = [
  ...idsOf(afterLoss(), afterRestart('RCV-001')),
  ...(['LOG-012', 'ELE-033', 'ISR-004', 'ISR-020', 'GUA-009', 'GUA-064'] as const),
  ...(['GUA-012', 'GUA-016', 'GUA-017', 'GUA-018', 'GUA-085', 'REP-018'] as const),
].filter((id) => !workloadChecks.includes(id));

/**
 * Broker settings with which cleanings, deletions and snapshots of the metadata happen during a situation.
 */
export const frequentWork = {
  'log.cleaner.backoff.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '200',
  'metadata.log.max.record.bytes.between.snapshots': '4000',
  'metadata.max.retention.bytes': '1',
};

/** The fields that the definitions of all these cases share. */
export const situationFacts = {
  checks: [...workloadChecks, ...faultChecks],
  apis: partitionApis,
  since: '2.4',
  nodes: 3,
  isDrawn: true,
  destructive: true,
  optionalConfig: frequentWork,
  optionalAxes: { form: ['short'], state: states.map(({ name }) => name), question: Object.keys(questions) },
} satisfies Partial<CaseDefinition>;

/** Defines the case that has all situations with these needs, or the given ones. */
export const situationCase = (
  needs: NonNullable<CaseDefinition['needs']>,
  situation: readonly string[] = situationNames.filter((name) => situations[name].needs === needs),
): Omit<CaseDefinition, 'id' | 'why'> => ({
  ...situationFacts,
  ...(needs === needsOf.admin && { checks: workloadChecks, destructive: false, optionalConfig: {} }),
  needs,
  axes: { situation },
  run: async (context) =>
    await runNamedSituations(context, String(context.axis.situation).split('+') as SituationName[]),
});

/**
 * Runs the named situation or pair on all states, alone or as a step. The case is inapplicable if the
 * subject lacks one of its APIs.
 */
export async function runNamedSituations(
  context: CaseContext,
  names: readonly SituationName[],
): Promise<void> {
  const rows: SituationDefinition[] = names.map((name) => situations[name]);
  const [api] = rows.flatMap((row) => missingApis(context.client, row));
  if (api) throw new CaseEnded({ kind: 'inapplicable', reason: `the subject does not offer ${api}` });

  const step = stepOf(context.axis.situation);
  if (step && context.step) await runOnSharedTopics(context, context.step, rows, step);
  else await runOnNewTopics(context, rows, states);
}

/**
 * Fills partitions in the selected states, and runs the situation or pair with the selected questions. It
 * then deletes all topics but the first, unless a check has failed.
 */
export async function runOnNewTopics(
  context: CaseContext,
  rows: readonly SituationDefinition[],
  offered: readonly State[],
): Promise<void> {
  const { question } = context.axis;
  const { workload, failed } = createWorkload(context);
  const { isController } = stepOf(context.axis.situation) ?? {};
  const roles = await fillStates(workload, wantedStates(context, offered), isController);

  const situation = new Situation(workload, {
    ...roles,
    asksBefore: true,
    random: context.random,
    changesSecurity: true,
  });
  await runAndReport(context, situation, rows, (name) => name === (question ?? name));

  // The files of a failure stay, for --keep-data. The first topic stays for the final read of the runner.
  if (failed.size === 0) await workload.topics.delete(workload.topics.created.slice(1));
  if (situation.missed && rows.length === 1) context.untestable(`the case needs ${situation.missed}`);
}

/**
 * Runs one situation with plain records and one question, for a case that needs a special cluster. The
 * requirements that this case does not declare get a verdict only if they are violated.
 */
export async function runWithOneQuestion(
  context: CaseContext,
  name: SituationName,
  question: string,
): Promise<void> {
  const { undeclared } = context.expect;
  const expect = Object.assign(((...check) => undeclared(...check)) as Expect, { undeclared });
  await runOnNewTopics({ ...context, expect, axis: { question } }, [situations[name]], states.slice(0, 1));
}

/**
 * Runs the situation or pair with the questions of its step, on the topics of the step before if there are
 * any. It hands them over to the next step if they are still usable, and deletes its other topics.
 */
async function runOnSharedTopics(
  context: CaseContext,
  sequence: StepContext,
  rows: readonly SituationDefinition[],
  step: SituationStep,
): Promise<void> {
  const { isController, returns, questions: own } = step;
  const isAsked = (name: string): boolean =>
    own === 'all' || [...questionsOfEveryStep, ...own].includes(name);
  const { workload, failed } = createWorkload(context);
  const shared = new SharedTopics(workload, sequence.takeOver() as FilledTopics | undefined);
  const roles = await shared.prepare({ isController, isAsked });

  const situation = new Situation(workload, {
    ...roles,
    asksBefore: true,
    random: context.random,
    isLaterStep: own !== 'all',
    changesSecurity: !firstSteps.includes(step),
    isShort: returns === 'after its session',
  });
  await runAndReport(context, situation, rows, isAsked);

  const filled = shared.handOver();
  const { created } = workload.topics;
  const kept = filled ? topicsOf([...filled.firstLeaders.keys()]) : created.slice(0, 1);
  if (failed.size === 0) await workload.topics.delete(created.filter((name) => !kept.includes(name)));
  if (filled) sequence.handOver(filled, kept);
  if (situation.missed && rows.length === 1) context.untestable(`the case needs ${situation.missed}`);
}

/** Creates a workload that reports to the case. `failed` gets the causes of its violations. */
function createWorkload(context: CaseContext): { workload: Workload; failed: ReadonlySet<string> } {
  const failed = new Set<string>();
  const workload: Workload = new Workload(
    createWorkloadContext(context, failed, () => workload.rules === undisturbed),
  );
  return { workload, failed };
}

/**
 * Runs the situation, reports what it has left out, and throws the most important error that has ended a
 * part.
 */
async function runAndReport(
  context: CaseContext,
  situation: Situation,
  [first, second]: readonly SituationDefinition[],
  isAsked: (question: string) => boolean,
): Promise<void> {
  const { workload } = situation;
  const asked = Object.fromEntries(Object.entries(questions).filter(([name]) => isAsked(name)));
  await workload.attempt('situation', () => runSituation(situation, asked, first!, second));

  context.evidence('partitions', workload.logs.length);
  reportUnanswered(situation);
  throwFirstEnding(workload);
}

/**
 * Selects the states for the case's parameters. The first one always stays, because it shows when the cluster
 * has failed over. The short form has a drawn quarter of the others.
 */
function wantedStates({ axis, random, noteGap }: CaseContext, offered: readonly State[]): State[] {
  if (axis.form !== 'short' || axis.state !== undefined)
    return offered.filter(({ name }, at) => at === 0 || name === (axis.state ?? name));
  noteGap('time', 'three quarters of the states, because the case was shortened', []);
  const quarter = random(4);
  return offered.filter((_, at) => at === 0 || at % 4 === quarter);
}

/**
 * Reports the questions that have compared no response as left out, with the requirements that only they
 * check. Their answers from before the fault do not count for these.
 */
function reportUnanswered({ questions: asked, answered, context }: Situation): void {
  const checksOf = (name: string): readonly RequirementId[] => asked.get(name)!.checks;
  const counts = (name: string): boolean =>
    checksOf(name).length === 0 || checksOf(name).some(context.enforces);
  const names = [...asked.keys()].filter((name) => !answered.has(name) && counts(name));
  if (names.length === 0) return;

  const checked = [...answered].flatMap(checksOf);
  const lost = names.flatMap(checksOf).filter((id) => !checked.includes(id));
  context.noteGap(
    'not-occurred',
    `these checks, because there was no response to compare: ${names.join(', ')}`,
    lost,
  );
}

/**
 * Creates the context that passes the workload's checks to the case's `expect`. Each requirement fails once
 * for each key and consequence, however many partitions and questions show it.
 */
function createWorkloadContext(
  context: CaseContext,
  failed: Set<string>,
  isUndisturbed: () => boolean,
): WorkloadContext {
  const check: Check = (named, what, actual, expected, stated) => {
    const { requirement } = splitClause<RequirementId>(named);
    const expect = mayViolate.includes(requirement) ? context.expect.undeclared : context.expect;
    if (isDeepStrictEqual(actual, expected)) return void expect(named, true, what, stated).equals(true);

    const { harm, trigger } = requirements[requirement];
    const meaning = { ...(isUndisturbed() && { trigger }), ...meaningOf(stated) };
    const difference = differenceOf(actual, { values: [expected], text: '' }, meaning.compares);
    const cause = `${named} ${meaning.key} ${meaning.consequence ?? consequenceOf(difference, harm)}`;
    if (!failed.has(cause)) expect(named, actual, what, meaning).equals(expected);
    if (context.enforces(requirement)) failed.add(cause);
  };

  const eventually: WorkloadContext['eventually'] = async (read, isDone) =>
    await context.client.eventually(read, isDone, {
      timeoutMs: grantedMsOf(context.cluster.waits),
      intervalMs: 200,
    });
  return { ...context, check, advise: check, eventually };
}
