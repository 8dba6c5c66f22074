/**
 * Makes cases of the product of states, situations and questions.
 *
 * Shape   one result for each situation or pair. The axes `state` and `question` select a single cell.
 */

import { isDeepStrictEqual } from 'node:util';
import { splitClause } from '../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import type { CaseContext, CaseDefinition, StepContext } from '../case.ts';
import { consequenceOf } from '../driver/checks/consequences.ts';
import { differenceOf } from '../driver/checks/difference.ts';
import { meaningOf } from '../driver/checks/meaning.ts';
import { CaseEnded } from '../driver/endings.ts';
import { grantedMsOf } from '../driver/stall-rule.ts';
import { partitionApis } from '../testkit/cluster/partition-requests.ts';
import { fillStates } from './filling.ts';
import { play, throwFirstEnding } from './play.ts';
import { questions } from './questions.ts';
import { Scene, type Situation } from './scene.ts';
import { type FilledTopics, SharedTopics } from './shared-topics.ts';
import { means, missingApis, type SituationName, situationNames, situations } from './situations.ts';
import { states } from './states.ts';
import { questionsOfEveryStep, type Step, stepOf } from './step-table.ts';
import type { Check, Judge } from './workload/judge.ts';
import { topicsOf } from './workload/requests.ts';
import { afterLoss, afterMove, afterRestart, idsOf, mayViolate, undisturbed } from './workload/rules.ts';
import type { State } from './workload/state.ts';
import { Workload } from './workload/workload.ts';

/** Lists the requirements of the questions that need replicas, or of those that do not. */
const checksOfQuestions = (needsReplicas: boolean): RequirementId[] =>
  Object.values(questions).flatMap((one) =>
    (one.needsReplicas ?? false) === needsReplicas ? one.checks : [],
  );

/** What the clients, the audit of the records and the questions may check on one broker. */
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

/** What only a fault adds. */
export const faultChecks: readonly RequirementId[] = [
  ...idsOf(afterLoss(), afterRestart('RCV-001')),
  ...(['LOG-012', 'ELE-033', 'ISR-004', 'ISR-020', 'GUA-009', 'GUA-064'] as const),
  ...(['GUA-012', 'GUA-016', 'GUA-017', 'GUA-018', 'GUA-085', 'REP-018'] as const),
].filter((id) => !workloadChecks.includes(id));

/** Cleanings, deletions and snapshots of the metadata should happen during a situation. */
export const frequentWork = {
  'log.cleaner.backoff.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.initial.task.delay.ms': '200',
  'metadata.log.max.record.bytes.between.snapshots': '4000',
  'metadata.max.retention.bytes': '1',
};

export const tableFacts = {
  checks: [...workloadChecks, ...faultChecks],
  apis: partitionApis,
  since: '2.4',
  nodes: 3,
  isDrawn: true,
  destructive: true,
  optionalConfig: frequentWork,
  optionalAxes: { form: ['short'], state: states.map(({ name }) => name), question: Object.keys(questions) },
} satisfies Partial<CaseDefinition>;

/** The case of all situations with these needs, or of the given ones. */
export const tableOf = (
  needs: NonNullable<CaseDefinition['needs']>,
  situation: readonly string[] = situationNames.filter((name) => situations[name].needs === needs),
): Omit<CaseDefinition, 'id' | 'why'> => ({
  ...tableFacts,
  ...(needs === means.admin && { checks: workloadChecks, destructive: false, optionalConfig: {} }),
  needs,
  axes: { situation },
  run: async (context) =>
    await runCells(context, String(context.axis.situation).split('+') as SituationName[]),
});

/**
 * Plays the named situation or pair on all states, alone or as a step. The case is inapplicable if the
 * subject lacks one of its APIs.
 */
export async function runCells(context: CaseContext, names: readonly SituationName[]): Promise<void> {
  const rows: Situation[] = names.map((name) => situations[name]);
  const [api] = rows.flatMap((row) => missingApis(context.client, row));
  if (api) throw new CaseEnded({ kind: 'inapplicable', reason: `the subject does not offer ${api}` });

  const step = stepOf(context.axis.situation);
  if (step && context.step) await playStep(context, context.step, rows, step);
  else await playCells(context, rows, states);
}

/**
 * Fills partitions in the selected states, and plays the situation or pair with the selected questions. It
 * then deletes all topics but the first, unless a check has failed.
 */
