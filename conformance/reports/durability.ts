/**
 * Answers in one line of the summary whether acknowledged records have survived the run. Only reading them
 * back after a fault shows that. A loss is named even if the baseline or a known bug accepts it.
 */

import { ofAcknowledgedData } from '../../spec/requirements/ack.ts';
import type { RequirementId } from '../../spec/requirements/index.ts';
import { asTyped } from '../driver/as-typed.ts';
import { boundaryFaults } from '../driver/subject/boundary-faults.ts';
import { totalReadBack } from '../judging/attempts.ts';
import type { ReadBack } from '../judging/result.ts';
import { checkedState } from '../judging/verdict/case-outcomes.ts';
import { failsAsExpected } from '../judging/verdict/problems/problems.ts';
import type { EntrySource } from './entries.ts';
import { type Failure, failuresOf, failuresOfCell, harmsAcknowledged } from './failures.ts';
import { awaitsData } from './open-waits.ts';
import { counted, listed, someOf } from './phrases.ts';
import { isLoss } from './severity.ts';

/** The requirements that records survive a restart, or the loss of a node or a disk. */
const durability: readonly string[] = [
  'ACK-002',
  'LOG-012',
  'RCV-001',
  'ELE-001',
  'ELE-002',
  'ELE-033',
  'REP-001',
  'ISR-020',
  'GUA-012',
  'GUA-014',
  'GUA-015',
  'GUA-016',
  'GUA-017',
  'GUA-018',
  'GUA-019',
] satisfies RequirementId[];

export const isAboutDurability = (id: string): boolean => durability.includes(id);

export interface Durability {
  readonly state: 'lost' | 'unclear' | 'survived' | 'not tested';
  readonly text: string;
  /** Its first sentence, if data was lost, wrong or unavailable. The headline has it. */
  readonly alarm?: string;
}

/** The result for a log library whose flushed records have survived the kills of its process. */
const ofKilledLibrary: Durability = {
  state: 'not tested',
  text: 'Flushed records survived kills. Power loss was not tested: a log.flush that does not sync passes too.',
};

/**
 * Says whether acknowledged data has survived the run; `undefined` if nothing was lost and no selected case
 * is about durability.
 */
export function durabilityOf({ cases, summary }: EntrySource): Durability | undefined {
  const failures = [...cases.flatMap(failuresOf), ...(summary?.clients ?? []).flatMap(failuresOfCell)];
  const readBack = totalReadBack(cases);
  const counts = readBack ? ` ${countsText(readBack)}` : '';
  const alarming = (state: Durability['state'], alarm: string): Durability => ({
    state,
    alarm,
    text: `${alarm}${counts}`,
  });

  const losses = failures.filter(isLoss);
  if (losses.length > 0) return alarming('lost', lossText(losses));

  const ofChecker = ofAcknowledgedData.filter((id) => checkedState(id, cases) === 'covered-fail');
  const wrong = ofChecker.join(', ') || namesOf(failures.filter(harmsAcknowledged));
  if (wrong) return alarming('unclear', `Acknowledged data was served incorrectly: ${wrong}.`);

  const { found = 0, lost = 0, unread = 0 } = readBack ?? {};
  const unknown = 'It is unknown whether all acknowledged data was kept: some of it was unavailable.';
  const hasFailedRead = cases.some(({ ending, whyUnread }) => whyUnread || ending?.cause === 'not-read');
  if (hasFailedRead || summary?.leftOut?.openWaits?.some(awaitsData)) return alarming('unclear', unknown);

  const selected = cases.filter(
    ({ reqs, verdict }) => verdict !== 'inapplicable' && reqs.some(isAboutDurability),
  );
  const violated = durability.filter((id) => checkedState(id, selected) === 'covered-fail');
  if (violated.length > 0)
    return {
      state: 'unclear',
      text: `Acknowledged records are at risk: no loss was seen, but see ${someOf(violated)}.${counts}`,
    };
  if (cases.some(({ surface }) => surface === 'library'))
    return checkedState('RCV-001', cases) === 'covered-pass' ? ofKilledLibrary : undefined;
  if (lost + unread > 0) return { state: 'unclear', text: `${unknown}${counts}` };
  // A case that has met a loss waits longest, so it is the likeliest to be unfinished.
  const isUndecided = cases.some(({ verdict }) =>
    ['inconclusive', 'harness-fault', 'kit-fault'].includes(verdict),
  );
  if (found > 0 && (summary?.leftOut || summary?.notRun || isUndecided))
    return {
      state: 'not tested',
      text: `No acknowledged record was found missing, but the run is incomplete.${counts}`,
    };
  if (found > 0 && metFault(readBack!))
    return { state: 'survived', text: `Acknowledged records survived.${counts}` };
  if (selected.length === 0) return undefined;
  const blocking = selected.flatMap(failuresOf);
  if (blocking.length === 0 && readBack?.withoutRisk && !metFault(readBack))
    return {
      state: 'not tested',
      text: `Whether acknowledged records survive a fault was not tested: the ${listed(readBack.withoutRisk)} met no record that the broker had to keep.`,
    };
  const otherwise = summary?.leftOut ? 'the time ended before a final read' : `see ${asTyped('ktck doctor')}`;
  const cause = blocking.length > 0 ? `their cases ended at ${namesOf(blocking)}` : otherwise;
  const hasHeld = durability.some((id) => checkedState(id, selected) === 'covered-pass');
  return {
    state: 'not tested',
    text: hasHeld
      ? 'No loss was seen, but the report has no final read of acknowledged records.'
      : `Whether acknowledged records survive a fault was not tested: ${cause}.`,
  };
}

