/** A subject, by default the simulated reference, behind a proxy that changes requests and responses. */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { Subject } from '../../conformance/driver/subject/operations.ts';
import { fromBase64, toBase64 } from '../../conformance/driver/subject/perform.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import type { DecodedRequest } from '../../conformance/emulated-clients/forms.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '../../conformance/wire/request.ts';
import type { Tree, Value } from '../../conformance/wire/tree.ts';
import { allProfiles } from './sim-run.ts';

/** Returns the fields to replace in one struct of a message, at any depth. */
type Change = (struct: Tree, request: Tree) => Tree | false;

export interface Fault {
  readonly api: string;
  /** By default it applies to each request of the API. */
  readonly when?: (request: DecodedRequest) => boolean;
  readonly request?: Change;
  readonly response?: Change;
}

function changed(value: Value, change: Change, request: Tree): Value {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map((each) => changed(each, change, request));
  const inner = Object.fromEntries(
    Object.entries(value).map(([key, each]) => [key, changed(each, change, request)]),
  );
  return { ...inner, ...change(inner, request) };
}

/** Messages that cannot be decoded pass as they are. */
function orUnchanged(bytes: string, change: (payload: Uint8Array) => Uint8Array | undefined): string {
  try {
    const result = change(fromBase64(bytes));
    return result ? toBase64(result) : bytes;
  } catch {
    return bytes;
  }
}

export const faultyBroker = async (faults: readonly Fault[]): Promise<Subject> =>
  withFaults(await openSimulated(allProfiles), faults);

export function withFaults(inner: Subject, faults: readonly Fault[]): Subject {
  const asked = new Map<string, ReturnType<typeof decodeRequest>>();
  const applied = (side: 'request' | 'response', body: Tree, request: DecodedRequest): Tree =>
    faults.reduce(
      (tree, fault) =>
        fault.api === request.api && fault[side] && fault.when?.(request) !== false
          ? (changed(tree, fault[side], request.body) as Tree)
          : tree,
      body,
    );
  const onRequest = (connection: number, bytes: Uint8Array): Uint8Array | undefined => {
    const request = decodeRequest(bytes.subarray(4));
    const { api, version, header, body } = request;
    asked.set(`${connection} ${header.correlationId}`, request);
    const next = applied('request', body, request);
    return next === body ? undefined : framed(encodeRequest(api, version, next, header as never));
  };
  const onResponse = (connection: number, frame: Uint8Array): Uint8Array | undefined => {
    const request = asked.get(`${connection} ${Buffer.from(frame).readInt32BE(0)}`)!;
    const { api, version } = request;
    const { header, body } = decodeResponse(api, version, frame);
    const next = applied('response', body, request);
    return next === body ? undefined : encodeResponse(api, version, next, header as never);
  };
  const call = async (operation: string, args: { connection: number; bytes: string }): Promise<unknown> => {
    const isSent = operation === 'wire.send';
    const sent = isSent
      ? { ...args, bytes: orUnchanged(args.bytes, (bytes) => onRequest(args.connection, bytes)) }
      : args;
    const answer = (await inner.call(operation as never, sent as never)) as { ok?: { frame?: string } };
    if (answer.ok?.frame === undefined) return answer;
    return { ok: { frame: orUnchanged(answer.ok.frame, (frame) => onResponse(args.connection, frame)) } };
  };
  return { ...inner, call: call as Subject['call'] };
}
