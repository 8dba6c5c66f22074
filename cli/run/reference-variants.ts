/**
 * Lets one run test all of the reference broker, which has KRaft mode, ZooKeeper mode and two releases.
 * `builtin:reference` without a release runs each case in the first of these variants to which the case
 * applies.
 *
 * Shape   the runs of all variants go into one report, whose header describes the first; the other results
 *         have `testedAs`.
 */
import { capabilitiesOf, referenceAdapter } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { commonRange, specifiedRange } from '../../conformance/driver/subject/ranges.ts';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import type { AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import { type CaseResult, restartTest } from '../../conformance/judging/result.ts';
import { withOneRestart } from '../../conformance/judging/verdict/restart-result.ts';
import type { RunOptions } from '../../conformance/runner/execution/run-options.ts';
import { runCases } from '../../conformance/runner/scheduling/run.ts';
import type { RunOutcome } from '../../conformance/runner/scheduling/run-outcome.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import type { Mode } from '../../spec/requirements/define.ts';
import { requirements } from '../../spec/requirements/index.ts';

interface Variant {
  readonly address: string;
  readonly release: string;
  readonly mode: Mode;
}

const variants: readonly Variant[] = [
  { address: 'builtin:reference', release: newestRelease, mode: 'kraft' },
  { address: 'builtin:reference', release: '3.9.2', mode: 'kraft' },
  { address: 'builtin:reference?mode=zk', release: '3.9.2', mode: 'zk' },
];

/** A variant with the cases that run on it. */
type Share = Variant & { readonly cases: readonly CaseDefinition[] };

/**
 * Runs the variants one after the other. `given.subject` is the first, and `forRelease` may leave out values
 * of parameters.
 */
export async function runInVariants(
  given: RunOptions,
  opening: AdapterOptions,
  forRelease: (cases: readonly CaseDefinition[], release: string) => readonly CaseDefinition[],
): Promise<RunOutcome> {
  // Each variant ends with a test that restarts the cluster. The report gets these as one result, at the end.
  const judged = (result: CaseResult): void => {
    if (result.caseId !== restartTest) given.listener.judged(result);
  };
  const options = { ...given, listener: { ...given.listener, judged } };
  const [first, ...others] = sharesOf(options.cases).map((share) => ({
    ...share,
    cases: forRelease(share.cases, share.release),
  }));
  let whole = await runCases({ ...options, cases: first!.cases });
  for (const share of others) {
    const { stoppedEarly } = whole;
    const part: RunOutcome =
      stoppedEarly === undefined
        ? await runShare(share, options, opening)
        : {
            results: [],
            leftovers: [],
            notRun: { cases: share.cases.length + (whole.notRun?.cases ?? 0), reason: stoppedEarly },
          };
    whole = { ...whole, ...part, results: [...whole.results, ...part.results] };
  }

  const results = withOneRestart(whole.results);
  const restart = results.find(({ caseId }) => caseId === restartTest);
  if (restart) given.listener.judged(restart);
  return { ...whole, results };
}

/** Runs the cases of one variant of the reference, and marks their results with it. */
async function runShare(
  { cases, ...testedAs }: Share,
  options: RunOptions,
  opening: AdapterOptions,
): Promise<RunOutcome> {
  const { address, release, mode } = testedAs;
  const subject = await referenceAdapter.open(address, { ...opening, release });
  const marked = (result: CaseResult): CaseResult => ({ ...result, testedAs });
  const listener = {
    ...options.listener,
    opened: () => undefined,
    judged: (result: CaseResult) => options.listener.judged(marked(result)),
  };
  try {
    const claims = { ...options.claims, release, mode };
    const outcome = await runCases({ ...options, subject, cases, claims, listener });
    return { ...outcome, results: outcome.results.map(marked) };
  } finally {
    await subject.stop();
  }
}

/**
 * Divides the cases among the variants. The first variant is always there, and has the cases that apply to
 * none.
 */
function sharesOf(cases: readonly CaseDefinition[]): Share[] {
  const homeOf = (definition: CaseDefinition): Variant =>
    variants.find((variant) => applies(definition, variant)) ?? variants[0]!;
  return variants
    .map((variant) => ({ ...variant, cases: cases.filter((each) => homeOf(each) === variant) }))
    .filter((variant, at) => at === 0 || variant.cases.length > 0);
}

/** Whether a case can run on the reference with this release and mode. */
function applies(definition: CaseDefinition, { release, mode }: Variant): boolean {
  const { since, until, checks, needs = [], apis = {}, axes = {} } = definition;
  const offered = capabilitiesOf({ isZk: mode === 'zk' });
  const serves = (api: string, min = 0, max = Number.POSITIVE_INFINITY): boolean =>
    commonRange(specifiedRange(api, release), { min, max }) !== undefined;
  return (
    appliesTo(release, since, until) &&
    needs.every((need) => offered.includes(need)) &&
    Object.entries(apis).every(([api, lowest]) => serves(api, lowest)) &&
    Object.values(axes).every((axis) => !('api' in axis) || serves(axis.api, axis.from, axis.to)) &&
    checks
      .map((id) => requirements[id].applies)
      .some((span) => span.modes.includes(mode) && appliesTo(release, span.since, span.until))
  );
}
