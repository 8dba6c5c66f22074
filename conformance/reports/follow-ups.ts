/**
 * Failures that follow from the failure of a basic behaviour, and are listed under it.
 *
 * Shape   a rule applies only in a run in which its cause has failed, in the way that `shows` names.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Failure } from './failures.ts';
import { isHarmless } from './symptoms.ts';

interface Rule {
  readonly cause: RequirementId;
  readonly shows?: RegExp;
  /** It explains a failure whose first check is about this, under any requirement: the API, a blank, and the value. */
  readonly checks?: RegExp;
  /** It explains failed checks of these requirements. */
  readonly requirements?: readonly RequirementId[];
}

/** The most basic come first. */
export const followUpRules: readonly Rule[] = [
  { cause: 'META-028', requirements: ['META-034'] },
  {
    cause: 'PRD-007',
    shows: /base offset/,
    checks: /base offset/,
    requirements: ['PRD-008', 'PRD-009', 'PIPE-001', 'FET-029', 'GUA-004', 'GUA-012'],
  },
  {
    cause: 'PRD-001',
    checks: /waited for correlation id|no request was waiting/,
    requirements: ['PIPE-001', 'PIPE-006'],
  },
  { cause: 'VAL-013', requirements: ['BAT-001', 'BAT-008', 'VAL-010', 'VAL-014', 'CMP-002', 'CMP-019'] },
  {
    cause: 'FET-007',
    shows: /less than min_bytes/,
    checks: /^Fetch (batches in the response|partitions with records|reply)/,
  },
  { cause: 'FET-021', shows: /no response/, requirements: ['PURG-004', 'PURG-007', 'PURG-008', 'MARK-023'] },
  { cause: 'PURG-004', requirements: ['PURG-007', 'MARK-023'] },
  { cause: 'FET-004', requirements: ['FET-005', 'FET-006', 'FET-016'] },
  {
    cause: 'MARK-003',
    checks: /last stable offset|latest.* level 1/,
    requirements: ['MARK-006', 'MARK-023'],
  },
  {
    cause: 'LOF-001',
    shows: /^(?!.*level 1)/,
    checks: /^ListOffsets .*\b(end|latest)\b|latest offset at level 0/,
    requirements: ['LOF-019'],
  },
  { cause: 'LOF-002', checks: /^ListOffsets .*\b(start|earliest)\b/ },
  {
    cause: 'LOF-003',
    requirements: ['BAT-003', 'LOF-004', 'LOF-005', 'LOF-008', 'LOF-017', 'MARK-005', 'IDX-008', 'VAL-021'],
  },
  { cause: 'MARK-007', checks: /aborted transactions|committed records|the marker after EndTxn/ },
  { cause: 'TXN-002', shows: /producer ?id/i, requirements: ['TXN-003', 'TXN-004', 'TXN-014'] },
  { cause: 'IDM-001', shows: /log end offset/, requirements: ['IDM-002', 'IDM-003', 'IDM-014'] },
  { cause: 'GOF-005', shows: /stored offset/, requirements: ['GOF-021'] },
  { cause: 'CMP-006', shows: /remaining offsets|read_committed/, requirements: ['CMP-001'] },
  { cause: 'GOF-004', shows: /^OffsetFetch answers/, checks: /^OffsetFetch .*offset/i },
  {
    cause: 'GRP-004',
    checks: /the leader that JoinGroup names|the leader in the JoinGroup response/,
    requirements: ['GRP-015'],
  },
  { cause: 'GRP-007', requirements: ['GRP-010', 'GRP-011', 'GRP-024', 'GRP-037', 'GRP-040'] },
];

/** Returns for each failure the requirement from whose failure it follows, if there is one. */
export function followUpsIn(failures: readonly Failure[]): (failure: Failure) => string | undefined {
  const applying = followUpRules.filter(({ cause, shows }) =>
    failures.some(
      ({ key, trigger, consequence, found }) =>
        key === cause && trigger !== 'invalid' && !isHarmless(consequence) && (shows?.test(found) ?? true),
    ),
  );
  return ({ key, subject, exchange }) => {
    const own = applying.findIndex(({ cause }) => cause === key);
    const explains = ({ requirements, checks }: Rule): boolean | undefined =>
      requirements?.includes(key as RequirementId) || checks?.test(`${exchange?.api} ${subject}`);
    return applying.slice(0, own < 0 ? undefined : own).find(explains)?.cause;
  };
}
