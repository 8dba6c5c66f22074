/**
 * Describes the request and the response of a failed check in one line each, for the report. Empty and
 * unimportant fields are left out, except the one that is wrong.
 */

import { apiName } from '../../../spec/protocol/api-keys.ts';
import { errorName } from '../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import { show } from '../../driver/checks/values.ts';
import type { RecentExchanges, TranscriptFrame } from '../../driver/client/transcript.ts';
import type { Cause } from '../../driver/endings.ts';
import { apisWithCredentials } from '../../driver/security/credentials.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import { frameOf } from '../../testkit/emulated-clients/forms.ts';
import { readBatches } from '../../wire/batch.ts';
import { decodeRequest, decodeResponse, writtenVersion } from '../../wire/request.ts';
import type { TraceNode } from '../../wire/trace.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import type { Exchange } from '../result.ts';
import { checkedField, checkedFrames, isOffset, nameOf } from './checked-field.ts';

const longestLine = 300;
const unimportant = /^(throttleTimeMs|timeoutMs|unknownTags|replicaId|errorMessage|.*AuthorizedOperations)$/;

function leavesOf(value: Value | undefined, key = ''): (readonly [key: string, value: Value | undefined])[] {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return [[key, value]];
  return Object.entries(value).flatMap(([inner, each]) => leavesOf(each, Array.isArray(value) ? key : inner));
}

/** The error codes other than 0, at any depth. */
export const errorsIn = (response: Tree): number[] =>
  leavesOf(response).flatMap(([key, value]) =>
    /^(e|partitionE)rrorCode$/.test(key) && value !== 0 ? [Number(value)] : [],
  );

/**
 * Formats a value in short: errors by name, records by their count, and only the first five items of a list.
 */
function brief(value: Value, key = ''): string {
  if (/rrorCode$/.test(key)) return errorName(Number(value)) ?? String(value);
  if (value instanceof Uint8Array) {
    const { batches = [] } = key === 'records' ? readBatches(value) : {};
    const { length } = batches.flatMap((batch) => batch.records);
    const frames = new Set(
      batches.flatMap((batch) => (batch.codec === 'none' ? [] : ` of ${frameOf(batch)}`)),
    );
    return `${length > 0 ? `${length} in ` : ''}${value.length} bytes${[...frames].join('')}`;
  }
  if (typeof value === 'string') return show(value.replace(/^ktck-[0-9a-f]{8}-(\d-)?([0-9a-f]{6}-)?/, '…'));
  if (typeof value !== 'object' || value === null) return String(value);
  if (Array.isArray(value))
    return `[${value
      .slice(0, 5)
      .map((each) => brief(each))
      .join(', ')}${value.length > 5 ? ', …' : ''}]`;
  const fields = Object.entries(value).filter(
    ([name, each]) => !unimportant.test(name) && !isEmpty(name, each),
  );
  return `{${fields.map(([name, each]) => `${name}: ${brief(each, name)}`).join(', ')}}`;
}

function isEmpty(key: string, value: Value): boolean {
  if (/rrorCode$/.test(key)) return false;
  if (/^(records|offset|fetchOffset|timestamp|acks|topics|committedOffset|baseOffset)$/.test(key))
    return false;
  // In these fields an empty text means something else than null.
  if (value === '' && /^(subscribedTopicRegex|groupId|instanceId|transactionalId)$/.test(key)) return false;
  if (typeof value === 'object' && value !== null && !(value instanceof Uint8Array))
    return Array.isArray(value) ? value.length === 0 : brief(value) === '{}';
  return [null, '', -1, -1n, false, 'AAAAAAAAAAAAAAAAAAAAAA'].includes(value as never);
}

function line(text: string): string {
  const hidden = withoutSecrets(text);
  return hidden.length > longestLine ? `${[...hidden].slice(0, longestLine).join('')}…` : hidden;
}

function bodyOf(frame: TranscriptFrame | undefined): Tree | undefined {
  if (frame?.what !== 'frame' || frame.api === undefined || apisWithCredentials.has(frame.api))
    return undefined;
  const { api, version = 0, bytes } = frame;
  try {
    if (frame.direction === 'sent') return decodeRequest(bytes).body;
    return decodeResponse(api, writtenVersion({ api, version }, bytes), bytes).body;
  } catch {
    return undefined; // The evidence has the bytes.
  }
}