/** Whether the records were at risk: they were, unless all faults are known to have missed them. */
const metFault = ({ faults, withoutRisk }: ReadBack): boolean =>
  withoutRisk === undefined || withoutRisk.length < faults.length;

/** Lists the first few requirements or titles of the failures. */
const namesOf = (failures: readonly Failure[]): string =>
  someOf([...new Set(failures.map(({ requirement, title, key }) => requirement ?? title ?? key))]);

/** Describes the losses in one sentence. It also says why they do not count, if the exit code is 0. */
function lossText(losses: readonly Failure[]): string {
  const open = losses.filter(({ result }) => !result || !failsAsExpected(result));
  const known = new Set(
    losses.map(({ result }) =>
      result?.knownFault ? `known bug ${result.knownFault.id}` : 'listed in the baseline',
    ),
  );
  const remark = open.length === 0 ? ` (${[...known].join(', ')})` : '';
  // The brokers behind a client have lost nothing.
  const ofClient = new Set(losses.flatMap(({ symptom, heading }) => (symptom && heading) || []));
  if (ofClient.size > 0) return `${[...ofClient].join('. ')}: ${namesOf(losses)}${remark}.`;
  const what = losses.every(({ requirement }) => requirement === 'ACK-004') ? 'commits' : 'records';
  const fate = losses.every(({ isUnreadable }) => isUnreadable) ? 'stayed UNREADABLE' : 'were LOST';
  return `Acknowledged ${what} ${fate}: ${namesOf(losses)}${remark}.`;
}

/** The names of these faults need an explanation, so only `--verbose` and the report have them. */
const ofBoundaries: readonly string[] = Object.values(boundaryFaults).map(({ name }) => name);

/** The faults that remove data from a disk. */
const removing: readonly string[] = ['wipe', 'power loss'];

/** Says how many records were read back, missing and unread after the faults that have put them at risk. */
function countsText(readBack: ReadBack): string {
  const { found, lost, unread, withoutEffect = [], withoutRisk = [] } = readBack;
  const faults = readBack.faults.filter((kind) => !withoutRisk.includes(kind));
  const common = faults.filter((kind) => !ofBoundaries.includes(kind));
  const others = faults.length - common.length;
  const kinds = [
    ...common.map((kind) => (kind === 'partition' ? 'network partition' : kind)),
    ...(others > 0 ? [`${common.length > 0 ? 'other ' : ''}faults of connections, services or disks`] : []),
  ];
  const parts = [
    `${counted(found, 'record')} read back`,
    ...(lost > 0 ? [`${lost.toLocaleString('en')} missing`] : []),
    ...(unread > 0 ? [`${unread.toLocaleString('en')} could not be read`] : []),
  ];
  const outcomeOf = (kind: string): string =>
    removing.includes(kind) ? 'found nothing to remove' : 'had no effect';
  const remark = withoutEffect
    .filter((kind) => !ofBoundaries.includes(kind))
    .map((kind) => ` The ${kind} ${outcomeOf(kind)}.`)
    .join('');
  const untested = withoutRisk.filter((kind) => removing.includes(kind)).map((kind) => `a ${kind}`);
  const limit =
    untested.length > 0 ? ` Whether records survive ${untested.join(' or ')} was not tested.` : '';
  return `After ${listed(kinds) || 'the faults'}: ${parts.join(', ')}.${remark}${limit}`;
}
