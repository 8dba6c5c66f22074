/**
 * Wraps a simulated subject so that something happens that the runner has not asked for, such as a retriable
 * error or a pause. The tests of the runner use it to show that a correct broker still passes.
 */

import { apiName } from '../../../spec/protocol/api-keys.ts';
import * as code from '../../../spec/protocol/generated/error-codes.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { refusal } from '../../other-subjects/client-cases/proxy/answers.ts';
import type { Tree } from '../../wire/tree.ts';
import { withRows } from './limitation.ts';
import { withLimitations } from './limited-subject.ts';

/**
 * Makes a simulated subject appear as real processes, so that the runner repeats cases and looks for stalls.
 */
export const asReal = (subject: Subject): Subject => ({
  ...subject,
  clock: 'real',
  // A case may rely on real time to pass while it sends requests without a pause.
  call(operation, args) {
    const isEmptyPause = operation === 'time.advance' && 'ms' in args && args.ms === 0;
    return subject.call(operation, isEmptyPause ? { ...args, ms: 10 } : args);
  },
});

/** The API of a request that is sent, or else the operation. */
export const nameOfCall = (
  operation: string,
  { bytes = '' }: { readonly bytes?: string },
): string | undefined => {
  const frame = Buffer.from(bytes, 'base64');
  return operation === 'wire.send' && frame.length >= 6 ? apiName(frame.readInt16BE(4)) : operation;
};

const inRows =
  (path: string, fields: Tree) =>
  (body: Tree): Tree =>
    withRows(body, path, (row) => ({ ...row, ...fields }));

const timedOut = { errorCode: code.REQUEST_TIMED_OUT };
const notLeader = { errorCode: code.NOT_LEADER_OR_FOLLOWER };
const loading = { errorCode: code.COORDINATOR_LOAD_IN_PROGRESS };
const unavailable = { errorCode: code.COORDINATOR_NOT_AVAILABLE, nodeId: -1, host: '', port: -1 };

/**
 * By API, how a response gets a retriable error. A request that changes something gets an error after which
 * it may have taken effect.
 */
export const retriableErrors: Readonly<Record<string, (body: Tree) => Tree>> = {
  CreateTopics: inRows('topics', timedOut),
  Produce: inRows('responses.partitionResponses', { ...timedOut, baseOffset: -1n }),
  OffsetCommit: inRows('topics.partitions', timedOut),
  Fetch: inRows('responses.partitions', { ...notLeader, highWatermark: -1n, records: new Uint8Array(0) }),
  ListOffsets: (body) => refusal({ api: 'ListOffsets', version: 0, request: body }, 'NOT_LEADER_OR_FOLLOWER'),
  Metadata: inRows('topics', { errorCode: code.LEADER_NOT_AVAILABLE, partitions: [] }),
  FindCoordinator: (body) =>
    body.coordinators ? inRows('coordinators', unavailable)(body) : { ...body, ...unavailable },
  OffsetFetch: (body) =>
    body.groups ? inRows('groups', { ...loading, topics: [] })(body) : { ...body, ...loading, topics: [] },
};

export interface Counted {
  readonly subject: Subject;
  /** The names of the requests or operations so far. */
  readonly seen: readonly string[];
}

/** The response with this number, from 0, has a retriable error. */
export function withOneError(inner: Subject, number: number): Counted {
  const seen: string[] = [];
  const limitations = Object.entries(retriableErrors).map(([api, refuse]) => ({
    apis: [api],
    response: (body: Tree): Tree => (seen.push(api) === number + 1 ? refuse(body) : body),
  }));
  return { subject: withLimitations(inner, limitations), seen };
}

/** The operation with this number, from 0, fails without any effect. */
export function withOneFailedOperation(inner: Subject, number: number): Counted {
  const seen: string[] = [];
  const call: Subject['call'] = async (operation, args) =>
    /^node\.|^wire\.open/.test(operation) && seen.push(operation) === number + 1
      ? { error: { code: 'FAILED', definite: true, message: 'the command exited with 1' } }
      : await inner.call(operation, args);
  return { subject: { ...inner, call }, seen };
}

