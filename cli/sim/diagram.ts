/**
 * Draws a failed simulation as a space-time diagram in SVG. It has a line for each node with time from top to
 * bottom, arrows for messages, and bars where a process was paused or down. Time without events is shortened.
 *
 * Units   virtual milliseconds; pixels.
 */
import { escapeXml } from '../../conformance/reports/formats/xml.ts';
import type { JournalEntry } from '../../reference/simulation/journal.ts';
import { layoutOf, type Size } from '../../reference/simulation/layout.ts';
import type { SentMessage } from '../../reference/simulation/message-log.ts';
import type { PlannedFault } from '../../reference/simulation/planned-fault.ts';

export interface DiagramInput {
  readonly plan: Size;
  readonly title: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly entries: readonly JournalEntry[];
  readonly faults: readonly PlannedFault[];
  readonly messages: readonly SentMessage[];
}

const LANE = 150;
const LEFT = 110;
const TOP = 70;
const NOTES = 620;
const LINE = 14;
/** The vertical distance between two events, in pixels. */
const GAP = { least: 4, most: 24 };
/** The APIs that are not drawn, because their requests come all the time and say little. */
const QUIET = new Set([
  'BrokerHeartbeat',
  'Metadata',
  'ApiVersions',
  'FindCoordinator',
  'OffsetFetch',
  'ping',
]);
/** A Fetch response below this size is taken to have no records. */
const EMPTY_FETCH_BYTES = 120;

const STYLE = `text{font:11px sans-serif;fill:#444}.title{font-size:14px}.node{font-weight:bold}.lane{stroke:#999}svg{background:#fff}
.pause{fill:#e0a800aa}.crash,.disk,.directory,.files,.start{fill:#c0392baa}.request{stroke:#1f6feb}.response{stroke:#2a8c4a}.quiet{stroke:#9996}
.lost{stroke:#c0392b;stroke-dasharray:4 3}.note{stroke:#8884}`;

/** Returns the text of the SVG file. */
export function spaceTimeDiagram(input: DiagramInput): string {
  return new Drawing(input).svg();
}

class Drawing {
  readonly #input: DiagramInput;
  /** The height in the drawing of each time at which something happens. */
  readonly #heights = new Map<number, number>();

  constructor(input: DiagramInput) {
    const { fromMs, untilMs, entries, faults, messages } = input;
    this.#input = { ...input, entries: entries.filter(({ atMs }) => atMs >= fromMs && atMs <= untilMs) };
    const times = [
      fromMs,
      untilMs,
      ...messages.flatMap(({ sentMs, arrivesMs }) => [sentMs, arrivesMs]),
      ...this.#input.entries.map(({ atMs }) => atMs),
      ...faults.flatMap((fault) => [fault.fromMs, fault.untilMs]),
    ];
    const sorted = [...new Set(times)].filter((at) => at >= fromMs && at <= untilMs).sort((a, b) => a - b);
    let height = TOP;
    for (const [at, ms] of sorted.entries()) {
      if (at > 0) height += Math.min(GAP.most, Math.max(GAP.least, ms - sorted[at - 1]!));
      this.#heights.set(ms, height);
    }
  }

