/**
 * Tells a user before the first run which requirements of the profile `isr` (Kafka's replication with in-sync
 * replicas) the broker cannot be shown to meet, grouped by what it lacks for their cases.
 *
 * Only a case that is known to fail on a broker with that bug can meet a requirement. `decidingCases` has a
 * list of them for each such bug, and at least one case of any list must run. A case may still find at run
 * time that the broker lacks something, so a run can leave more requirements untested.
 */
import { type RequirementId, requirementIds, requirements } from '../../spec/requirements/index.ts';
import { type CaseOutline, zooKeeperFormOf } from '../case.ts';
import type { Subject } from '../driver/subject/subject.ts';
import { type Claims, isEnforced } from '../judging/claims.ts';
import { decidingCases } from '../judging/verdict/deciding-cases.ts';
import { lackOf, outlineFor } from './case-needs.ts';

/** Names the first API of the case that the broker does not serve in the needed version. */
export type MissingApi = (outline: CaseOutline) => string | undefined;

/** Returns why the case cannot meet the requirement on this subject, or `undefined` if it can. */
function lackFor(
  id: RequirementId,
  definition: CaseOutline,
  subject: Subject,
  missingApi: MissingApi,
): string | undefined {
  const chosen = outlineFor(definition, subject);
  // A case may have a fallback, a less demanding `run` for subjects that lack something. If that cannot meet
  // the requirement, the needs of the full case count.
  const isWeaker =
    chosen !== definition && (!chosen.checks.includes(id) || definition.fallback?.cannotMeet?.includes(id));
  const needed = isWeaker ? definition : chosen;
  const api = missingApi(needed);
  return api === undefined ? lackOf(needed, subject) : `the broker does not serve ${api}`;
}

/** Returns a line for each lack with its requirements, or none if the subject does not claim `isr`. */
export function untestableLines(
  suite: readonly CaseOutline[],
  subject: Subject,
  claims: Claims,
  missingApi: MissingApi,
): string[] {
  const byId = new Map(suite.map((definition) => [definition.id, definition]));
  const ids = requirementIds.filter(
    (id) => requirements[id].profile === 'isr' && isEnforced(requirements[id], claims),
  );
  const untestable = ids.flatMap((id) => {
    const caseIds = (decidingCases[id] ?? []).flat();
    const cases = [...caseIds.map(zooKeeperFormOf), ...caseIds].flatMap((caseId) => byId.get(caseId) ?? []);
    const lacks = cases.map((definition) => lackFor(id, definition, subject, missingApi));
    // If no case can run, the lack of the last one is shown. That is no variant for ZooKeeper mode, and the
    // least demanding case of its list.
    return lacks.length === 0 || lacks.includes(undefined) ? [] : [{ id, lack: lacks.at(-1)! }];
  });
  if (untestable.length === 0) return [];

  const groups = [...Map.groupBy(untestable, ({ lack }) => lack)].sort(([, a], [, b]) => b.length - a.length);
  return [
    '',
    `At least ${untestable.length} of the ${ids.length} requirements of the profile isr cannot be tested:`,
    ...groups.map(([lack, rows]) => `  ${rows.map(({ id }) => id).join(', ')}: ${lack}`),
  ];
}
