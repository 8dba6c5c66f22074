/** Defines the parts of a report that its assessment needs, and says what has kept cases out of the run. */
import type { ApiVersions } from '../../baseline.ts';
import type { Claims } from '../../claims.ts';
import type { Footer, Header, Summary } from '../../report.ts';
import type { CaseResult } from '../../result.ts';

interface Described extends Pick<Header['subject'], 'untestableFeatures' | 'derivedFrom'> {
  readonly claims: Claims;
  readonly identity?: { readonly apiVersions: ApiVersions };
}

export interface RunFacts {
  /** Absent if the subject has never answered. */
  readonly header?:
    | ({ readonly subject: Described } & Partial<Pick<Header, 'invocation' | 'baseline'>>)
    | undefined;
  readonly cases: readonly CaseResult[];
  readonly summary?: { readonly [Key in 'notRun' | 'leftOut']?: Summary[Key] | undefined };
  readonly footer?: { readonly stoppedEarly?: Footer['stoppedEarly'] | undefined };
}

/**
 * Whether mutants decide which cases meet a requirement. They do not in runs on libraries and directories.
 */
export const hasMutants = ({ cases }: RunFacts): boolean =>
  !cases.some(({ surface }) => surface === 'library' || surface === 'disk');

/** Why selected cases have not run. */
export const stopOf = ({ summary, footer }: RunFacts): string | undefined =>
  summary?.leftOut?.reason ?? summary?.notRun?.reason ?? footer?.stoppedEarly;

/** The flags and events that have kept cases out of the run. */
export const cutsOf = (run: RunFacts): string[] => [selectingFlags(run), stopOf(run) ?? []].flat();

/** The flags that have selected the cases, without their values. */
export function selectingFlags(run: RunFacts): string[] {
  const { argv = [], select = [], skip = [], shard, quick } = run.header?.invocation ?? {};
  const given = { '--quick': quick, '--select': select[0], '--skip': skip[0], '--shard': shard };
  const typed = argv.flatMap((word) => /^--(?:select|skip|req|level)(?==|$)/.exec(word) ?? []);
  return [...new Set([...Object.entries(given).flatMap(([flag, value]) => (value ? flag : [])), ...typed])];
}