export async function playCells(
  context: CaseContext,
  rows: readonly Situation[],
  offered: readonly State[],
): Promise<void> {
  const { situation, question } = context.axis;
  const { workload, failed } = createWorkload(context);
  const { isController } = stepOf(situation) ?? {};
  const roles = await fillStates(workload, wantedStates(context, offered), { isController });

  const scene = new Scene(workload, { ...roles, asksBefore: true, random: context.random });
  await playAndReport(context, scene, rows, (name) => name === (question ?? name));

  // The files of a failure stay, for --keep-data. The first topic stays for the final read of the runner.
  if (failed.size === 0) await workload.topics.delete(workload.topics.created.slice(1));
  if (scene.missed && rows.length === 1) context.untestable(`the case needs ${scene.missed}`);
}

/**
 * Plays the situation or pair with the questions of its step, on the topics of the step before if there are
 * any. It hands them over to the next step if they are still usable, and deletes its other topics.
 */
async function playStep(
  context: CaseContext,
  sequence: StepContext,
  rows: readonly Situation[],
  step: Step,
): Promise<void> {
  const { isController, returns, questions: own } = step;
  const isAsked = (name: string): boolean =>
    own === 'all' || [...questionsOfEveryStep, ...own].includes(name);
  const { workload, failed } = createWorkload(context);
  const shared = new SharedTopics(workload, sequence.takeOver() as FilledTopics | undefined);
  const roles = await shared.prepare({ isController, isAsked });

  const scene = new Scene(workload, {
    ...roles,
    asksBefore: true,
    random: context.random,
    isLaterStep: own !== 'all',
    isShort: returns === 'after its session',
  });
  await playAndReport(context, scene, rows, isAsked);

  const filled = shared.handOver();
  const { created } = workload.topics;
  const kept = filled ? topicsOf([...filled.firstLeaders.keys()]) : created.slice(0, 1);
  if (failed.size === 0) await workload.topics.delete(created.filter((name) => !kept.includes(name)));
  if (filled) sequence.handOver(filled, kept);
  if (scene.missed && rows.length === 1) context.untestable(`the case needs ${scene.missed}`);
}

/** Creates a workload that reports to the case. `failed` gets the causes of its violations. */
function createWorkload(context: CaseContext): { workload: Workload; failed: ReadonlySet<string> } {
  const failed = new Set<string>();
  const workload: Workload = new Workload(
    createCaseJudge(context, failed, () => workload.rules === undisturbed),
  );
  return { workload, failed };
}

/** Plays the scene, reports what it has left out, and throws its most important ending. */
async function playAndReport(
  context: CaseContext,
  scene: Scene,
  [first, second]: readonly Situation[],
  isAsked: (question: string) => boolean,
): Promise<void> {
  const { workload } = scene;
  const asked = Object.fromEntries(Object.entries(questions).filter(([name]) => isAsked(name)));
  await workload.attempt('situation', () => play(scene, asked, first!, second));

  context.evidence('partitions', workload.logs.length);
  reportUnanswered(scene);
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
 * check. Their answers from before the situation meet none.
 */
function reportUnanswered({ questions: asked, answered, judge }: Scene): void {
  const checksOf = (name: string): readonly RequirementId[] => asked.get(name)!.checks;
  const counts = (name: string): boolean =>
    checksOf(name).length === 0 || checksOf(name).some(judge.enforces);
  const names = [...asked.keys()].filter((name) => !answered.has(name) && counts(name));
  if (names.length === 0) return;

  const checked = [...answered].flatMap(checksOf);
  const lost = names.flatMap(checksOf).filter((id) => !checked.includes(id));
  judge.noteGap(
    'not-occurred',
    `these checks, because there was no response to compare: ${names.join(', ')}`,
    lost,
  );
}

/**
 * Creates the `Judge` that passes the workload's checks to the case's `expect`. Each requirement fails once
 * for each key and consequence, however many cells show it.
 */
function createCaseJudge(context: CaseContext, failed: Set<string>, isUndisturbed: () => boolean): Judge {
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

  const eventually: Judge['eventually'] = async (read, isDone) =>
    await context.client.eventually(read, isDone, {
      timeoutMs: grantedMsOf(context.cluster.waits),
      intervalMs: 200,
    });
  return { ...context, check, advise: check, eventually };
}
