/**
 * What the server answers to each kind of request within a session.
 *
 * Shape   a table by the code in the request header. An answer is a function that writes its body, or an
 *         error.
 * Errors  `MalformedMessage` for a body that cannot be read.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/FinalRequestProcessor.java
 */
import type { Reader } from '../../core/protocol/reader.ts';
import { isZkFailure, type ZkRead } from '../api/zookeeper.ts';
import type { Watcher, WatchKind } from '../tree/watches.ts';
import type { Operation } from '../tree/write-rules.ts';
import type { ReadAnswer, ZkDatabase } from '../tree/zk-database.ts';
import type { WireErrorName } from '../wire/error-codes.ts';
import type { Output } from '../wire/jute.ts';
import * as messages from '../wire/messages.ts';
import { readMulti, readOperation, writeMultiResults, writeResult } from '../wire/operations.ts';

const { opCodes } = messages;

export interface RequestContext {
  readonly database: ZkDatabase;
  readonly sessionId: bigint;
  /** Sends events on the connection of the request. */
  readonly watcher: Watcher;
  readonly wallMs: number;
  /** Reports that the request needs a feature of Apache ZooKeeper that this server does not have. */
  readonly lacks: (feature: string) => void;
}

export type Answer = WireErrorName | ((output: Output) => void);

const emptyBody = (): void => undefined;

const read =
  (op: ZkRead['op'], write: (output: Output, answer: Required<ReadAnswer>) => void) =>
  (reader: Reader, { database, watcher }: RequestContext): Answer => {
    const { path, watch } = messages.readRequest.read(reader);
    const answer = database.read({ op, path }, watch ? watcher : undefined);
    return isZkFailure(answer) ? answer.failed : (output) => write(output, answer as Required<ReadAnswer>);
  };

/** By the `kind` of addWatch, which ZooKeeper calls AddWatchMode. */
const addedKinds: readonly WatchKind[] = ['persistent', 'recursive'];

/** By the `kind` of checkWatches and removeWatches, which ZooKeeper calls WatcherType. */
const selectedKinds: Readonly<Record<number, readonly WatchKind[]>> = {
  1: ['children'],
  2: ['data'],
  3: ['children', 'data', 'persistent', 'recursive'],
  4: ['persistent'],
  5: ['recursive'],
};

/** The features behind the requests that Apache ZooKeeper knows, and this server does not. */
const lackedFeatures: Readonly<Record<number, string>> = {
  [opCodes.setAcl]: 'setACL',
  [opCodes.reconfig]: 'reconfig',
  [opCodes.multiRead]: 'reads in a multi',
  [opCodes.sasl]: 'SASL',
  [opCodes.whoAmI]: 'whoAmI',
};

/** Reads a checkWatches or removeWatches request, and returns the watches of the client that it selects. */
function selectedWatches(
  reader: Reader,
  { database, watcher }: RequestContext,
): { readonly path: string; readonly kinds: readonly WatchKind[] } {
  const { path, kind } = messages.watchRequest.read(reader);
  const kinds = selectedKinds[kind] ?? reader.malformed(`no watcher has type ${kind}`);
  return { path, kinds: kinds.filter((each) => database.watches.has(each, path, watcher)) };
}

/** Carries out all operations or none, and reports the features that they need and this server lacks. */
function writeAll(
  operations: readonly Operation[],
  { database, sessionId, wallMs, lacks }: RequestContext,
): ReturnType<ZkDatabase['writeAll']> {
  for (const operation of operations)
    if (operation.op === 'refused' && operation.lacks) lacks(operation.lacks);
  return database.writeAll(operations, sessionId, wallMs);
}

