/**
 * Joins the reports of all shards of a run into one, as if one run had made it. `whyNotOneRun` first checks
 * that they belong together.
 *
 * Units   the times of a case count from the start of the earliest shard.
 */

import type { ClientCell, Header, LeftOut, NotRun, Report } from '../../judging/report.ts';
import type { CaseResult } from '../../judging/result.ts';
import { nameOf, restartTest } from '../../judging/result.ts';
import { withOneRestart } from '../../judging/verdict/restart-result.ts';
import { testedRequirements } from '../../runner/scheduling/run-outcome.ts';
import { parseShard, type Shard, shardText } from '../../runner/scheduling/shards.ts';

/** A report with the name under which the user knows it. */
export interface Part {
  readonly path: string;
  readonly report: Report;
}

/** The content of the whole run, from which its report is written. */
export interface Merged {
  readonly header: Header;
  readonly results: readonly CaseResult[];
  readonly leftovers: readonly string[];
  readonly notRun?: NotRun;
  readonly leftOut?: LeftOut;
  readonly stoppedEarly?: string;
  readonly clients?: readonly ClientCell[] | undefined;
}

/** Why these reports are not all shards of one run, in one sentence; `undefined` if they are. */
export function whyNotOneRun(parts: readonly Part[]): string | undefined {
  const [first] = parts;
  if (first === undefined) return 'There is no report to merge.';
  const shards = parts.map((part) => ({ ...part, shard: shardOf(part.report) }));
  const whole = shards.find(({ shard }) => shard === undefined);
  if (whole) return `${whole.path} is not a shard: expected the report of a run with --shard.`;
  for (const part of parts) {
    const other = firstDifference(factsOf, part.report.header, first.report.header);
    if (other) return `${part.path} and ${first.path} do not belong together: they differ in ${other}.`;
  }
  return missingOrRepeatedShard(shards as PlacedPart[]) ?? overlap(parts);
}

type PlacedPart = Part & { readonly shard: Shard };

/** Returns the shard that a report has run, if any. */
const shardOf = ({ header }: Report): Shard | undefined => parseShard(header.invocation.shard ?? '');

type Facts = readonly (readonly [string, string])[];

/**
 * Lists the facts that identify the subject of a run. A subject that is only known by its address may have
 * another one in each run.
 */
function subjectFacts({ subject }: Header): Facts {
  const { name, version, address, claims } = subject;
  return [
    ['the subject', `${address.endsWith(name) ? '' : name} ${version}`],
    ['the release or the profiles', `${claims.release} ${[...claims.profiles].sort().join(' ')}`],
    ['the claimed features', claims.features?.join(' ') ?? 'none'],
  ];
}

/**
 * Whether an API has other versions in both runs. Each run lists what its first cluster advertised, and a
 * cluster with nodes that are only controllers can have more APIs.
 */
function haveOtherVersions(one: Header, other: Header): boolean {
  const known = other.subject.identity.apiVersions;
  return Object.entries(one.subject.identity.apiVersions).some(
    ([api, versions]) => known[api] !== undefined && known[api] !== versions,
  );
}

/** Names the first fact in which two runs differ. */
const firstDifference = (facts: typeof subjectFacts, one: Header, other: Header): string | undefined => {
  const others = facts(other);
  const differing = facts(one).find(([, value], i) => value !== others[i]![1])?.[0];
  return differing ?? (haveOtherVersions(one, other) ? 'the API versions of the subject' : undefined);
};

/** In what the subjects of two runs differ; `undefined` if both runs tested the same. */
export const subjectDifference = (one: Header, other: Header): string | undefined =>
  firstDifference(subjectFacts, one, other);

/** Everything that must be the same in all shards. */
function factsOf({ suite, invocation, ...header }: Header): Facts {
  return [
    ['the suite', `${suite.casesDigest} ${suite.requirementSetDigest}`],
    ...subjectFacts({ suite, invocation, ...header }),
    ['the seed', String(invocation.seed)],
    ['the number of shards', invocation.shard!.split('/')[1]!],
    ['the selected cases, or the durations by which they were divided', invocation.shardPlan ?? ''],
  ];
}

