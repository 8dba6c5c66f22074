/**
 * The laws of the exit code, each as a trial on drawn brokers in the simulator.
 *
 * Shape   a trial sees only what a user sees: exit codes, and the documented fields of `report.json`. It
 *         returns a sentence if its law is broken.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readBaseline } from '../../cli/io/baseline-file.ts';
import { continuedRun } from '../../cli/run/continued-run.ts';
import { type RunRequest, runSubject } from '../../cli/run/run-subject.ts';
import type { Report } from '../../conformance/judging/report.ts';
import { type CaseResult, caseName } from '../../conformance/judging/result.ts';
import type { Defect, GateDraw } from './gate-draws.ts';
import { ktck, requestFor } from './gate-runs.ts';

interface Variation extends Partial<Pick<RunRequest, 'shard'>> {
  readonly baseline?: string | undefined;
  /** The budget ends after so many requests. */
  readonly requests?: number | undefined;
  /** The run that this one continues. */
  readonly continues?: Judged;
}

interface Judged {
  readonly folder: string;
  readonly code: number;
  readonly cases: readonly CaseResult[];
}

/** The runs and commands of one draw, all with its selection and flags. */
export class Trial {
  readonly draw: GateDraw;
  readonly #folder: string;
  #files = 0;

  constructor(draw: GateDraw, folder: string) {
    this.draw = draw;
    this.#folder = folder;
  }

  async run(
    defects: readonly Defect[],
    { baseline, requests, shard, continues }: Variation = {},
  ): Promise<Judged> {
    const { select, strict } = this.draw;
    const out = this.#newPath();
    const bugs = defects.map((defect) => defect.make());
    const request: RunRequest = {
      ...requestFor(bugs, out, { select, strict, requests, briefly: true }),
      argv: ['run', ...(strict ? ['--strict'] : [])],
      ...(baseline && { known: { path: baseline, baseline: readBaseline(baseline) } }),
      ...(shard && { shard }),
    };
    await (continues ? continuedRun(request, continues.folder) : runSubject(request));
    return judgedIn(out);
  }

  /** Records the baseline of a run, and returns its path. */
  async baselineOf({ folder }: Judged): Promise<string> {
    const path = `${this.#newPath()}.yaml`;
    await ktck('baseline', 'update', folder, '--baseline', path);
    return path;
  }

  async merge(parts: readonly Judged[], baseline?: string): Promise<Judged> {
    const out = this.#newPath();
    const flags = baseline ? ['--baseline', baseline] : [];
    await ktck('merge', ...parts.map(({ folder }) => folder), '--out', out, ...flags);
    return judgedIn(out);
  }

  #newPath(): string {
    return join(this.#folder, `${++this.#files}`);
  }
}

function judgedIn(folder: string): Judged {
  const { summary, cases } = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8')) as Report;
  return { folder, code: summary.exitCode, cases };
}

const isRed = ({ code }: Judged): boolean => code === 1 || code === 2;
const isGreen = ({ code }: Judged): boolean => code === 0 || code === 3;
const nameOf = ({ caseId, axes }: CaseResult): string => caseName(caseId, axes);
const verdictOf = (result: CaseResult & { ownVerdict?: string }): string =>
  result.ownVerdict ?? result.verdict;

/** Lists what a run has violated, roughly: runs with other entries in this list have other problems. */
const violationsIn = ({ cases }: Judged): Set<string> =>
  new Set(
    cases.flatMap(({ verdict, checks }) => [
      ...(verdict === 'crash' || verdict === 'timeout' ? ['crash'] : []),
      ...checks
        .filter((check) => verdict === 'fail' && check.verdict === 'fail')
        // A loss can show under several requirements.
        .map(({ req, consequence }) => (consequence === 'lost' ? consequence : `${req} ${consequence}`)),
    ]),
  );

type Law = (trial: Trial) => Promise<string | false>;

const worseBroker: Law = async (trial) => {
  const { first, second, delay } = trial.draw;
  const alone = await trial.run([first]);
  if (!isRed(alone)) return false;

  if (isGreen(await trial.run([first, delay]))) return `exit code ${alone.code} is gone with ${delay.name}`;
  if (second.changesApis) return false;
  if (isGreen(await trial.run([first, second]))) return `exit code ${alone.code} is gone with ${second.name}`;

  // The row of a defect that every test sees, and that ends none, must not accept the first one.
  if (!second.isPassive) return false;
  const baseline = await trial.baselineOf(await trial.run([second]));
  const listed = await trial.run([first, second], { baseline });
  return isGreen(listed) && `exit code ${alone.code} is gone with the listed ${second.name}`;
};

