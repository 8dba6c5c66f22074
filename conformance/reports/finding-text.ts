/** A finding in words, the same in every format: what differs, what was sent and came back, what an application would see, and what to change. */

import type { Trigger } from '../../spec/requirements/define.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { topicPrefix } from '../checks/check-names.ts';
import type { Consequence } from '../driver/checks/meaning.ts';
import type { ClientCell } from '../result.ts';
import { asTyped } from '../runner/command-line.ts';
import type { Finding } from './findings.ts';

export interface FindingLine {
  readonly label:
    | 'Before'
    | 'Sent'
    | 'Received'
    | 'After'
    | 'Message'
    | 'Found'
    | 'Seen'
    | 'Effect'
    | 'Worst'
    | 'Blocks'
    | 'Change'
    | 'Why'
    | 'Also'
    | 'Explain'
    | 'Verify';
  readonly text: string;
}

const triggerTexts: Readonly<Record<Trigger, string>> = {
  ordinary: 'In ordinary traffic',
  'node-loss': 'When a broker is lost or restarts',
  fault: 'After a fault, in a race or with a rare request',
  invalid: 'After an invalid request',
};

const consequenceTexts: Readonly<Record<Consequence, string>> = {
  lost: 'acknowledged records are lost',
  records: 'an application can miss records or get wrong ones',
  crash: 'the broker exits or stops responding',
  stall: 'an application stalls or fails',
  error: 'an application gets an error for a valid request',
  offset: 'an application gets a wrong offset',
  kept: 'records stay that should be removed',
  accepted: 'the client sees success where it should be refused',
  state: 'the client gets a wrong response',
  timing: 'A response comes earlier or later than it should; nothing is lost.',
  detail: 'Applications rarely depend on this value.',
  code: 'Only the error code differs; nothing is lost.',
};

const shownFollowers = 12;

export function linesOf(finding: Finding): FindingLine[] {
  const { exchange, title, found, frequency, action, followers } = finding;
  const lackingApi = finding.cells.find(({ lacks }) => lacks)?.lacks?.[0]?.split(' ')[0];
  const rest = followers.length - shownFollowers;
  const others = `${followers.slice(0, shownFollowers).join(', ')}${rest > 0 ? ` and ${rest} more` : ''}`;
  const lines: (readonly [FindingLine['label'], string | false | undefined])[] = [
    ['Found', !action.includes(found) && found !== title && found.replace(topicPrefix, '…')],
    ['Seen', frequency && `In ${frequency}.`],
    ['Sent', exchange && `${exchange.api} v${exchange.version} ${exchange.request ?? ''}`.trim()],
    ['Received', exchange?.field ? `${exchange.field} in ${exchange.response}` : exchange?.response],
    ...callLines(finding),
    ['Message', exchange?.errorMessage],
    ['Effect', effectOfDecision(finding) ?? effectText(finding)],
    ['Worst', worstText(finding)],
    [
      'Blocks',
      finding.unchecked.length > 0 && `No case has checked ${someOf(finding.unchecked, shownFollowers)}.`,
    ],
    ['Change', `${action}.`],
    ['Why', finding.consequence === 'lost' && requirements[finding.requirement as RequirementId]?.why],
    ['Also', followers.length > 0 && `Check ${others} again after this change.`],
    ['Explain', lackingApi && asTyped(`ktck explain ${lackingApi}`)],
    ['Verify', finding.command],
  ];
  return lines.flatMap(([label, text]) => (text ? [{ label, text }] : []));
}

const callLines = ({ call }: Finding): [FindingLine['label'], string | undefined][] => [
  ['Before', call?.before],
  ['Sent', call?.request],
  ['Received', call?.response],
  ['After', call?.after],
];

/** No client sees a decision of a library, so the reason for the requirement says what follows from it. */
const effectOfDecision = ({ call, consequence, requirement }: Finding): string | undefined =>
  call?.after !== undefined && consequence === 'state'
    ? requirements[requirement as RequirementId]?.why
    : undefined;

/** What was observed says more than the trigger of the requirement. It does not show that the fault was needed. */
function conditionText(trigger: Trigger, isAfterFault: boolean | undefined): string {
  if (isAfterFault === false && trigger === 'fault') return 'In a race or with a rare request';
  if (isAfterFault === false && trigger === 'node-loss') return 'Before any broker was lost';
  return isAfterFault && trigger === 'fault'
    ? 'In a case that had also stopped, paused or cut off a broker'
    : triggerTexts[trigger];
}

export const harmText = (trigger: Trigger, consequence: Consequence, isAfterFault?: boolean): string =>
  `${conditionText(trigger, isAfterFault)}, ${consequenceTexts[consequence]}`;

function worstText({ worst }: Finding): string | undefined {
  if (worst?.consequence === undefined) return undefined;
  return `${harmText(worst.trigger, worst.consequence, worst.isAfterFault)}: see ${worst.caseId}.`;
}

/** For example `3 failures in 2 cases`; empty where only emulated clients have failed. */
export function timesText({ failures, cases }: Finding): string {
  if (failures === 0) return '';
  return `${failures} ${failures === 1 ? 'failure' : 'failures'}${cases.length > 1 ? ` in ${cases.length} cases` : ''}`;
}

export function effectText({
  blocked: count,
  cells,
  trigger,
  consequence,
  affects,
  clients,
  isAfterFault,
}: Finding): string {
  const blocked = count > 0 ? ` It leaves ${count} ${count === 1 ? 'case' : 'cases'} unfinished.` : '';
  if (consequence === undefined) return `Nothing was decided.${blocked}`;
  const what = consequenceTexts[consequence];
  if (what.endsWith('.')) return `${what}${blocked}`;
  const isTold = trigger === 'invalid' || (clients === 0 && cells.length === 0 && trigger !== 'ordinary');
  // It is unknown which clients send a rare request, or meet a race.
  const users = trigger === 'fault' ? ` The API is used by ${affects}.` : ` Affects ${affects}.`;
  const who = cells.length > 0 ? ` It breaks ${cellsText(cells)}.` : isTold ? '' : users;
  return `${harmText(trigger, consequence, isAfterFault)}.${who}${blocked}`;
}

/** For example `produce and groups for kcat 1.7.1; groups for Java 4.3.1`. */
function cellsText(cells: readonly ClientCell[]): string {
  const clients = new Map<string, string[]>();
  for (const name of new Set(cells.map(({ client }) => client))) {
    const broken = cells.filter(({ client }) => client === name).map(({ feature }) => feature);
    const features = broken.includes('connect') ? 'everything' : listed(broken);
    clients.set(features, [...(clients.get(features) ?? []), name]);
  }
  return [...clients].map(([features, names]) => `${features} for ${listed(names)}`).join('; ');
}

export const listed = (words: readonly string[]): string =>
  words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;

/** For example `a, b, c and 4 more`. */
export const someOf = (names: readonly string[], shown = 3): string =>
  names.length > shown + 1
    ? `${names.slice(0, shown).join(', ')} and ${names.length - shown} more`
    : names.join(', ');