/** Says which shard is missing or present twice, if any. */
function missingOrRepeatedShard(parts: readonly PlacedPart[]): string | undefined {
  const { count } = parts[0]!.shard;
  const paths = parts.map(({ path }) => path).join(', ');
  for (let index = 1; index <= count; index++) {
    const [one, other] = parts.filter(({ shard }) => shard.index === index);
    const text = shardText({ index, count });
    if (one === undefined) return `The report of shard ${text} is missing beside ${paths}.`;
    if (other) return `${one.path} and ${other.path} are both shard ${text}.`;
  }
  return undefined;
}

/** Says which case two shards both have, if any. */
function overlap(parts: readonly Part[]): string | undefined {
  const seen = new Map<string, string>();
  for (const { path, report } of parts) {
    for (const { caseId } of report.cases) {
      const other = caseId === restartTest ? undefined : seen.get(caseId);
      if (other !== undefined && other !== path) return `${other} and ${path} both have the case ${caseId}.`;
      seen.set(caseId, path);
    }
  }
  return undefined;
}

/** Joins the reports of all shards into the results of the whole run. */
export function merged(parts: readonly Pick<Part, 'report'>[]): Merged {
  const reports = parts.map(({ report }) => report);
  const starts = reports.map(({ header }) => Date.parse(header.startedAt));
  const earliest = Math.min(...starts);
  const results = reports.flatMap(({ cases }, i) =>
    cases.map((result) => ({ ...result, startedAt: result.startedAt + starts[i]! - earliest })),
  );
  const notRun = reports.flatMap(({ summary }) => summary.notRun ?? []);
  const leftOut = reports.flatMap(({ summary }) => summary.leftOut ?? []);
  const stopped = reports.flatMap(({ footer }) => footer.stoppedEarly ?? []);
  return {
    header: headerOf(reports, earliest),
    results: withOneRestart(results).sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1)),
    leftovers: [...new Set(reports.flatMap(({ summary }) => summary.leftovers))].sort(),
    clients: reports.find(({ summary }) => summary.clients)?.summary.clients,
    ...(notRun.length === 0 ? {} : { notRun: joined(notRun) }),
    ...(leftOut.length === 0 ? {} : { leftOut: leftOutOfAll(leftOut, results) }),
    ...(stopped[0] === undefined ? {} : { stoppedEarly: stopped[0] }),
  };
}

/** Adds up the cases that the shards did not run, and joins their reasons. */
const joined = (all: readonly NotRun[]): NotRun => ({
  cases: all.reduce((sum, { cases }) => sum + cases, 0),
  reason: [...new Set(all.map(({ reason }) => reason))].join('; '),
  ...(all.some(({ cause }) => cause) && { cause: 'subject-gone' }),
});

/**
 * Joins what the shards have left out. Another shard may have checked a requirement that one has left out.
 */
function leftOutOfAll(all: readonly LeftOut[], results: readonly CaseResult[]): LeftOut {
  const union = (of: (one: LeftOut) => readonly string[]): string[] => [...new Set(all.flatMap(of))].sort();
  const checked = testedRequirements(results);
  const openWaits = all.flatMap((each) => each.openWaits ?? []);
  return {
    reason: union(({ reason }) => [reason]).join('; '),
    cases: union(({ cases }) => cases),
    partly: union(({ partly }) => partly),
    ...(all.some(({ unfinished }) => unfinished) && {
      unfinished: union(({ unfinished = [] }) => unfinished),
    }),
    ...(openWaits.length > 0 && { openWaits }),
    requirements: union(({ requirements }) => requirements).filter((id) => !checked.has(id)),
  };
}

/** Makes the header of the merged report from that of the first shard. */
function headerOf(reports: readonly Report[], earliest: number): Header {
  const { invocation, ...header } = reports[0]!.header;
  const { shard: _shard, shardPlan: _plan, ...rest } = invocation;
  return {
    ...header,
    startedAt: new Date(earliest).toISOString(),
    invocation: { ...rest, argv: withoutShard(invocation.argv) },
    mergedFrom: reports.map(({ header: { runId } }) => runId),
  };
}

/** Removes `--shard` and its value from the arguments. */
const withoutShard = (argv: readonly string[]): string[] =>
  argv.filter((word, i) => !/^--shard(=|$)/.test(word) && argv[i - 1] !== '--shard');
