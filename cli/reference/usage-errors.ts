/** Finds flags of `ktck reference` that do not fit together. Each message says what to change. */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { BOOTSTRAP_SERVERS, joins, MIGRATION, migrates, type ReferenceFlags } from './flags.ts';

const MOST_BROKERS = 9;

/** Says why the flags of `ktck reference` do not fit together, if they do not. */
export const usageError = (flags: ReferenceFlags): string | undefined =>
  mutantError(flags) ?? (flags.mode === 'zk' ? zkUsageError(flags) : kraftUsageError(flags));

/** Refuses `--mutant` where the nodes may be child processes, which would run without the bug. */
function mutantError({
  mutant,
  mode,
  brokers,
  controllers,
  combined,
  controller,
}: ReferenceFlags): string | undefined {
  const isOneNode =
    mode !== 'zk' && brokers === 1 && controllers === 1 && (!combined || controller !== undefined);
  return mutant === undefined || isOneNode
    ? undefined
    : `--mutant changes one node in KRaft mode: start each node by itself, as the script of ${asTyped('ktck init cluster')} does.`;
}

/** Says which flags do not fit together in KRaft mode. */
function kraftUsageError(flags: ReferenceFlags): string | undefined {
  const { mode, brokers, controllers, controller, data, nodeId, zookeeper } = flags;
  if (mode !== 'kraft') return `There is no mode ${mode}: use --mode kraft or --mode zk.`;
  if (migrates(flags)) return migrationError(flags);
  if (zookeeper !== undefined) return `--zookeeper needs --mode zk, or ${MIGRATION}=true.`;
  if (brokers < 1 || brokers > MOST_BROKERS)
    return `There can be 1 to ${MOST_BROKERS} brokers, not ${brokers}.`;
  if (controllers < 1 || controllers > MOST_BROKERS)
    return `There can be 1 to ${MOST_BROKERS} controllers, not ${controllers}.`;
  const isCluster = brokers > 1 || controllers > 1;
  if (isCluster && data.length > 1)
    return 'Each node of a cluster has its directory below the given one: name --data once.';
  if (isCluster && (controller !== undefined || nodeId !== 1))
    return 'With --brokers and --controllers the node ids count from 1: leave out --node-id and --controller.';
  const ids = controller?.map(({ id }) => id) ?? [];
  if (new Set(ids).size < ids.length) return 'Each --controller needs an id of its own.';
  return voterError(flags, isCluster);
}

/** Says what is wrong with the flags for a quorum whose voters can change. */
function voterError(flags: ReferenceFlags, isCluster: boolean): string | undefined {
  const { controller = [], nodeId, standalone = false } = flags;
  if (!standalone && !joins(flags)) return undefined;
  if (isCluster)
    return `With --brokers and --controllers the voters are known: leave out --standalone and ${BOOTSTRAP_SERVERS}.`;
  if (controller.some(({ id }) => id !== nodeId))
    return 'The voters are in the log: --controller can only have the id and the address of this node.';
  return standalone && controller.length === 0
    ? '--standalone needs --controller with the id and the address of this node.'
    : undefined;
}

/**
 * Says what is wrong with the flags of a controller that migrates. A broker in KRaft mode does not have the
 * setting any more.
 */
function migrationError({
  combined,
  controller,
  nodeId,
  release,
  zookeeper,
}: ReferenceFlags): string | undefined {
  if (release !== '3.9.2') return `Only release 3.9 can migrate from ZooKeeper: use --release 3.9.`;
  if (controller?.some(({ id }) => id === nodeId) !== true || combined === true)
    return `${MIGRATION} is for a controller that is not a broker: name it with --controller, and its id with --node-id.`;
  return zookeeper === undefined ? `${MIGRATION} needs --zookeeper.` : undefined;
}

/** Says which flags do not fit together in ZooKeeper mode. */
function zkUsageError(flags: ReferenceFlags): string | undefined {
  const { brokers, controllers, controller, combined, data, nodeId, release, zookeeper } = flags;
  const isOne = brokers === 1 && zookeeper !== undefined;
  if (migrates(flags) && (!isOne || controller === undefined))
    return `${MIGRATION} needs the address of ZooKeeper and those of the KRaft controllers: use --zookeeper and --controller.`;
  if ((controller !== undefined && !migrates(flags)) || controllers !== 1 || combined === true)
    return 'In ZooKeeper mode the brokers elect their controller: leave out --controller, --controllers and --combined.';
  if (release === newestRelease) return 'Release 4.3 has no ZooKeeper mode: use --release 3.9.';
  if (brokers > MOST_BROKERS) return `There can be 1 to ${MOST_BROKERS} brokers, not ${brokers}.`;
  if (brokers === 0 && flags.remote !== undefined)
    return 'ZooKeeper alone has no remote tier: leave out --remote.';
  if (!isOne && data.length > 1) return 'A cluster has one directory: name --data once.';
  if (!isOne && nodeId !== 1) return 'Without --zookeeper the node ids count from 1: leave out --node-id.';
  return undefined;
}
