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
import type { Watcher } from '../tree/watches.ts';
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

  /** There is one server, so every answer is up to date. */
  [opCodes.sync](reader) {
    const request = messages.pathOnly.read(reader);
    return (output) => messages.pathOnly.write(output, request);
  },

  [opCodes.multi](reader, { database, sessionId, wallMs }) {
    const multi = readMulti(reader);
    const answer = database.writeAll(multi.operations, sessionId, wallMs);
    if (isZkFailure(answer) && answer.results === undefined) return answer.failed;
    return (output) => writeMultiResults(output, multi, answer);
  },

  [opCodes.setWatches](reader, { database, watcher }) {
    database.restoreWatches(messages.setWatchesRequest.read(reader), watcher);
    return emptyBody;
  },

  [opCodes.setWatches2](reader, { database, watcher }) {
    const { persistent, persistentRecursive, ...lost } = messages.setWatches2Request.read(reader);
    if (persistent.length + persistentRecursive.length > 0) return 'unimplemented';
    database.restoreWatches(lost, watcher);
    return emptyBody;
  },

  /** A password changes nothing where everybody may do everything. */
  [opCodes.auth](reader) {
    return messages.authRequest.read(reader).scheme === 'digest' ? emptyBody : 'auth-failed';
  },
};

/** The answer, or `undefined` if the server does not know the kind of request. */
export function answerTo(code: number, reader: Reader, context: RequestContext): Answer | undefined {
  const handler = handlers[code];
  if (handler !== undefined) return handler(reader, context);
  const operation = readOperation(code, reader);
  if (operation === undefined) return undefined;
  const answer = context.database.writeAll([operation], context.sessionId, context.wallMs);
  if (isZkFailure(answer)) return answer.failed;
  return (output) => writeResult(output, code, answer.results[0]!);
}