/** The API and version of a request, also of one that a case has encoded itself. */
function headerOf(frame: TranscriptFrame | undefined): Pick<TranscriptFrame, 'api' | 'version'> {
  if (frame?.what !== 'frame' || frame.api !== undefined) return frame ?? {};
  if (frame.isBeforeLogin || frame.isOfZooKeeper || frame.bytes.length < 4) return {};
  const view = new DataView(frame.bytes.buffer, frame.bytes.byteOffset);
  const api = apiName(view.getInt16(0));
  return api === undefined ? {} : { api, version: view.getInt16(2) };
}

/** A request and its response; nothing for raw bytes. */
export function exchangeOf(frames: readonly TranscriptFrame[] = [], field?: TraceNode): Exchange | undefined {
  const sent = frames.find(({ direction }) => direction === 'sent');
  const received = frames.find(({ direction }) => direction === 'received');
  const { api, version } = received?.api === undefined ? headerOf(sent) : received;
  if (api === undefined || version === undefined) return undefined;
  const request = sent?.api === api ? bodyOf(sent) : undefined;
  const response = bodyOf(received);
  const said = messageFor(response, field);
  const [error] = response ? errorsIn(response) : [];
  return {
    api,
    version,
    ...(request && { request: line(brief(request)) }),
    ...(response && { response: line(brief(response)) }),
    ...((received?.what === 'timeout' || received?.what === 'closed') && { isUnanswered: true }),
    ...(response &&
      field?.value !== undefined && {
        field: line(`${field.path}: ${brief(field.value, nameOf(field))}`),
        fieldName: nameOf(field),
        valueKey: line(`${nameOf(field)}=${brief(field.value, nameOf(field))}`),
      }),
    ...(error !== undefined && { error: errorName(error) ?? String(error) }),
    ...(typeof said === 'string' && { errorMessage: line(said) }),
  };
}

/**
 * Returns the error message in the entry of the wrong field. Without such a field, all entries of the
 * response must have the same message.
 */
function messageFor(response: Tree | undefined, field: TraceNode | undefined): Value | undefined {
  const steps = field?.path.split(/[.[\]]+/).slice(0, -1) ?? [];
  const entry = steps.reduce<Tree | undefined>((tree, step) => tree?.[step] as Tree | undefined, response);
  const messages = leavesOf(entry).flatMap(([key, value]) => (/rrorMessage$/.test(key) ? [value] : []));
  return new Set(messages).size === 1 ? messages[0] || undefined : undefined;
}

/** The exchange of a failed check, and the requirement that defines the offset that it has compared. */
export function sourceOf(observation: Observation): {
  exchange?: Exchange | undefined;
  definedBy?: RequirementId | undefined;
} {
  const frames = checkedFrames(observation);
  const exchange = exchangeOf(frames, checkedField(observation, frames));
  return isOffset(observation.difference) ? { exchange, definedBy: ruleOfOffsets(frames[0]) } : { exchange };
}

/** Returns the requirement that defines the offset in the response to this request. */
function ruleOfOffsets(sent: TranscriptFrame | undefined): RequirementId | undefined {
  if (sent?.api === 'Produce') return 'PRD-007';
  if (sent?.api === 'OffsetFetch') return 'GOF-004';
  if (sent?.api !== 'ListOffsets') return undefined;
  const { timestamp, isolationLevel } = Object.fromEntries(leavesOf(bodyOf(sent)));
  if (timestamp === -1n) return isolationLevel === 1 ? 'MARK-003' : 'LOF-001';
  if (timestamp === -2n) return 'LOF-002';
  return Number(timestamp) >= 0 ? 'LOF-003' : undefined;
}

/** A case ends for these causes at a response with an error. */
const ofErrors: readonly Cause[] = ['error-answer', 'no-leader'];

/** The exchange at which a case ended. Requests on other connections may have been answered after it. */
export function framesOfEnding(
  cause: Cause,
  after: RecentExchanges = [],
): readonly TranscriptFrame[] | undefined {
  const event = cause === 'no-answer' ? 'timeout' : cause;
  const isCause = (frames: readonly TranscriptFrame[]): boolean =>
    ofErrors.includes(cause) ? exchangeOf(frames)?.error !== undefined : frames.at(-1)?.what === event;
  return after.find(isCause) ?? after[0];
}

/** The error of a response in which nothing has succeeded. */
export function wholeErrorOf(frames: readonly TranscriptFrame[]): string | undefined {
  const { errorCode, ...entries } = bodyOf(frames.at(-1)) ?? {};
  const hasSuccess = !errorCode && leavesOf(entries).some(([key, code]) => key === 'errorCode' && code === 0);
  return hasSuccess ? undefined : exchangeOf(frames)?.error;
}
