/** The last lines of `ktck soak`: the load, the faults, and the verdict with what it does not cover. */

import { faultsText } from '../conformance/judging/timeline/fault-counts.ts';
import type { SoakResult } from '../conformance/soak/soak-types.ts';

const shownProblems = 20;
/** About as many as the rounds need to use every kind of fault once. */
const fewestFaults = 30;

const withSeparators = (value: number): string => value.toLocaleString('en-US');

const durabilities = {
  kept: 'Durability: no acknowledged record is lost.',
  lost: 'Durability: acknowledged records are LOST.',
  unknown: 'Durability: unknown, because not all records could be read again.',
} as const;

/** Formats the number of problems, and the first of them below it. */
const listed = (what: string, lines: readonly string[]): string[] =>
  lines.length === 0
    ? []
    : [`${lines.length} ${what}:`, ...lines.slice(0, shownProblems).map((line) => `  ${line}`)];

/** Says how many records, commits, transactions and topics the load has had. */
function loadOf(result: SoakResult): string {
  const { acknowledged, read, repeatedBatches, commits, transactions, createdTopics } = result;
  const { beforeLastFault } = result;
  const exposed =
    beforeLastFault === undefined ? '' : ` (${withSeparators(beforeLastFault)} before the last fault)`;
  return [
    `${withSeparators(acknowledged)} records acknowledged${exposed}`,
    `${withSeparators(read)} read`,
    `${withSeparators(repeatedBatches)} batches sent again`,
    `${withSeparators(commits)} offsets committed`,
    `${withSeparators(transactions)} transactions ended`,
    `${withSeparators(createdTopics)} topics created`,
  ].join(', ');
}

/** Formats the summary at the end of a soak. */
export function soakSummary(result: SoakResult): string {
  return [
    '',
    loadOf(result),
    faultsOf(result),
    ...listed('known from the baseline', result.known),
    ...verdictOf(result),
    finalReadOf(result),
    durabilities[result.durability],
  ].join('\n');
}

/**
 * Formats the summary of an interrupted soak. Without a final read nothing is known about the records, unless
 * a loss was seen.
 */
export const interruptedSummary = (result: SoakResult): string =>
  [
    '',
    'Interrupted before the final read. Until now:',
    loadOf(result),
    faultsOf(result),
    ...listed('known from the baseline', result.known),
    ...(result.problems.length > 0 ? verdictOf(result) : ['No problem was seen.']),
    durabilities[result.durability === 'lost' ? 'lost' : 'unknown'],
  ].join('\n');

/** Says how many acknowledged records were read back, and how many were not. */
function finalReadOf({ finalRead: { read, unread }, durability }: SoakResult): string {
  const rest = durability === 'lost' ? 'are lost or could not be read' : 'could not be read';
  return `${withSeparators(read)} acknowledged records of all topics were read back; ${withSeparators(unread)} ${rest}.`;
}

/** Says how many faults of each kind the soak has injected, and whether they are too few. */
function faultsOf({ faults, rounds, counts: { lostBytes } }: SoakResult): string {
  const total = Object.values(faults).reduce((sum, count) => sum + count, 0);
  if (total === 0) return 'ktck caused no fault. The tutorial shows how a subject offers them.';
  return [
    `Faults${rounds > 0 ? `, with ${withSeparators(rounds)} quick ${rounds === 1 ? 'round' : 'rounds'}` : ''}: ${faultsText(faults)}`,
    ...(lostBytes > 0 ? [`${withSeparators(lostBytes)} unflushed bytes were removed.`] : []),
    ...(total < fewestFaults
      ? ['These are too few faults to find most bugs: give the soak a longer --budget.']
      : []),
  ].join('\n');
}

/** Says that the soak is undecided, lists its problems, or lists what has held. */
function verdictOf(result: SoakResult): string[] {
  const { problems, undecided, comparedFiles, commits, transactions, audits, isIdempotent } = result;
  if (undecided !== undefined) return [`Undecided: ${undecided}`];
  if (problems.length > 0 || result.known.length > 0)
    return listed(problems.length === 1 ? 'problem' : 'problems', problems);
  return [
    isIdempotent
      ? `Every acknowledged record is there once and in order${comparedFiles ? ', and all replicas have equal logs' : ''}.`
      : 'Every acknowledged record is there. Not checked: duplicates, because the cluster does not serve InitProducerId.',
    commits > 0
      ? 'Every group has its last committed offset.'
      : 'Not checked: the cluster did not acknowledge any offset commit.',
    transactions > 0
      ? 'Every committed transaction was read completely, and no aborted one.'
      : 'Not checked: the cluster did not acknowledge the end of any transaction.',
    ...(audits > 0 ? [`The responses during and after ${withSeparators(audits)} faults were right.`] : []),
  ];
}
