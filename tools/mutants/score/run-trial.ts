/**
 * Runs one case on the simulated reference, and judges it as `ktck run` judges a broker that is not the
 * reference.
 */
import { openSimulated } from '../../../adapters/reference/reference-adapter.ts';
import { type Subject, SubjectUnavailable } from '../../../conformance/driver/subject/subject.ts';
import type { Claims } from '../../../conformance/judging/claims.ts';
import { isViolation } from '../../../conformance/judging/diagnosis/checks.ts';
import type { CaseResult } from '../../../conformance/judging/result.ts';
import { assess } from '../../../conformance/judging/verdict/assessment.ts';
import { withChangedMessages } from '../../../conformance/mutants/messages/changed-messages.ts';
import { withOtherValues } from '../../../conformance/mutants/messages/field-changes.ts';
import type { Limitation } from '../../../conformance/mutants/messages/limitation.ts';
import { refusalOf } from '../../../conformance/runner/case-needs.ts';
import { quickCases } from '../../../conformance/runner/scheduling/quick-tests.ts';
import { selectCases } from '../../../conformance/runner/selection.ts';
import { loadCases, outlineSuite } from '../../../conformance/runner/suite.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { openEqualNodes } from '../../../tests/support/equal-nodes.ts';
import { simRun } from '../../../tests/support/sim-run.ts';
import { openLikeExample } from './example-cluster.ts';
import type { Switches } from './instrument.ts';
import type { Trial, TrialResult, TrialVerdict } from './trial.ts';

export interface Bench {
  readonly switches: Switches;
  readonly changesFields: boolean;
  operationBegins(): void;
}

export async function runTrial(
  trial: Trial,
  bench: Bench,
): Promise<Pick<TrialResult, 'verdict' | 'violated'>> {
  const { caseId, release, mode, exampleProfiles, hasEqualNodes, isQuick } = trial;
  const claims: Claims = { profiles: exampleProfiles ?? ['protocol', 'disk', 'apache'], release, mode };
  const cases = await loadCases(isQuick ? await quickIdsOf(caseId, claims) : [caseId.split('[')[0]!]);
  const allowCrash = exampleProfiles === undefined;
  const openLikeSubjectFile = (): Promise<Subject> =>
    hasEqualNodes ? openEqualNodes(1) : openLikeExample(claims);
  const open = async (): Promise<Subject> =>
    watched(await (exampleProfiles ? openLikeSubjectFile() : openSimulated(claims)), bench);
  const reference = await open();
  if (cases.every((each) => refusalOf(each, reference, { ...claims, allowCrash })))
    return { verdict: 'inapplicable' };
  // A run does not begin with a wrong ApiVersions, so fields change only from the start of the case on.
  const { switches, changesFields } = bench;
  const { on } = switches;
  if (changesFields) switches.on = new Set();
  const started = (): void => {
    switches.on = on;
  };
  const subject = changesFields ? withChangedMessages(reference, [switchedFields(switches)]) : reference;
  const openReference = (): Promise<Subject> => openUnchanged(open, switches);
  const options = { select: [caseId], claims, allowCrash, seed: 1, failFast: true, openReference };
  const scope = isQuick ? 'quick' : undefined;
  try {
    const { results } = await simRun(subject, cases, { started }, { ...options, scope });
    const violations = results.flatMap(({ checks }) => checks.filter(isViolation));
    return {
      verdict: verdictOf(results),
      violated: [...new Set(violations.map(({ req }) => req as RequirementId))],
    };
  } catch (error) {
    // A whole run ends with an error only if its first cluster, the plain one, does not start.
    const { config = {}, nodes = 1, controllers } = cases[0]!;
    const isPlain = Object.keys(config).length === 0 && nodes === 1 && controllers === undefined;
    return { verdict: error instanceof SubjectUnavailable && isPlain ? 'crash' : 'inconclusive' };
  }
}

const switchedFields = (switches: Switches): Limitation => ({
  frame: (payload, sent) =>
    switches.isRecording || [...switches.on].some((field) => field.startsWith(`${sent.api}.`))
      ? withOtherValues(payload, sent, (field) => switches.isOn(field) || switches.passed(field, false))
      : undefined,
});

/** Returns the ids of the cases that match the pattern, and have a quick test. */
async function quickIdsOf(pattern: string, claims: Claims): Promise<string[]> {
  const selected = selectCases(await outlineSuite(), { select: [pattern], skip: [], reqs: [], levels: [] });
  return quickCases(selected, claims).map(({ id }) => id);
}

const watched = (inner: Subject, { operationBegins }: Bench): Subject => ({
  ...inner,
  call: (name, args) => {
    operationBegins();
    return inner.call(name, args);
  },
});

/** The reference with all mutants off, until it is stopped. */
async function openUnchanged(open: () => Promise<Subject>, switches: Switches): Promise<Subject> {
  const { on } = switches;
  switches.on = new Set();
  const stop = async (): Promise<void> => {
    switches.on = on;
  };
  return { ...(await open()), stop };
}

function verdictOf(results: readonly CaseResult[]): TrialVerdict {
  const has = (verdict: string): boolean => results.some((result) => result.verdict === verdict);
  const exitCode = assess({ cases: results }).exitCode;
  if (exitCode === 1) return has('fail') ? 'fail' : 'crash';
  if (exitCode !== 0) return 'inconclusive';
  if (has('warn')) return 'warn';
  return has('pass') ? 'pass' : 'inapplicable';
}