const sliceMs = 250;

/** The node is paused for `ms` before the request with this number, from 0, is sent. */
export function withStall(inner: Subject, number: number, node: number, ms: number): Counted {
  const seen: string[] = [];
  let untilMs: number | undefined;
  const resume = async (): Promise<void> => {
    untilMs = undefined;
    await inner.call('node.resume', { node });
  };
  const call = async (operation: string, args: Record<string, number>): Promise<object> => {
    if (operation === 'wire.send' && seen.push(nameOfCall(operation, args) ?? operation) === number + 1) {
      if ('ok' in (await inner.call('node.pause', { node }))) untilMs = inner.virtualMs!() + ms;
    }
    if (
      untilMs !== undefined &&
      (inner.virtualMs!() >= untilMs || /^(node\.(?!alive)|cluster\.)/.test(operation))
    )
      await resume();
    // A long wait is cut into slices, so that the node can resume in the middle of it.
    const time = { 'wire.receive': 'timeoutMs', 'time.advance': 'ms' }[operation];
    if (untilMs === undefined || time === undefined || args[time]! <= sliceMs)
      return await inner.call(operation as never, args as never);
    const answer = await call(operation, { ...args, [time]: sliceMs });
    const isOver = time === 'timeoutMs' && !('ok' in answer && 'timedOut' in (answer.ok as object));
    return isOver ? answer : await call(operation, { ...args, [time]: args[time]! - sliceMs });
  };
  return { subject: { ...inner, call: call as Subject['call'] }, seen };
}

/** Each request reaches the broker so much later. */
export function withLatency(inner: Subject, ms: number): Subject {
  const call: Subject['call'] = async (operation, args) => {
    if (operation === 'wire.send') await inner.call('time.advance', { ms });
    return await inner.call(operation, args);
  };
  return { ...inner, call };
}

/** Cases that ask for fewer brokers get three, as on most clusters of users. */
export function onThreeBrokers(inner: Subject): Subject {
  const call = async (operation: string, args: { readonly nodes?: number }): Promise<object> =>
    await inner.call(
      operation as never,
      (operation === 'cluster.start' ? { ...args, nodes: Math.max(3, args.nodes ?? 1) } : args) as never,
    );
  return { ...inner, call: call as Subject['call'] };
}

/**
 * Each request of this API reaches the broker so much later, while the runner and its other connections go
 * on.
 */
export function withLateRequests(inner: Subject, api: string, ms: number): Subject {
  const late: { readonly args: Record<string, number>; readonly atMs: number }[] = [];
  const call = async (operation: string, args: Record<string, number>): Promise<object> => {
    while (late[0] && late[0].atMs <= inner.virtualMs!())
      await inner.call('wire.send', late.shift()!.args as never);
    if (operation === 'wire.send' && nameOfCall(operation, args) === api) {
      late.push({ args, atMs: inner.virtualMs!() + ms });
      return { ok: {} };
    }
    // A wait is cut where the next late request is due, so that this request is sent in the middle of it.
    const time = { 'wire.receive': 'timeoutMs', 'time.advance': 'ms' }[operation];
    const untilNextMs = late[0] ? Math.ceil(late[0].atMs - inner.virtualMs!()) : Infinity;
    if (time === undefined || args[time]! <= untilNextMs)
      return await inner.call(operation as never, args as never);
    const answer: object = await inner.call(operation as never, { ...args, [time]: untilNextMs } as never);
    const isOver = time === 'timeoutMs' && !('ok' in answer && 'timedOut' in (answer.ok as object));
    return isOver ? answer : await call(operation, { ...args, [time]: args[time]! - untilNextMs });
  };
  return { ...inner, call: call as Subject['call'] };
}
