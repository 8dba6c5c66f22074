/**
 * Renders what happened in a failed test: its timeline, its steps with their frames, the records, and the
 * nodes' output. An *account* is the few events that explain a failure, and its *picture* draws them in a
 * lane for each node.
 */
import type { VNode } from 'preact';
import type { Evidence } from '../../judging/result.ts';
import { type Account, accountText, markTexts, secondsText } from '../../judging/timeline/account.ts';
import type { Cell, Picture, Step } from '../../judging/timeline/picture.ts';
import { labelOf } from '../../runner/execution/evidence.ts';
import { h } from './element.ts';
import { frameView } from './evidence-view.ts';
import { lanesView, overviewView } from './lanes-view.ts';
import { row, table } from './parts.ts';

type Files = ReadonlyMap<string, Uint8Array>;

/** Reads a piece of evidence as text. */
const textOf = ({ path }: Evidence, files: Files): string => new TextDecoder().decode(files.get(path));

/**
 * Renders one section for each account. Without `isDrawn`, or without the file of the picture, it is only
 * text.
 */
export function accountViews(evidence: readonly Evidence[], files: Files, isDrawn = true): VNode[] {
  const printing = evidence.flatMap(({ of }) => of ?? []);
  return evidence
    .filter(({ account }) => account)
    .map((each, at) => {
      const account = each.account!;
      if (!isDrawn || each.kind !== 'plot' || !files.has(each.path)) return accountTextView(account);
      return accountView(account, JSON.parse(textOf(each, files)), printing, at === 0);
    });
}

/**
 * Renders the events before a failure as text. Each line is an element, so that it wraps with an indentation
 * on a narrow screen.
 */
export const accountTextView = (account: Account): VNode =>
  h(
    'pre',
    { class: 'events' },
    accountText(account).map((line) => h('span', {}, `${line}\n`)),
  );

/** Renders the events before a failure with their picture, legend and steps. */
function accountView(
  { about, reqs, note }: Account,
  picture: Picture,
  printing: readonly string[],
  open: boolean,
): VNode {
  return h('details', { class: 'timeline', open }, [
    h('summary', {}, [h('b', {}, `What happened to ${about}`), reqs.length > 0 && ` (${reqs.join(', ')})`]),
    lanesView(picture),
    legendView(picture),
    h(
      'ol',
      { class: 'account' },
      picture.steps.map((step, at) => stepView(step, at, printing)),
    ),
    note && h('p', { class: 'muted' }, note),
    ...overviewView(picture),
    ...comparisonView(picture),
  ]);
}

const legend = {
  role: 'leader or coordinator, as last reported',
  down: 'not running',
  disturbed: 'paused, cut off or disturbed',
  contradiction: 'contradicting responses',
};

/** Renders the legend for the kinds of bars and marks that the picture has. */
function legendView({ bands, steps }: Picture): VNode {
  const used: unknown[] = [...bands.map(({ kind }) => kind), ...steps.map(({ mark }) => mark)];
  const keys = Object.entries(legend).filter(([kind]) => used.includes(kind));
  return h('p', { class: 'legend' }, [
    ...keys.map(([kind, text]) => h('span', {}, [h('i', { class: kind }), text])),
    h('span', {}, 'Time is not to scale.'),
  ]);
}

/** Renders one step as a list item, with its frames and links to the output of the nodes. */
function stepView(
  { lane, atMs, kind, text, mark, frames }: Step,
  at: number,
  printing: readonly string[],
): VNode {
  const views = frames.map((frame) => {
    // `Uint8Array.fromBase64` would throw for one damaged frame of a stored report.
    const bytes = new Uint8Array(Buffer.from(frame.bytes, 'base64'));
    const evidence = {
      ...frame,
      kind: 'frame',
      path: '',
      sha256: '',
      bytes: bytes.length,
      label: labelOf(frame),
    } as const;
    return frameView(evidence, [], new Map([['', bytes]]));
  });
  const buttons = printing.map((name) =>
    h('button', { type: 'button', 'data-lane': name, 'data-ms': Math.round(atMs) }, name),
  );
  const isExchange = !['fault', 'repair', 'exit'].includes(kind);
  return h(
    'li',
    { class: `${kind} ${mark ?? ''}` },
    h('details', {}, [
      h('summary', {}, [
        h('i', {}, `${at + 1}`),
        h('span', { class: 'times' }, secondsText(atMs)),
        h('span', {}, [
          h('b', {}, lane),
          ` ${text} `,
          mark && h('span', { class: `badge ${mark === 'noticed' ? 'calm' : 'bad'}` }, markTexts[mark]),
        ]),
      ]),
      ...views,
      isExchange && frames.length < 2 && h('p', { class: 'muted' }, 'Old and large frames are not kept.'),
      h(
        'p',
        { class: 'choices muted' },
        buttons.length > 0
          ? ['Output at this time:', ...buttons]
          : 'The runner has received no output of the nodes.',
      ),
    ]),
  );
}

/** Renders a table of what was acknowledged, beside what each node has served. */
function comparisonView({ heading, rows, lanes }: Picture): VNode[] {
  if (rows.length === 0) return [];
  const servedBy = (cells: readonly Cell[], lane: string): Cell[] =>
    cells.filter((cell) => !cell.isAcknowledged && cell.lane === lane);
  const asked = lanes.filter((lane) => rows.some(({ cells }) => servedBy(cells, lane).length > 0));
  const body = rows.map(({ key, cells }) =>
    row([
      key,
      cells.filter(({ isAcknowledged }) => isAcknowledged).map(cellView),
      ...asked.map((lane) => servedBy(cells, lane).map(cellView)),
    ]),
  );
  return [
    table(
      'Acknowledged and served',
      [heading, 'acknowledged', ...asked.map((lane) => `served by ${lane}`)],
      body,
      'records',
    ),
  ];
}

/** Renders an acknowledged or served value with its time. */
const cellView = ({ lane, atMs, value = 'missing', isAcknowledged, isWrong }: Cell): VNode =>
  h('div', { class: isWrong ? 'wrong' : undefined }, [
    h('code', {}, value),
    h('span', { class: 'times' }, ` ${isAcknowledged ? `by ${lane} ` : ''}at ${secondsText(atMs)}`),
  ]);

/** Renders the output of each node as a folded section. */
export const outputViews = (evidence: readonly Evidence[], files: Files): VNode[] =>
  evidence
    .filter(({ of, path }) => of !== undefined && files.has(path))
    .map((each) =>
      h('details', { class: 'frame', 'data-output': each.of }, [
        h('summary', { class: 'frame-title' }, `Output of ${each.of}`),
        h('pre', { class: 'output', tabIndex: 0, 'aria-label': `Output of ${each.of}` }, textOf(each, files)),
      ]),
    );

/** Names the files with the output, which keeps the page small where a case has failed many times. */
export function outputLinks(evidence: readonly Evidence[]): VNode[] {
  const files = evidence.flatMap(({ of, path }) => (of === undefined ? [] : [`${of} in ${path}`]));
  return files.length === 0 ? [] : [h('p', { class: 'muted' }, `Output: ${files.join(', ')}`)];
}
