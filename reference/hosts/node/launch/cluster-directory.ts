/**
 * The directory of a whole cluster, with `node-1`, `node-2` … in it: whether it fits the cluster that is to
 * start.
 *
 * Shape   functions that only read. They run before any node does, because a node that starts changes its
 *         files.
 * Errors  `StartRefused` with a sentence.
 */
import fs from 'node:fs';
import { join, resolve } from 'node:path';
import { metadataLogIn, previewLog } from '../../../cluster/quorum/preview-log.ts';
import { readQuorumState } from '../../../cluster/quorum/quorum-state.ts';
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { peek } from '../../../node/broker/identity.ts';
import { checkStoredState } from '../../../node/broker/stored-state.ts';
import { META_PROPERTIES, readMetaProperties } from '../../../storage/directories/meta-properties.ts';
import { nodeCompression } from '../ports/compression.ts';
import { nodeDigest } from '../ports/digest.ts';
import { nodeDisk } from '../ports/node-disk.ts';
import { nodeDirectory, storedNodes } from './node-directory.ts';
import { StartRefused, sentence } from './start-refused.ts';

const refuse = (words: string): never => {
  throw new StartRefused('data', sentence(words));
};

/** The directories of the nodes that have run here. */
function nodeDirectories(directory: string): string[] {
  if (fs.existsSync(join(directory, META_PROPERTIES)))
    refuse(
      `${directory} is the log directory of one node, not of a cluster: start this node alone, or name another directory`,
    );
  return storedNodes(directory).map((id) => nodeDirectory(resolve(directory), id));
}

/** Refuses a directory that a cluster in ZooKeeper mode must not open. */
export function checkZkDirectory(directory: string): void {
  const ofKRaft = nodeDirectories(directory).find(
    (path) => peek(() => readMetaProperties(nodeDisk('/'), path))?.version === 1,
  );
  if (ofKRaft !== undefined)
    refuse(`${ofKRaft} was formatted for KRaft mode: leave out --mode zk, or name another directory`);
}

/**
 * Refuses a directory that a cluster with these controllers must not open. Returns the ports of the voters
 * that are in the metadata log: nobody looks for them elsewhere.
 */
export function checkKRaftDirectory(
  directory: string,
  controllerIds: readonly number[],
  config: BrokerConfig,
): ReadonlyMap<number, number> {
  const ports = { disk: nodeDisk('/'), digest: nodeDigest(), compression: nodeCompression() };
  const all = nodeDirectories(directory);
  for (const path of all) {
    const error = checkStoredState({ ports, config, directories: [path] }, path);
    if (error !== undefined) refuse(error.refused);
  }
  const withLog = all.filter((path) => fs.existsSync(metadataLogIn(path)));
  const own = controllerIds
    .map((id) => nodeDirectory(resolve(directory), id))
    .filter((path) => withLog.includes(path));
  const [known] = [...own, ...withLog];
  if (known === undefined) return new Map();
  const { voters } = previewLog(ports, known);
  const stored = voters?.ids ?? staticVoters(known) ?? controllerIds;
  const shared = stored.filter((id) => controllerIds.includes(id)).length;
  // New controllers have no metadata, and the brokers would give up all their logs.
  if (voters === undefined ? shared !== stored.length || shared !== controllerIds.length : shared === 0)
    refuse(
      `the controllers of ${directory} are the nodes ${stored.join(', ')}, not ${controllerIds.join(', ')}: start it with as many brokers and controllers as before`,
    );
  if (own.length === 0)
    refuse(
      `${directory} has data of brokers, and no metadata log of a controller (node ${stored.join(', ')}): restore it, or name another directory`,
    );
  return new Map(voters?.voters.flatMap(({ id, endpoints: [first] }) => (first ? [[id, first.port]] : [])));
}

function staticVoters(directory: string): readonly number[] | undefined {
  const state = peek(() => readQuorumState(nodeDisk('/'), metadataLogIn(directory)));
  return state === undefined || 'refused' in state || state.voters?.length === 0 ? undefined : state.voters;
}
