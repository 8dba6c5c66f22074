/**
 * The results that a run lacks because the subject no longer advertises versions that its baseline records.
 *
 * Shape   pure functions. They are derived from the result of the nearest remaining version, so that only one
 *         shard has them.
 */
import type { CaseDefinition } from '../../case.ts';
import { commonRange, specifiedRange, type VersionRange } from '../../driver/subject/ranges.ts';
import type { CaseResult } from '../../judging/result.ts';

/** As in the header of a report: `{ Produce: '3-9' }`. */
export type ApiVersions = Readonly<Record<string, string>>;

export interface VersionChange {
  readonly before: ApiVersions | undefined;
  readonly now: ApiVersions | undefined;
  readonly release: string;
}

/** Parses a range of versions such as `0-12`. */
function rangeOf(text: string | undefined): VersionRange | undefined {
  const [, min, max] = /^(\d+)-(\d+)$/.exec(text ?? '') ?? [];
  return min === undefined ? undefined : { min: Number(min), max: Number(max) };
}

/**
 * Makes skipped results for the versions that the broker offered in the baseline's run and offers no longer.
 */
export function ofDroppedVersions(
  result: CaseResult,
  axes: CaseDefinition['axes'],
  { before, now, release }: VersionChange,
): CaseResult[] {
  return Object.entries(axes ?? {}).flatMap(([name, axis]) => {
    if (!('api' in axis)) return [];
    const { api, from = 0, to = Number.POSITIVE_INFINITY } = axis;
    const ofCase = commonRange(specifiedRange(api, release), { min: from, max: to });
    const [was, is] = [before, now].map((versions) => commonRange(ofCase, rangeOf(versions?.[api])));
    if (!was || !is) return [];
    const own = result.axes[name];
    return Array.from({ length: was.max - was.min + 1 }, (_, at) => was.min + at)
      .filter((version) => (own === is.min && version < is.min) || (own === is.max && version > is.max))
      .map((version) =>
        skipped(result, { [name]: version }, `the broker no longer offers ${api} v${version}`),
      );
  });
}

/** Makes an `inapplicable` result of the same case as `nearest`, with other parameter values. */
function skipped(nearest: CaseResult, axes: CaseResult['axes'], reason: string): CaseResult {
  const { caseId, caseDigest, reqs, level, surface, startedAt, repro } = nearest;
  return {
    ...{ caseId, caseDigest, reqs, level, surface, startedAt, repro, reason },
    axes: { ...nearest.axes, ...axes },
    verdict: 'inapplicable',
    expectation: 'expected',
    attribution: 'environment',
    attempt: 1,
    durationMs: 0,
    checks: [],
    vacuity: { need: {}, got: {} },
    evidence: [],
  };
}
