/**
 * Describes an entry of a report, which is one cause of failures, in labelled lines such as `Found`, `Sent`
 * and `Rule`. All formats show these. Its *timeline* has the few events that led to the failure, and its
 * *facts* are sentences about them, such as that the leader came from outside the ISR.
 */

import { featureNamed } from '../../spec/features/index.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { asTyped } from '../driver/as-typed.ts';
import { topicPrefix } from '../judging/diagnosis/check-names.ts';
import type { ClientCell } from '../judging/report.ts';
import { caseName, type Exchange } from '../judging/result.ts';
import type { Account } from '../judging/timeline/account.ts';
import { type FactName, factNames } from '../judging/timeline/facts.ts';
import type { Entry } from './entry.ts';
import { counted, listed, someOf } from './phrases.ts';

export interface EntryLine {
  readonly label: string;
  readonly text: string;
}

/** The timeline stands after `observed`, and the tests before `commands`. */
type EntryLines = Readonly<Record<'observed' | 'explanation' | 'commands', EntryLine[]>>;

const shownRequirements = 8;

/** Converts each text that is present into a line with its key as the label. */
const labelled = (texts: Readonly<Record<string, string | false | undefined>>): EntryLine[] =>
  Object.entries(texts).flatMap(([label, text]) => (text ? [{ label, text }] : []));

/**
 * Builds the labelled lines of an entry for all formats: what was observed, its explanation, and commands.
 */
export function linesOf(entry: Entry): EntryLines {
  const { requirement, title, found, frequency, exchange, call, timeline, cells, followers } = entry;
  const { suggestion, comesAfter } = entry;
  const writers = entry.sample?.result.writers;
  const lackingApi = cells.find(({ lacks }) => lacks)?.lacks?.[0]?.split(' ')[0];
  const observed = [
    ...labelled({ Found: found !== title && found, Seen: frequency && `in ${frequency}` }),
    ...(exchange && (!timeline || addsTo(timeline, exchange)) ? exchangeLines(exchange) : []),
    ...(call?.lines ??
      labelled({ Before: call?.before, Sent: call?.request, Received: call?.response, After: call?.after })),
  ];
  return {
    observed: observed.map(({ label, text }) => ({ label, text: text.replace(topicPrefix, '…') })),
    explanation: labelled({
      Facts: factSentences(entry).join(' '),
      Suggested: suggestion && `${featureNamed(suggestion.mechanism)!.title}: check ${suggestion.check}.`,
      Read: suggestion && `${suggestion.chapter}, ${suggestion.file}`,
      Rule: entry.rule,
      Why: entry.rule && requirements[requirement as RequirementId]?.why.replace(/\s+/g, ' '),
      Hint:
        entry.hint ??
        (comesAfter && `Fix ${comesAfter} first. It has failed earlier in this test, and may be the cause.`),
      Known: entry.knownBugs.join(' '),
      Written: writers && `by ${someOf(writers)}`,
      Breaks: cellsText(cells),
      Also: followers.length > 0 && `${someOf(followers, shownRequirements)} failed with it`,
    }),
    commands: labelled({
      Explain: lackingApi && asTyped(`ktck explain ${lackingApi}`),
      Rerun: entry.command,
    }),
  };
}

/**
 * Whether the exchange says more than the timeline. A timeline has the wrong response only if that
 * contradicts an earlier one, and never has the request that has got an error.
 */
const addsTo = ({ lines }: Account, { field, error }: Exchange): boolean =>
  (field ?? error) !== undefined && lines.every(({ mark }) => mark !== 'contradiction');

/** A timeline shows these facts itself. */
const shownByTimeline: readonly FactName[] = ['restarted', 'controller', 'lastFault'];

/** These facts are not printed, because only the rules for suggestions need them. */
const unprinted: readonly FactName[] = ['onlyReplicaRestarted'];

/**
 * The fact `endBelowStart` replaces these: it says more, and the node was right to lack the deleted record.
 */
const ofDeletedRecord: readonly FactName[] = ['lostInRestart', 'recordsDeleted'];

/** Returns the facts of an entry, the most telling first. One that a single exchange explains needs none. */
export function factSentences({ facts = {}, timeline, suggestion }: Entry): string[] {
  if (!timeline && !suggestion && !facts.exited) return [];
  return factNames
    .filter((name) => !unprinted.includes(name) && !(timeline && shownByTimeline.includes(name)))
    .filter((name) => !(facts.endBelowStart && ofDeletedRecord.includes(name)))
    .flatMap((name) => facts[name] ?? []);
}

/** Describes a request and its response in the lines `Sent`, `Received` and `Message`. */
export const exchangeLines = ({
  api,
  version,
  request = '',
  response,
  field,
  errorMessage,
}: Exchange): EntryLine[] =>
  labelled({
    Sent: `${api} v${version} ${request}`.trim(),
    Received: field ? `${field} in ${response}` : response,
    Message: errorMessage,
  });

/** Names the failed tests of an entry, such as `log/killed and 2 more tests`. */
export const testsText = ({ failures, cases: [first] }: Entry): string =>
  first
    ? `${caseName(first.id, first.axes)}${failures > 1 ? ` and ${counted(failures - 1, 'more test')}` : ''}`
    : '';

/** Says what breaks for which clients, such as `produce and groups for kcat 1.7.1; groups for Java 4.3.1`. */
function cellsText(cells: readonly ClientCell[]): string {
  const clients = new Map<string, string[]>();
  for (const name of new Set(cells.map(({ client }) => client))) {
    const broken = cells.filter(({ client }) => client === name).map(({ feature }) => feature);
    const features = broken.includes('connect') ? 'everything' : listed(broken);
    clients.getOrInsert(features, []).push(name);
  }
  return [...clients].map(([features, names]) => `${features} for ${listed(names)}`).join('; ');
}
