/**
 * What was sent and what came back, in one line each, for the checks that failed.
 *
 * Shape   a check has the newest exchange before it that shows its value, or else the last one. Fields that say nothing are left out.
 */
import { errorName } from '../../spec/protocol/errors.ts';
import { writtenVersion } from '../driver/connection.ts';
import { apisWithCredentials } from '../driver/credentials.ts';
import { show } from '../driver/expectations.ts';
import { withoutSecrets } from '../driver/secrets.ts';
import type { TranscriptFrame } from '../driver/transcript.ts';
import { readBatches } from '../wire/batch.ts';
import { decodeRequest, decodeResponse } from '../wire/request.ts';
import type { Tree, Value } from '../wire/tree.ts';
import type { Executed } from './execute.ts';
import type { CheckResult, Exchange } from './result.ts';
import type { Judgement } from './verdicts.ts';

const longestLine = 300;
/** How many responses before a check are searched for its value. */
const searched = 12;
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

function brief(value: Value, key = ''): string {
  if (/rrorCode$/.test(key)) return errorName(Number(value)) ?? String(value);
  if (value instanceof Uint8Array) {
    const records = key === 'records' ? readBatches(value).batches.flatMap((batch) => batch.records) : [];
    return records.length > 0 ? `${records.length} in ${value.length} bytes` : `${value.length} bytes`;
  }
  if (typeof value === 'string') return show(value.replace(/^ktck-[0-9a-f]{8}-([0-9a-f]{6}-)?/, '…'));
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
  if (/^(records|offset|timestamp|acks|topics|committedOffset|baseOffset)$/.test(key)) return false;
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

/** A request and its response; nothing for raw bytes. */
export function exchangeOf(frames: readonly TranscriptFrame[]): Exchange | undefined {
  const sent = frames.find(({ direction }) => direction === 'sent');
  const received = frames.find(({ direction }) => direction === 'received');
  const { api, version } = received ?? sent ?? {};
  if (api === undefined || version === undefined) return undefined;
  const request = sent?.api === api ? bodyOf(sent) : undefined;
  const response = bodyOf(received);
  const [, said] = leavesOf(response).find(([key, value]) => /rrorMessage$/.test(key) && value) ?? [];
  const [error] = response ? errorsIn(response) : [];
  return {
    api,
    version,
    ...(request && { request: line(brief(request)) }),
    ...(response && { response: line(brief(response)) }),
    ...(error !== undefined && { error: errorName(error) ?? String(error) }),
    ...(typeof said === 'string' && { errorMessage: line(said) }),
  };
}

/** A case may send further requests before it checks a response. */
function exchangeFor(check: CheckResult, { transcript }: Executed, position: number): Exchange | undefined {
  const responses = transcript.frames
    .filter(({ ordinal, direction }) => ordinal < position && direction === 'received')
    .slice(-searched);
  const named = responses.filter(({ api }) => api !== undefined && check.message.includes(api));
  const inVersion = named.filter(({ api, version }) => check.message.includes(`${api} v${version} `));
  const candidates = [inVersion, named].find(({ length }) => length > 0) ?? responses;
  const code = Number(/^(-?\d+) [A-Z_]+$/.exec(check.actual ?? '')?.[1]);
  const showing = code
    ? candidates.findLast((frame) => errorsIn(bodyOf(frame) ?? {}).includes(code))
    : undefined;
  const chosen = showing ?? candidates.at(-1);
  return exchangeOf(transcript.exchangeBefore(chosen ? chosen.ordinal + 1 : position));
}

/** The judgement with the exchange of each failed check, and with the last one of a case that could not be decided. */
export function withExchanges(judgement: Judgement, executed: Executed): Judgement {
  const { trace, positions, endPosition, transcript } = executed;
  const failed = [...trace.observations.entries()].filter(([, { passed }]) => !passed);
  const checks = judgement.checks.map((check) => {
    if (check.verdict !== 'fail' && check.verdict !== 'warn') return check;
    const at = failed.findIndex(([, { requirement }]) => requirement === check.req);
    const isEnding = check.checkId.endsWith('#unexpected');
    const position = isEnding || at < 0 ? endPosition : positions[failed.splice(at, 1)[0]![0]]!;
    const exchange = exchangeFor(check, executed, position);
    return exchange ? { ...check, exchange } : check;
  });
  const last = judgement.verdict === 'inconclusive' && exchangeOf(transcript.exchangeBefore(endPosition));
  return { ...judgement, checks, ...(last && { exchange: last }) };
}
