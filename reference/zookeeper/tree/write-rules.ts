/**
 * Which write is allowed, and what it changes.
 *
 * Shape   one pure function for each operation. They check in ZooKeeper's order, which decides the error when
 *         several apply.
 * Errors  `ZkErrorName` as the value.
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server/PrepRequestProcessor.java#pRequest2Txn
 */
import { ANY_VERSION, type ZkCheck, type ZkErrorName, type ZkWrite } from '../api/zookeeper.ts';
import { isValidPath, parentOf } from './paths.ts';
import { CONTAINER_OWNER, RESERVED_PATHS, sessionOf, type ZnodeChange, type Znodes } from './znodes.ts';

/** An operation that the server does not carry out, whatever the znodes are. */
export interface RefusedOperation {
  readonly op: 'refused';
  readonly failed: ZkErrorName;
  /** The feature that the operation needs, if Apache ZooKeeper has it and this server does not. */
  readonly lacks?: string;
}

/** What can stand in a multi. */
export type Operation = ZkWrite | ZkCheck | RefusedOperation;

/** The change of a write; `undefined` for a check that succeeds. */
export function changeOf(
  operation: Operation,
  znodes: Znodes,
  sessionId: bigint,
): ZnodeChange | undefined | ZkErrorName {
  if (operation.op === 'refused') return operation.failed;
  if (operation.op === 'create') return creation(operation, znodes, sessionId);
  if (operation.op === 'delete') return deletion(operation, znodes);
  const { path, version } = operation;
  if (!isValidPath(path)) return 'bad-arguments';
  const refused = versionError(path, version, znodes);
  if (refused !== undefined) return refused;
  return operation.op === 'setData' ? { change: 'setData', path, data: operation.data } : undefined;
}

const SEQUENCE_DIGITS = 10;

function creation(
  { path: asked, data, mode }: ZkWrite & { op: 'create' },
  znodes: Znodes,
  sessionId: bigint,
): ZnodeChange | ZkErrorName {
  if (!asked.includes('/') || asked.includes('\0')) return 'bad-arguments';
  const parent = znodes.get(parentOf(asked));
  if (parent === undefined) return 'no-node';
  const isSequential = mode.endsWith('-sequential');
  const path = isSequential ? asked + `${parent.childrenCreated}`.padStart(SEQUENCE_DIGITS, '0') : asked;
  if (!isValidPath(path)) return 'bad-arguments';
  if (znodes.get(path) !== undefined) return 'node-exists'; // ZKT-003
  if (sessionOf(parent) !== 0n) return 'no-children-for-ephemerals';
  if (mode === 'container') return { change: 'create', path, data, ephemeralOwner: CONTAINER_OWNER };
  return { change: 'create', path, data, ephemeralOwner: mode.startsWith('ephemeral') ? sessionId : 0n };
}

function deletion({ path, version }: ZkWrite & { op: 'delete' }, znodes: Znodes): ZnodeChange | ZkErrorName {
  if (!path.includes('/') || path.includes('\0') || RESERVED_PATHS.includes(path)) return 'bad-arguments';
  const refused = versionError(path, version, znodes);
  if (refused !== undefined) return refused;
  return znodes.get(path)!.children.size > 0 ? 'not-empty' : { change: 'delete', path };
}

function versionError(path: string, version: number, znodes: Znodes): ZkErrorName | undefined {
  const znode = znodes.get(path);
  if (znode === undefined) return 'no-node';
  return version === ANY_VERSION || version === znode.version ? undefined : 'bad-version'; // ZKT-002
}
