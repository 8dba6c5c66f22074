/**
 * Keeps the rows of an earlier release valid where a case for libraries now counts the same answer against
 * another requirement.
 */
import { type FailedChecks, harmsRecordsAnew, ofRequirement } from '../../judging/diagnosis/named-checks.ts';
import { type Failure, type FoundFailure, isCause } from './diagnoses.ts';

/**
 * Any difference from the output of Apache Kafka's cleaner counted against the requirement of the example,
 * which was never CMP-002.
 */
const formerComparison = /^CMP-(?!002)\d+ the (records|header of batch N) (after the example ".*")$/;

/**
 * Whether a check that fails now is about the same cleaning as the former check `name`. A wrong header does
 * not excuse wrong records.
 */
function isOfSameCleaning(name: string, now: FailedChecks): boolean {
  const [, part, example] = formerComparison.exec(name) ?? [];
  if (example === undefined || (part !== 'records' && harmsRecordsAnew([], now))) return false;
  return Object.keys(now).some((each) => each.endsWith(example));
}

/**
 * Whether a row that an earlier release wrote for a library covers this failure. `recorded` are the failed
 * checks of the case in the baseline.
 */
export function coversAsFormerCheck(row: Failure, recorded: FailedChecks, failure: FoundFailure): boolean {
  const names = Object.keys(ofRequirement(recorded, row.requirement));
  // An error ended the whole case, and counted against any of its requirements.
  if (isCause(row)) return names.includes(row.requirement) && row.diagnosis === failure.diagnosis;
  return names.some((name) => isOfSameCleaning(name, failure.checks));
}