const continuation: Law = async (trial) => {
  const { first, second, requests, hasBaseline } = trial.draw;
  const baseline = hasBaseline ? await trial.baselineOf(await trial.run([first])) : undefined;
  // The second defect occurs only in the first run, as a race may.
  const defects = second.changesApis ? [first] : [first, second];
  const begun = await trial.run(defects, { baseline, requests });
  if (begun.cases.length === 0) return false;
  const continued = await trial.run([first], { baseline, continues: begun });

  if (begun.code === 1) return continued.code !== 1 && `the continuation turns 1 into ${continued.code}`;
  if (begun.code !== 2 || !isGreen(continued)) return false;
  const stillOpen = begun.cases
    .filter((each) => verdictOf(each) === 'inconclusive' && !hasBaseline)
    .map(nameOf)
    .filter(
      (name) => !continued.cases.some((each) => nameOf(each) === name && verdictOf(each) !== 'inconclusive'),
    );
  return stillOpen.length > 0 && `the continuation clears a 2 without deciding ${stillOpen}`;
};

const otherBaseline: Law = async (trial) => {
  const { first, second, areSiblings } = trial.draw;
  const [alone, other] = [await trial.run([first]), await trial.run([second])];
  const differs = areSiblings || (alone.code === 1 && !violationsIn(alone).isSubsetOf(violationsIn(other)));
  if (!isRed(alone) || !differs) return false;

  const { code } = await trial.run([first], { baseline: await trial.baselineOf(other) });
  return (
    code !== alone.code && `exit code ${code} in place of ${alone.code} with the baseline of ${second.name}`
  );
};

const sameInEveryCommand: Law = async (trial) => {
  const { first, second, requests, shards, hasBaseline } = trial.draw;
  const baseline = hasBaseline ? await trial.baselineOf(await trial.run([second])) : undefined;
  const whole = await trial.run([first], { baseline });

  const codes: Record<string, number> = { 'merge --baseline': (await trial.merge([whole], baseline)).code };
  // More tests of a divided run meet a defect at its start, so it may show no fix where the whole run does.
  const comparable = (part: Judged): number =>
    first.isAtStart && isGreen(part) && isGreen(whole) ? whole.code : part.code;

  const parts: Judged[] = [];
  for (let index = 1; index <= shards; index++)
    parts.push(await trial.run([first], { baseline, shard: { index, count: shards } }));
  codes['merged shards'] = comparable(await trial.merge(parts));
  const begun = await trial.run([first], { baseline, requests });
  codes.continuation = comparable(await trial.run([first], { baseline, continues: begun }));

  // A run without the baseline does not repeat a listed test that passes, so it cannot show a fix.
  if (baseline && whole.code !== 3)
    codes['merge --baseline without a baseline in the run'] = (
      await trial.merge([await trial.run([first])], baseline)
    ).code;

  const [name, code] = Object.entries(codes).find(([, each]) => each !== whole.code) ?? [];
  return name !== undefined && `the run exits with ${whole.code}, and its ${name} with ${code}`;
};

const ownBaseline: Law = async (trial) => {
  const { first, second, strict } = trial.draw;
  const baseline = await trial.baselineOf(await trial.run([first, second]));
  const { code, cases } = await trial.run([first, second], { baseline });

  // No row accepts that nothing was tested, nor what --strict demands.
  const hasTested = cases.some((each) => !['untestable', 'inapplicable'].includes(verdictOf(each)));
  const skipsMust = cases.some((each) => verdictOf(each) === 'untestable' && each.level === 'MUST');
  const expected = !hasTested || (strict && skipsMust) ? 2 : 0;
  return code !== expected && `exit code ${code} with its own baseline, and not ${expected}`;
};

export const laws: readonly (readonly [title: string, law: Law])[] = [
  ['a delay or a second defect never turns exit code 1 or 2 into 0 or 3', worseBroker],
  ['a continuation keeps every failure, and clears a 2 only by deciding what was open', continuation],
  ['a defect still fails with the baseline of another defect', otherBaseline],
  ['a run, its shards, its continuation and merge --baseline have the same exit code', sameInEveryCommand],
  ['an unchanged broker without races passes its own baseline', ownBaseline],
];