  svg(): string {
    const { plan, title, untilMs } = this.#input;
    const nodes = layoutOf(plan).nodes.length;
    const notes = this.#notes();
    const height = Math.max(this.#y(untilMs), notes.endY) + 20;
    const width = xOf(nodes) + 60 + NOTES;
    const lanes = Array.from({ length: nodes }, (_, at) => {
      const x = xOf(at + 1);
      const name = `<text x="${x}" y="${TOP - 16}" text-anchor="middle" class="node">${nameOf(at + 1, plan)}</text>`;
      return `${name}<line x1="${x}" y1="${TOP}" x2="${x}" y2="${this.#y(untilMs)}" class="lane"/>`;
    });
    return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${escapeXml(title)}">
<defs><marker id="a" markerWidth="7" markerHeight="7" refX="6" refY="3" orient="auto"><path d="M0,0 L6,3 L0,6 z" fill="context-stroke"/></marker></defs>
<style>${STYLE}</style>
<text x="10" y="22" class="title">${escapeXml(title)}</text>
${[...lanes, ...this.#times(), ...this.#bars(), ...this.#arrows(), ...notes.lines].join('\n')}
</svg>
`;
  }

  #y(ms: number): number {
    return this.#heights.get(ms)!;
  }

  /** Draws as many labels of times as fit. */
  #times(): string[] {
    let last = 0;
    return [...this.#heights].flatMap(([ms, y]) => {
      if (y < last + LINE) return [];
      last = y;
      return `<text x="${LEFT - 20}" y="${y + 4}" text-anchor="end">${ms} ms</text>`;
    });
  }

  /** Draws a bar where a process is paused, is down, or has a disk that fails. */
  #bars(): string[] {
    const { fromMs, untilMs, faults } = this.#input;
    return faults.flatMap((fault) => {
      if (!('node' in fault) || fault.untilMs < fromMs || fault.fromMs > untilMs) return [];
      const top = this.#y(Math.max(fromMs, fault.fromMs));
      const end = this.#y(Math.min(untilMs, fault.untilMs));
      const title = `<title>${fault.kind} from ${fault.fromMs} to ${fault.untilMs} ms</title>`;
      return `<rect x="${xOf(fault.node) - 6}" y="${top}" width="12" height="${end - top}" class="${fault.kind}">${title}</rect>`;
    });
  }

  #arrows(): string[] {
    const { untilMs, messages } = this.#input;
    return messages.map(({ from, to, sentMs, arrivesMs, api, isRequest, sizeBytes }) => {
      const isLost = arrivesMs > untilMs;
      const [x1, y1] = [xOf(from), this.#y(sentMs)];
      const [x2, y2] = isLost ? [(x1 + xOf(to)) / 2, y1] : [xOf(to), this.#y(arrivesMs)];
      const isEmptyFetch = api === 'Fetch' && (isRequest || sizeBytes < EMPTY_FETCH_BYTES);
      const isQuiet = QUIET.has(api) || isEmptyFetch;
      const style = isLost ? 'lost' : isQuiet ? 'quiet' : isRequest ? 'request' : 'response';
      const what = `${api} ${isRequest ? 'request' : 'response'}, ${sizeBytes} bytes, ${sentMs} ms`;
      const label = `<text x="${(x1 + x2) / 2}" y="${(y1 + y2) / 2 - 3}" text-anchor="middle">${api}</text>`;
      const ends = `x1="${x1}" y1="${y1}" x2="${x2}" y2="${y2}"`;
      return `<line ${ends} class="${style}" marker-end="url(#a)"><title>${escapeXml(what)}</title></line>${isQuiet || (!isRequest && api !== 'Fetch') ? '' : label}`;
    });
  }

  /** Draws the text of each event beside its time. Lines that would cover each other move down. */
  #notes(): { readonly lines: string[]; readonly endY: number } {
    const { plan, entries } = this.#input;
    const x = xOf(layoutOf(plan).nodes.length) + 50;
    let endY = TOP - LINE;
    const lines = entries.map(({ atMs, event }) => {
      const y = this.#y(atMs);
      endY = Math.max(y, endY + LINE);
      const pointer = `<line x1="${x - 50}" y1="${y}" x2="${x - 4}" y2="${endY}" class="note"/>`;
      return `${pointer}<text x="${x}" y="${endY + 4}">${atMs} ms  ${escapeXml(event)}</text>`;
    });
    return { lines, endY };
  }
}

const xOf = (node: number): number => LEFT + (node - 1) * LANE;

function nameOf(node: number, plan: DiagramInput['plan']): string {
  if (node <= plan.brokers) return `broker ${node}`;
  const { clients, zookeeper } = layoutOf(plan);
  if (node === clients) return 'clients';
  return node === zookeeper ? 'ZooKeeper' : 'controller';
}
