/** The last lines of `ktck soak`: the load, the faults, and the verdict with what it does not cover. */
import type { FaultCounts } from '../conformance/campaigns/soak/fault-plan.ts';
import type { SoakResult } from '../conformance/campaigns/soak/soak-types.ts';

const shownProblems = 20;

const number = (value: number): string => value.toLocaleString('en-US');

const durabilities = {
  kept: 'Durability: no acknowledged record is lost.',
  lost: 'Durability: acknowledged records are LOST.',
  unknown: 'Durability: unknown, because not all records could be read again.',
} as const;

const listed = (what: string, lines: readonly string[]): string[] =>
  lines.length === 0
    ? []
    : [`${lines.length} ${what}:`, ...lines.slice(0, shownProblems).map((line) => `  ${line}`)];

function loadOf(result: SoakResult): string {
  const { acknowledged, read, repeatedBatches, commits, transactions, createdTopics } = result;
  const { beforeLastFault } = result;
  const exposed = beforeLastFault === undefined ? '' : ` (${number(beforeLastFault)} before the last fault)`;
  return [
    `${number(acknowledged)} records acknowledged${exposed}`,
    `${number(read)} read`,
    `${number(repeatedBatches)} batches sent again`,
    `${number(commits)} offsets committed`,
    `${number(transactions)} transactions ended`,
    `${number(createdTopics)} topics created`,
  ].join(', ');
}

export function soakSummary(result: SoakResult): string {
  return [
    '',
    loadOf(result),
    faultsOf(result.counts),
    ...listed('known from the baseline', result.known),
    ...verdictOf(result),
    finalReadOf(result),
    durabilities[result.durability],
  ].join('\n');
}

/** Without a final read nothing is known about the records, unless a loss was seen. */
export const interruptedSummary = (result: SoakResult): string =>
  [
    '',
    'Interrupted before the final read. Until now:',
    loadOf(result),
    faultsOf(result.counts),
    ...listed('known from the baseline', result.known),
    ...(result.problems.length > 0 ? verdictOf(result) : ['No problem was seen.']),
    durabilities[result.durability === 'lost' ? 'lost' : 'unknown'],
  ].join('\n');

function finalReadOf({ finalRead: { read, unread }, counts, durability }: SoakResult): string {
  const { kills, wipedDisks, restarts, pauses, isolations, cuts, slowLinks } = counts;
  const byName = {
    kill: kills,
    wipe: wipedDisks,
    'clean restart': restarts,
    pause: pauses,
    'network fault': isolations + cuts + slowLinks,
  };
  const faults = Object.entries(byName)
    .filter(([, count]) => count > 0)
    .map(([name, count]) => `${count} ${name}${count === 1 ? '' : 's'}`);
  const after = faults.length > 0 ? ` after ${faults.join(', ')}` : '';
  const rest = durability === 'lost' ? 'are lost or could not be read' : 'could not be read';
  return `${number(read)} acknowledged records of all topics were read back${after}; ${number(unread)} ${rest}.`;
}

function faultsOf(counts: FaultCounts): string {
  const { kills, killedLeaders, killedControllers, lostBytes, wipedDisks } = counts;
  const { restarts, pauses, isolations, cuts, slowLinks } = counts;
  if (kills + restarts + pauses + isolations + cuts + slowLinks === 0)
    return 'ktck caused no fault. The guide "Test your cluster" shows how a subject offers them.';
  const lost = `${number(lostBytes)} unflushed bytes and ${wipedDisks} disks lost`;
  return [
    `${kills} kills (${killedLeaders} of leaders, ${killedControllers} of active controllers, ${lost})`,
    `${restarts} clean restarts`,
    `${pauses} pauses`,
    `${isolations} nodes cut off`,
    `${cuts} cut links`,
    `${slowLinks} slow links`,
  ].join(', ');
}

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
    ...(audits > 0 ? [`The responses during and after ${number(audits)} situations were right.`] : []),
  ];
}
