/**
 * A case compares plain values, but a report should mark the wrong field in the response. This finds it: the
 * response is the newest one of the check's API that has the wrong value. Only the choice among several
 * fields with this value looks at the label of the check, and only for display.
 *
 * A *frame* is a request or a response. An `Observation` is one comparison of a case, and its `after` has the
 * last exchanges before it, newest first.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import type { Difference } from '../../driver/checks/difference.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import { show } from '../../driver/checks/values.ts';
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { writtenVersion } from '../../wire/request.ts';
import { type Trace, type TraceNode, traceRequest, traceResponse } from '../../wire/trace.ts';
import type { Frames } from '../acknowledged/state/events.ts';

/** Returns the request and the response that a failed check is about. */
export function checkedFrames({ after = [], api, difference }: Partial<Observation>): Frames {
  const ofApi = after.filter((frames) => frames.at(-1)?.api === api);
  const candidates = api !== undefined && ofApi.length > 0 ? ofApi : after;
  return candidates.find((frames) => difference && shows(frames.at(-1), difference)) ?? candidates[0] ?? [];
}

/** Whether the response has the wrong value that the check has found. */
function shows(response: TranscriptFrame | undefined, difference: Difference): boolean {
  const { kind, actual, path, records } = difference;
  if (kind === 'reply') return response?.what === (actual === 'answer' ? 'frame' : actual);
  if (records && path !== undefined)
    return response?.api === 'Fetch' && (actual === 'undefined' || fieldsOf(response).some(hasRecords));
  // Other values are often computed, and could be in any response by chance.
  return (
    (kind === 'error' || kind === 'time' || isOffset(difference)) &&
    fieldsWith(response, difference).length > 0
  );
}

const hasRecords = (node: TraceNode): boolean => nameOf(node) === 'records' && node.children.length > 0;

/** Returns the wrong field, or nothing if no single field fits. A wrong mark is worse than no mark. */
export function checkedField(
  { at = '', field, difference }: Pick<Observation, 'at' | 'field' | 'difference'>,
  frames: Frames,
): TraceNode | undefined {
  const response = frames.at(-1);
  const withValue = difference ? fieldsWith(response, difference) : [];
  const stated = [...withValue, ...fieldsOf(response)].find(
    (node) => node.path === at || nameOf(node) === field,
  );
  const isNamed = (node: TraceNode): boolean =>
    difference?.path?.endsWith(nameOf(node)) || at.toLowerCase().replaceAll('_', ' ').includes(wordsOf(node));
  const isTyped = difference?.kind === 'error' || isOffset(difference);
  // If both the whole response and its only partition have the error code, the partition's field is marked.
  const innermost = withValue.filter(({ path }) => difference?.kind === 'error' && path !== 'errorCode');
  // A number below −1, or a text or null in a tuple, is hardly ever computed by the case. So it comes
  // straight from a field.
  const isCopied =
    (difference?.path?.endsWith(']') && /^(null$|")/.test(difference.actual)) ||
    Number(difference?.actual) < -1;
  const ofOneName = isCopied && new Set(withValue.map(nameOf)).size === 1 ? withValue.slice(0, 1) : [];
  return (
    stated ??
    [withValue.filter(isNamed), isTyped ? withValue : [], innermost, ofOneName].find(
      ({ length }) => length === 1,
    )?.[0]
  );
}

export const isOffset = (difference: Difference | undefined): boolean =>
  difference?.kind === 'offset' || difference?.kind === 'log-start';

export const nameOf = ({ path }: TraceNode): string => path.slice(path.lastIndexOf('.') + 1);

const wordsOf = (node: TraceNode): string =>
  nameOf(node)
    .replace(/(?<=Time)Ms$/, '')
    .replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

function fieldsWith(response: TranscriptFrame | undefined, { kind, actual }: Difference): TraceNode[] {
  return fieldsOf(response).filter(({ path, value }) => {
    if (kind === 'error') return path.endsWith('rrorCode') && errorName(Number(value)) === actual;
    return value !== undefined && (kind !== 'offset' || typeof value === 'bigint') && show(value) === actual;
  });
}

const fieldsOf = (frame: TranscriptFrame | undefined): TraceNode[] =>
  frame?.direction === 'received' ? allFieldsOf(frame) : [];

/** Hundreds of checks can fail on one large response. Decoding it for each would block the other cases. */
const decoded = new WeakMap<TranscriptFrame, TraceNode[]>();

export function allFieldsOf(frame: TranscriptFrame): TraceNode[] {
  return decoded.getOrInsertComputed(frame, () => withChildren(traceFrame(frame)?.nodes ?? []));
}

const withChildren = (nodes: readonly TraceNode[]): TraceNode[] =>
  nodes.flatMap((node) => [node, ...withChildren(node.children)]);

/** The fields of the frame, where its API and version are known. */
export function traceFrame(
  frame: Pick<TranscriptFrame, 'api' | 'version' | 'direction' | 'bytes'>,
): Trace | undefined {
  const { api, version, direction, bytes } = frame;
  if (api === undefined || version === undefined || bytes.byteLength === 0) return undefined;
  try {
    if (direction === 'sent') return traceRequest(api, version, bytes);
    return traceResponse(api, writtenVersion({ api, version }, bytes), bytes);
  } catch {
    return undefined; // The frame's header lies about itself; its bytes are shown as they are.
  }
}
