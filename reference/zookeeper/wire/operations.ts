/**
 * Writes, checks and multis between the API and bytes, in both directions.
 *
 * Shape   a client writes operations and reads results; a server reads operations and writes results.
 * Errors  reading throws `MalformedMessage`. An operation that this server does not know how to carry out is
 *         read as a refused one.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/MultiOperationRecord.java,
 *         MultiResponse.java, CreateMode.java
 */
import type { Reader } from '../../core/protocol/reader.ts';
import {
  type CreateMode,
  isZkFailure,
  type ZkAnswer,
  type ZkCheck,
  type ZkFailure,
  type ZkMulti,
  type ZkWrite,
} from '../api/zookeeper.ts';
import type { Operation, RefusedOperation } from '../tree/write-rules.ts';
import { errorCodeOf, errorOf } from './error-codes.ts';
import type { Output } from './jute.ts';
import * as messages from './messages.ts';

const { opCodes, OPEN_ACL } = messages;

/** By the `flags` of a create request. */
const createModes: readonly CreateMode[] = [
  'persistent',
  'ephemeral',
  'persistent-sequential',
  'ephemeral-sequential',
  'container',
];

type Written = ZkWrite | ZkCheck;
type Result = ZkAnswer<Written>;

/** The code under which a client sends an operation. */
export function codeOf(operation: Written): number {
  if (operation.op !== 'create') return opCodes[operation.op];
  return operation.mode === 'container' ? opCodes.createContainer : opCodes.create2;
}

export function writeOperation(output: Output, operation: Written): void {
  if (operation.op === 'create') {
    const flags = createModes.indexOf(operation.mode);
    messages.createRequest.write(output, { ...operation, acl: OPEN_ACL, flags });
  } else if (operation.op === 'setData') messages.setDataRequest.write(output, operation);
  else messages.versionRequest.write(output, operation);
}

/** The operation of a code; `undefined` if the code is not that of a write or a check. */
export function readOperation(code: number, reader: Reader): Operation | undefined {
  if (code === opCodes.create || code === opCodes.create2 || code === opCodes.createContainer)
    return readCreate(reader);
  if (code === opCodes.createTtl) return readCreateTtl(reader);
  if (code === opCodes.setData) return { op: 'setData', ...messages.setDataRequest.read(reader) };
  if (code === opCodes.delete) return { op: 'delete', ...messages.versionRequest.read(reader) };
  return code === opCodes.check ? { op: 'check', ...messages.versionRequest.read(reader) } : undefined;
}

function readCreate(reader: Reader): Operation {
  const { path, data, acl, flags } = messages.createRequest.read(reader);
  const mode = createModes[flags];
  if (mode === undefined) return { op: 'refused', failed: 'bad-arguments' };
  if (acl.length === 0) return { op: 'refused', failed: 'invalid-acl' };

  const [first, ...others] = acl;
  const isOpen =
    others.length === 0 &&
    first?.permissions === OPEN_ACL[0].permissions &&
    first.scheme === OPEN_ACL[0].scheme &&
    first.id === OPEN_ACL[0].id;
  if (isOpen) return { op: 'create', path, data, mode };
  return { op: 'refused', failed: 'invalid-acl', lacks: 'ACLs other than the open one' };
}

function readCreateTtl(reader: Reader): RefusedOperation {
  messages.createRequest.read(reader);
  reader.int64();
  return { op: 'refused', failed: 'unimplemented', lacks: 'znodes with a time to live' };
}

export function writeResult(output: Output, code: number, result: Result): void {
  if (code === opCodes.create2 || code === opCodes.createContainer)
    messages.create2Response.write(output, result as ZkAnswer<ZkWrite & { op: 'create' }>);
  else if ('path' in result) messages.pathOnly.write(output, result);
  else if ('stat' in result) messages.statResponse.write(output, result);
}

export function readResult({ op }: Written, reader: Reader): Result {
  if (op === 'create') return messages.create2Response.read(reader);
  return op === 'setData' ? messages.statResponse.read(reader) : {};
}

const END = { type: -1, done: true, errorCode: -1 };

export function writeMulti(output: Output, { operations }: ZkMulti): void {
  for (const operation of operations) {
    messages.multiHeader.write(output, { type: codeOf(operation), done: false, errorCode: -1 });
    writeOperation(output, operation);
  }
  messages.multiHeader.write(output, END);
}

export interface ReceivedMulti {
  readonly operations: readonly Operation[];
  /** For each operation the code under which it came. */
  readonly codes: readonly number[];
}

export function readMulti(reader: Reader): ReceivedMulti {
  const operations: Operation[] = [];
  const codes: number[] = [];
  for (;;) {
    const { type, done } = messages.multiHeader.read(reader);
    if (done) return { operations, codes };
    reader.makes(1);
    operations.push(readOperation(type, reader) ?? reader.malformed(`a multi has no operation ${type}`));
    codes.push(type);
  }
}

/** Code of an operation that was undone because a later one failed. */
const UNDONE_BEFORE = 0;
const ERROR_RESULT = -1;

export function writeMultiResults(
  output: Output,
  { codes }: ReceivedMulti,
  answer: { readonly results: readonly Result[] } | ZkFailure,
): void {
  if (isZkFailure(answer)) {
    const failedAt = (answer.results ?? []).findIndex(({ failed }) => failed !== 'runtime-inconsistency');
    for (const [at, { failed }] of (answer.results ?? []).entries()) {
      const errorCode = at < failedAt ? UNDONE_BEFORE : errorCodeOf(failed);
      messages.multiHeader.write(output, { type: ERROR_RESULT, done: false, errorCode });
      messages.errorResponse.write(output, { errorCode });
    }
  } else {
    for (const [at, result] of answer.results.entries()) {
      // Clients read the result of a container as that of create2.
      const type = codes[at] === opCodes.createContainer ? opCodes.create2 : codes[at]!;
      messages.multiHeader.write(output, { type, done: false, errorCode: 0 });
      writeResult(output, codes[at]!, result);
    }
  }
  messages.multiHeader.write(output, END);
}

export function readMultiResults({ operations }: ZkMulti, reader: Reader): ZkAnswer<ZkMulti> | ZkFailure {
  const results: Result[] = [];
  const failures: ZkFailure[] = [];
  for (const operation of operations) {
    const { type, done } = messages.multiHeader.read(reader);
    if (done) reader.malformed('a multi has a result for each operation');
    if (type !== ERROR_RESULT) results.push(readResult(operation, reader));
    else {
      const { errorCode } = messages.errorResponse.read(reader);
      failures.push({ failed: errorCode === UNDONE_BEFORE ? 'runtime-inconsistency' : errorOf(errorCode) });
    }
  }
  if (failures.length === 0) return { results };
  const failure = failures.find(({ failed }) => failed !== 'runtime-inconsistency') ?? failures[0]!;
  return { failed: failure.failed, results: failures };
}