const handlers: Readonly<Record<number, (reader: Reader, context: RequestContext) => Answer>> = {
  [opCodes.ping]: () => emptyBody,
  [opCodes.exists]: read('exists', messages.statResponse.write),
  [opCodes.getData]: read('getData', messages.getDataResponse.write),
  [opCodes.getChildren]: read('getChildren', messages.getChildrenResponse.write),
  [opCodes.getChildren2]: read('getChildren', messages.getChildren2Response.write),

  [opCodes.getAcl](reader, { database }) {
    const { path } = messages.pathOnly.read(reader);
    const answer = database.read({ op: 'exists', path });
    if (isZkFailure(answer)) return answer.failed;
    return (output) => messages.getAclResponse.write(output, { acl: messages.OPEN_ACL, stat: answer.stat });
  },

  [opCodes.getAllChildrenNumber](reader, { database: { znodes } }) {
    const { path } = messages.pathOnly.read(reader);
    if (znodes.get(path) === undefined) return 'no-node';
    const count = znodes.descendantCount(path);
    return (output) => messages.getAllChildrenNumberResponse.write(output, { count });
  },

  /** The prefix is one of the text, so `/a` also selects `/ab`. */
  [opCodes.getEphemerals](reader, { database, sessionId }) {
    const { path: prefix } = messages.pathOnly.read(reader);
    const paths = database.znodes.ephemeralsOf(sessionId).filter((path) => path.startsWith(prefix));
    return (output) => messages.getEphemeralsResponse.write(output, { paths });
  },

  /** There is one server, so every answer is up to date. */
  [opCodes.sync](reader) {
    const request = messages.pathOnly.read(reader);
    return (output) => messages.pathOnly.write(output, request);
  },

  [opCodes.multi](reader, context) {
    const multi = readMulti(reader);
    const answer = writeAll(multi.operations, context);
    if (isZkFailure(answer) && answer.results === undefined) return answer.failed;
    return (output) => writeMultiResults(output, multi, answer);
  },

  [opCodes.setWatches](reader, { database, watcher }) {
    database.restoreWatches(messages.setWatchesRequest.read(reader), watcher);
    return emptyBody;
  },

  [opCodes.setWatches2](reader, { database, watcher }) {
    const { persistent, persistentRecursive, ...lost } = messages.setWatches2Request.read(reader);
    database.restoreWatches(lost, watcher);
    // As in ZooKeeper, these watches do not report the changes that the client has missed.
    for (const path of persistent) database.watches.add('persistent', path, watcher);
    for (const path of persistentRecursive) database.watches.add('recursive', path, watcher);
    return emptyBody;
  },

  [opCodes.addWatch](reader, { database, watcher }) {
    const { path, kind } = messages.watchRequest.read(reader);
    database.watches.add(addedKinds[kind] ?? reader.malformed(`no watch has mode ${kind}`), path, watcher);
    return (output) => messages.errorResponse.write(output, { errorCode: 0 });
  },

  [opCodes.checkWatches](reader, context) {
    return selectedWatches(reader, context).kinds.length > 0 ? emptyBody : 'no-watcher';
  },

  [opCodes.removeWatches](reader, context) {
    const { path, kinds } = selectedWatches(reader, context);
    for (const kind of kinds) context.database.watches.remove(kind, path, context.watcher);
    return kinds.length > 0 ? emptyBody : 'no-watcher';
  },

  /** A password changes nothing where everybody may do everything. */
  [opCodes.auth](reader, { lacks }) {
    if (messages.authRequest.read(reader).scheme === 'digest') return emptyBody;
    lacks('authentication schemes other than digest');
    return 'auth-failed';
  },
};

/** The answer, or `undefined` if the server does not know the kind of request. */
export function answerTo(code: number, reader: Reader, context: RequestContext): Answer | undefined {
  const handler = handlers[code];
  if (handler !== undefined) return handler(reader, context);
  if (code in lackedFeatures) context.lacks(lackedFeatures[code]!);

  const operation = readOperation(code, reader);
  if (operation === undefined) return undefined;
  const answer = writeAll([operation], context);
  if (isZkFailure(answer)) return answer.failed;
  return (output) => writeResult(output, code, answer.results[0]!);
}
