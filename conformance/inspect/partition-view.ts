/**
 * Decides the severity of findings about a partition, by what the next start repairs (`ordinary-states.ts`).
 *
 * Units   offsets are bigint, ends exclusive.
 */

import type { RequirementId } from '../../spec/requirements/index.ts';
import type { Compared, Severity, Span } from './finding.ts';
import { isMended } from './ordinary-states.ts';
import type { Partition } from './partition.ts';

export type { Partition, Stop } from './partition.ts';

/** The place of a finding: the file and its segment. */
export interface Place {
  readonly file: string;
  /** The end offset of the segment; recovery reads the segment if this is above the recovery point. */
  readonly segmentEnd?: bigint;
}

/**
 * The severity of an error in a derived file or at the end of the log: a note if the next start repairs it.
 */
function weigh(partition: Partition, segmentEnd: bigint | undefined): Severity {
  return isMended(partition, segmentEnd) ? 'note' : 'error';
}

/**
 * Adds a finding that recovery may repair. If the log is damaged, the finding is marked as caused by that.
 */
export function addWeighed(
  partition: Partition,
  requirement: RequirementId,
  place: Place,
  message: string,
  span?: Span,
  compared?: Compared,
): void {
  const severity = weigh(partition, place.segmentEnd);
  const text = severity === 'note' ? `${message}; the next start rebuilds it` : message;
  const follows = severity === 'error' ? partition.findings.causeIn(partition.path) : undefined;
  partition.findings.add(requirement, severity, place.file, text, span, {
    ...compared,
    ...(follows !== undefined && { follows }),
  });
}
