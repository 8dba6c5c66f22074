/**
 * Reports damage that a crash can cause, such as a wrong index entry. It is only a note if the next start
 * repairs it (`ordinary-states.ts`), and otherwise an error.
 *
 * Units   offsets are bigint, ends exclusive.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Compared, Span } from './finding.ts';
import { isRecovered } from './ordinary-states.ts';
import type { Partition } from './partition.ts';

/** The place of a finding: the file and its segment. */
export interface Place {
  readonly file: string;
  /** The end offset of the segment; recovery reads the segment if this is above the recovery point. */
  readonly segmentEnd?: bigint;
}

/**
 * Adds a finding that recovery may repair. If the log is damaged, the finding is marked as caused by that.
 */
export function addRepairable(
  partition: Partition,
  requirement: RequirementId,
  place: Place,
  message: string,
  span?: Span,
  compared?: Compared,
): void {
  const severity = isRecovered(partition, place.segmentEnd) ? 'note' : 'error';
  const text = severity === 'note' ? `${message}; the next start rebuilds it` : message;
  const follows = severity === 'error' ? partition.findings.causeIn(partition.path) : undefined;
  partition.findings.add(requirement, severity, place.file, text, span, {
    ...compared,
    ...(follows !== undefined && { follows }),
  });
}
