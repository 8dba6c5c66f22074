/**
 * The data from which a report draws the timeline of a failure: one *lane* for each node, *points* for
 * events, *bands* for the periods in which a node has a role or a fault, and a table of the values that nodes
 * have returned. It is stored as JSON, as evidence of the kind `plot`.
 *
 * Units   milliseconds since the case began.
 */

import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { withoutCredentials } from '../../driver/security/credentials.ts';
import type { EventKind, TimelineEvent } from '../acknowledged/state/events.ts';
import type { Sighting } from '../acknowledged/state/scope.ts';
import { eventText, type Mark, type MarkedEvent } from './account.ts';
import type { Focus } from './focus.ts';

export interface Point {
  readonly lane: string;
  readonly atMs: number;
  readonly kind: EventKind;
  readonly text: string;
}

/** One of the few events that explain the failure, and that the report also lists as text (`account.ts`). */
export interface Step extends Point {
  readonly caption: string;
  readonly mark?: Mark | undefined;
  /** The request and the response, with their bytes in base64. */
  readonly frames: readonly (Omit<TranscriptFrame, 'bytes'> & { readonly bytes: string })[];
}

export interface Band {
  readonly lane: string;
  readonly fromMs: number;
  readonly toMs: number;
  readonly kind: 'role' | 'down' | 'disturbed';
  readonly text: string;
}

export interface Cell {
  readonly lane: string;
  readonly atMs: number;
  /** Absent if the node lacks the value. */
  readonly value?: string | undefined;
  readonly isAcknowledged: boolean;
  readonly isWrong: boolean;
}

export interface Picture {
  readonly lanes: readonly string[];
  readonly endMs: number;
  readonly steps: readonly Step[];
  /** The events that are not in the account. */
  readonly points: readonly Point[];
  readonly bands: readonly Band[];
  readonly heading: string;
  readonly rows: readonly { readonly key: string; readonly cells: readonly Cell[] }[];
}

export interface Drawn {
  readonly focus: Focus;
  readonly events: readonly MarkedEvent[];
  readonly chosen: readonly MarkedEvent[];
  readonly brokers: readonly number[];
  nameOf(node: TimelineEvent['node']): string;
}

const mostPoints = 200;
const mostBands = 1_000;
const largestFrameBytes = 64 * 1024;

export function pictureOf(drawn: Drawn): Picture {
  const { focus, events, chosen, brokers, nameOf } = drawn;
  const pointOf = (event: TimelineEvent): Point => {
    const { node, atMs, kind } = event;
    return { lane: nameOf(node), atMs, kind, text: eventText(event) };
  };
  const isBetween = ({ atMs }: TimelineEvent): boolean =>
    atMs > chosen[0]!.atMs && atMs < chosen.at(-1)!.atMs;
  const others = events.filter((event) => isBetween(event) && !chosen.includes(event));
  const { heading = '', rows = [] } = focus.scope?.comparison(focus.contradiction) ?? {};
  return {
    lanes: [...new Set([...brokers, ...events.map(({ node }) => node)])].map(nameOf),
    endMs: events.at(-1)!.atMs,
    steps: chosen.map((event) => ({
      ...pointOf(event),
      caption: event.caption,
      mark: event.mark,
      frames: framesOf(event),
    })),
    points: others.slice(-mostPoints).map(pointOf),
    bands: bandsOf(drawn).slice(-mostBands),
    heading,
    rows: rows.map(([key, sightings]) => ({ key, cells: sightings.map((each) => cellOf(each, drawn)) })),
  };
}

const framesOf = ({ frames = [] }: TimelineEvent): Step['frames'] =>
  frames
    .filter(({ bytes }) => bytes.byteLength <= largestFrameBytes)
    .map((frame) => ({ ...frame, bytes: withoutCredentials(frame).bytes.toBase64() }));

const cellOf = ({ value, event, isWrong = false }: Sighting, { focus, nameOf }: Drawn): Cell => ({
  lane: nameOf(event.node),
  atMs: event.atMs,
  value,
  isAcknowledged: event.kind === 'write' || event.kind === 'state',
  isWrong: focus.contradiction !== undefined && isWrong,
});

/** A role lasts until a response names another one, or until the process ends. */
function bandsOf({ events, nameOf }: Drawn): Band[] {
  // Later than every event, and unlike Infinity a number in JSON.
  const openMs = events.at(-1)!.atMs + 1;
  let roleEndMs = -1;
  return events.flatMap(({ node, atMs, untilMs, role, caption, endsProcess }): Band[] => {
    const band = { lane: nameOf(node), fromMs: atMs };
    if (untilMs !== undefined)
      return [
        { ...band, toMs: Math.min(untilMs, openMs), kind: endsProcess ? 'down' : 'disturbed', text: caption },
      ];
    if (role === undefined || atMs < roleEndMs) return [];
    const endsRole = (each: MarkedEvent): boolean =>
      each.kind === 'role'
        ? each.node !== node || each.role !== role
        : each.node === node && each.endsProcess === true;
    roleEndMs = events.find((each) => each.atMs > atMs && endsRole(each))?.atMs ?? openMs;
    return [{ ...band, toMs: roleEndMs, kind: 'role', text: role }];
  });
}
