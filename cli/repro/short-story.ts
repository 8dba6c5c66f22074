/**
 * Formats one test for `ktck repro` on about one screen: its timeline, the requests and responses that decide
 * its checks, and its requirements.
 */

import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { secondsText } from '../../conformance/judging/timeline/account.ts';
import { accountLines } from '../../conformance/reports/account-text.ts';
import { paint, type Screen } from '../../conformance/reports/terminal.ts';
import { verdictWords } from '../../conformance/reports/verdict-words.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { marksOfRequirement, placeOf } from '../explain/code-lines.ts';
import type { CheckedAttempt, ShownCheck, ShownExchange } from './checked-exchanges.ts';

/**
 * The number of screen lines for all shown requests together. The responses get as many. Each request gets at
 * least one line.
 */
const requestLines = 9;
const shownRequirements = 5;
const shownLogLines = 10;

export interface Story {
  readonly result: CaseResult;
  /** The chosen checks of a test on a broker. Libraries and clients have none. */
  readonly attempt: CheckedAttempt | undefined;
  readonly frames: ReadonlyMap<string, Uint8Array>;
}

/** Formats one run of a case briefly: its verdict, the deciding requests and checks, and its requirements. */
export function shortStory({ result, attempt, frames }: Story, screen: Screen): string {
  const purpose = result.reqs[0] as RequirementId;
  const blocks = [
    [
      paint(screen, 'bold', `${caseName(result.caseId, result.axes)}: ${verdictWords[result.verdict]}`),
      harmless(`It tests ${purpose}: ${requirements[purpose].title}.`),
    ],
    result.verdict !== 'pass' || attempt?.needsTimeline ? accountLines(result) : [],
    attempt ? checkLines(attempt, screen) : logLines(result, frames, screen),
    requirementLines(result, attempt?.checks ?? [], screen),
    result.reason ? [harmless(result.reason)] : [],
  ];
  return blocks.flatMap((lines) => (lines.length > 0 ? [`${lines.join('\n')}\n\n`] : [])).join('');
}

/** Wraps a text into at most `count` lines as wide as the screen. Those after the first are indented. */
function fitted(text: string, { columns }: Pick<Screen, 'columns'>, count = 1, indent = 0): string[] {
  const characters = [...harmless(text)];
  if (characters.length <= columns) return [characters.join('')];
  if (count <= 1) return [`${characters.slice(0, columns - 1).join('')}…`];
  const end = Math.max(characters.lastIndexOf(' ', columns), Math.floor(columns / 2));
  const rest = `${' '.repeat(indent)}${characters.slice(end).join('').trimStart()}`;
  return [characters.slice(0, end).join(''), ...fitted(rest, { columns }, count - 1, indent)];
}

/** Formats the shown checks, each below the request and response that it is about. */
function checkLines({ checks, count }: CheckedAttempt, screen: Screen): string[] {
  const byExchange = [...Map.groupBy(checks, ({ exchange }) => String(exchange?.ordinal)).values()];
  const linesOfEach = Math.min(3, Math.floor(requestLines / byExchange.length));
  const lines = byExchange.flatMap((own) => [
    ...exchangeLines(own[0]!.exchange).flatMap((line) => fitted(line, screen, linesOfEach, 10)),
    ...own.flatMap((check) => checkLine(check, screen)),
  ]);
  return count > checks.length ? [...lines, `These are ${checks.length} of its ${count} checks.`] : lines;
}

const withoutResponse = { closed: 'the connection was closed', timeout: 'no response in time' };

/** Formats a request and its response as two lines. */
function exchangeLines(exchange: ShownExchange | undefined): string[] {
  if (exchange === undefined) return [];
  const { api, version, request = '', response = '', error, node, atMs, what } = exchange;
  const time = atMs === undefined ? '' : `${secondsText(atMs, 3)} `;
  const answer = what === 'closed' || what === 'timeout' ? withoutResponse[what] : response;
  return [
    `${time}→ ${node === undefined ? '' : `node ${node}: `}${api} v${version} ${request}`,
    `${' '.repeat(time.length)}← ${error ? `${error} ` : ''}${answer}`,
  ];
}

/** Formats a check as ✓ or ✗ with its value. */
function checkLine({ requirement, passed, at, actual, expected }: ShownCheck, screen: Screen): string[] {
  const found = `${requirement} ${at ? `${at}: ` : ''}${actual}`;
  const lines = passed ? fitted(`  ✓ ${found}`, screen) : [harmless(`  ✗ ${found}, expected ${expected}`)];
  return lines.map((line) => paint(screen, passed ? 'green' : 'red', line));
}

/** Formats the last requests and events of a client. */
const logLines = ({ evidence }: CaseResult, frames: Story['frames'], screen: Screen): string[] =>
  evidence
    .filter(({ kind }) => kind === 'log')
    .flatMap(({ label = 'log', path }) => {
      const lines = new TextDecoder().decode(frames.get(path)).split('\n');
      const title = lines.length > shownLogLines ? `${label} (the last ${shownLogLines} lines)` : label;
      return [`${title}:`, ...lines.slice(-shownLogLines)].flatMap((line) => fitted(line, screen));
    });

/**
 * Lists each requirement that has not passed, and those of the shown checks, each with its line in the
 * reference.
 */
function requirementLines({ checks }: CaseResult, shown: readonly ShownCheck[], screen: Screen): string[] {
  const byRequirement = [...Map.groupBy(checks, ({ req }) => req)].map(([id, own]) => ({
    id,
    check: own.find(({ verdict }) => verdict !== 'pass') ?? own[0]!,
  }));
  const wrong = byRequirement.filter(({ check }) => check.verdict !== 'pass');
  const isShown = (id: string): boolean =>
    shown.length === 0 || shown.some((each) => each.requirement === id);
  const passed = byRequirement.filter(({ id, check }) => check.verdict === 'pass' && isShown(id));
  const listed = [...wrong, ...passed].slice(0, Math.max(shownRequirements, wrong.length));
  const lines = listed.flatMap(({ id, check: { verdict, message } }) => {
    const isTold = verdict === 'pass' || shown.some((each) => each.requirement === id && !each.passed);
    const marks = marksOfRequirement(id).slice(0, 1);
    return [
      harmless(`${verdictWords[verdict]} ${id} ${requirements[id as RequirementId].title}`),
      ...(isTold ? [] : [`     ${harmless(message)}`]),
      ...marks.map((mark) => paint(screen, 'grey', `     ${placeOf(mark)}`)),
    ];
  });
  const more = byRequirement.length - listed.length;
  return more > 0 ? [...lines, `${more} more passed`] : lines;
}
