/**
 * Implements `Cluster`: stops, starts and pauses nodes, cuts links, and reads and changes files.
 *
 * Errors  a missing capability ends the case as untestable. The case is inconclusive if a kill did not end
 *         the process by a signal, or if the node still answers or has data after a wipe. A clean stop that
 *         hangs is a `timeout` if another one ends in time.
 */

import { CaseEnded, type Ending, OperationFailed, untestable } from '../endings.ts';
import type { Cluster, NodeDisk, RemoteObjects } from './cluster.ts';
import { designOf } from './design.ts';
import { avoidsKnownBug } from './known-bugs.ts';
import { perform } from './perform.ts';
import { goneEnding, probe, runningNodes, type Session } from './session.ts';

/**
 * Creates the `cluster` of one case run. The client has to forget its connections after a node was stopped or
 * paused, and after a start: the node may have ended by itself.
 */
export function makeCluster(session: Session, forgetConnections: () => void): Cluster {
  const { subject, controllers = [], zookeeper, remoteTier } = session;
  const disk = (node: number, directory?: number): NodeDisk => nodeDisk(session, node, directory);

  const stop: Cluster['stop'] = async (node, how, powerLoss) => {
    if (powerLoss && !subject.capabilities.has('powerLoss'))
      untestable('capability', 'the subject offers no powerLoss');
    const answer = await perform(subject, 'node.stop', { node, how, ...(powerLoss && { powerLoss }) }).catch(
      endIfIneffective,
    );
    forgetConnections();

    if (how === 'kill' && !answer.bySignal) {
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'not-reached',
        reason: `node ${node} should have been killed but ended by itself`,
      });
    }
    if (how === 'clean' && answer.bySignal) throw new CaseEnded(await afterHungStop(session, node));
    return answer;
  };

  const start: Cluster['start'] = async (node, config) => {
    await perform(subject, 'node.start', config ? { node, config: { ...config } } : { node }).catch(
      endIfIneffective,
    );
    forgetConnections();
    const isBroker = !controllers.includes(node) && node !== zookeeper;
    if (isBroker && !mayLackQuorum(session)) await waitUntilAnswering(session, node);
  };

  return {
    nodes: session.nodes.map((node) => node.id),
    controllers,
    ...(controllers[0] === undefined ? {} : { controller: controllers[0] }),
    ...(session.hasOwnControllers && { hasOwnControllers: true }),
    ...(session.linksCarryMetadata && { linksCarryMetadata: true }),
    ...(zookeeper === undefined ? {} : { zookeeper }),
    scaled: (ms) => session.deadlines.scaled(ms),
    waits: subject.waits ?? {},
    design: session.design ?? designOf(subject),
    burst: session.limits?.burst,
    ...(remoteTier && { remoteTier }),
    remote: remoteObjects(session),
    avoidsKnownBug: (id, part) => avoidsKnownBug(session, id, part),
    stop,
    start,
    restart: async (node, how, between) => {
      await stop(node, how);
      await between?.(disk(node));
      await start(node);
    },
    pause: async (node) => {
      await perform(subject, 'node.pause', { node }).catch(endIfIneffective);
      forgetConnections();
    },
    resume: async (node) => void (await perform(subject, 'node.resume', { node })),
    wipe: async (node) => await perform(subject, 'node.wipe', { node }).catch(endIfIneffective),
    isolate: async (node) => await isolate(session, node, true),
    rejoin: async (node) => await isolate(session, node, false),
    cut: async (from, to) => void (await perform(subject, 'link.set', { from, to, isCut: true })),
    holdResponses: async (from, to, apiKey) =>
      void (await perform(subject, 'link.set', { from, to, isCut: true, apiKey })),
    slow: async (from, to, delayMs) => void (await perform(subject, 'link.set', { from, to, delayMs })),
    mend: async (from, to) => void (await perform(subject, 'link.set', { from, to })),
    whyUnused: async (fault) => (await perform(subject, 'fault.probe', fault)).whyUnused,
    beginFault: async (fault) => {
      await perform(subject, 'fault.begin', fault).catch(endIfIneffective);
      forgetConnections();
    },
    hasStruck: async (fault) => (await perform(subject, 'fault.poll', fault)).hasStruck,
    endFault: async (fault) => (await perform(subject, 'fault.end', fault)).effect !== undefined,
    isAlive: async (node) => (await perform(subject, 'node.alive', { node })).alive,
    disk,
    failDirectory: async (node, directory) => void (await perform(subject, 'disk.fail', { node, directory })),
    mendDirectory: async (node, directory) => void (await perform(subject, 'disk.mend', { node, directory })),
  };
}

/**
 * Decides how a case ends after a clean stop has hung. It starts the node, and stops another one or this one
 * again. Only if that stop ends in time is the result a timeout: on a slow machine none does. If another node
 * is away or a link may be cut, the ending is inconclusive without that test.
 */
async function afterHungStop(session: Session, node: number): Promise<Ending> {
  const { subject, nodes, controllers = [], zookeeper = node, isStopped } = session;
  const message = `node ${node} took too long to stop cleanly and was killed (stopTimeoutMs in a subject file sets the limit)`;
  const undecided: Ending = { kind: 'inconclusive', cause: 'not-reached', reason: message };
  const others = [...nodes.map(({ id }) => id), ...controllers, zookeeper].filter((id) => id !== node);
  // A node may rightly wait for others that are away.
  if (session.mayBeCutOff?.() || others.some((id) => isStopped?.(id))) return undecided;
  const control = nodes.find(({ id }) => id !== node)?.id ?? node;
  await perform(subject, 'node.start', { node });
  const { bySignal } = await perform(subject, 'node.stop', { node: control, how: 'clean' });
  const comparison =
    control === node ? 'after a new start it stopped in time' : `node ${control} stopped in time`;
  return bySignal ? undecided : { kind: 'gone', how: 'timeout', message: `${message}; ${comparison}` };
}

const ineffective: readonly string[] = ['STILL_ANSWERS', 'ANSWERS_AGAIN', 'STILL_HAS_DATA'];

/** Ends the case as inconclusive if the error says that a fault had no effect, and otherwise rethrows it. */
function endIfIneffective(error: unknown): never {
  if (!(error instanceof OperationFailed) || !ineffective.includes(error.error.code)) throw error;
  throw new CaseEnded({ kind: 'inconclusive', cause: 'not-reached', reason: error.error.message });
}

/**
 * Whether the brokers may keep the metadata themselves and at least half of them are away. They need not
 * answer then.
 */
function mayLackQuorum(session: Session): boolean {
  const { nodes, controllers = [], zookeeper } = session;
  return (
    controllers.length === 0 && zookeeper === undefined && 2 * runningNodes(session).length <= nodes.length
  );
}

/** Cuts a node off from all others or reconnects it, by `node.isolate` or else link by link. */
async function isolate(session: Session, node: number, isCut: boolean): Promise<void> {
  const { subject, nodes, controllers = [], zookeeper } = session;
  if (subject.capabilities.has('isolate'))
    return void (await perform(subject, 'node.isolate', { node, isCut }));
  const all = [...nodes.map(({ id }) => id), ...controllers, ...(zookeeper === undefined ? [] : [zookeeper])];
  for (const other of all.filter((id) => id !== node)) {
    await perform(subject, 'link.set', { from: node, to: other, isCut });
    await perform(subject, 'link.set', { from: other, to: node, isCut });
  }
}

/** Probes a restarted node up to five times, and ends the case as `gone` if it never answers. */
async function waitUntilAnswering(session: Session, node: number): Promise<void> {
  for (let attempt = 0; attempt < 5; attempt++) {
    const liveness = await probe(session, node);
    if (liveness.alive) return;
    if (attempt === 4) throw new CaseEnded(goneEnding(liveness, `after its restart ${liveness.message}`));
    await perform(session.subject, 'time.advance', { ms: 200 });
  }
}

const remoteObjects = ({ subject }: Session): RemoteObjects => ({
  list: async (prefix = '') => (await perform(subject, 'remote.list', { prefix })).objects,
  read: async (key) => Uint8Array.fromBase64((await perform(subject, 'remote.read', { key })).bytes),
  write: async (key, bytes) =>
    void (await perform(subject, 'remote.write', { key, bytes: bytes.toBase64() })),
  remove: async (key) => void (await perform(subject, 'remote.remove', { key })),
  setDown: async (isDown) => void (await perform(subject, 'remote.set', { isDown })),
});

function nodeDisk({ subject }: Session, node: number, directory?: number): NodeDisk {
  const at = (path: string) => (directory === undefined ? { node, path } : { node, path, directory });
  return {
    list: async (path) => (await perform(subject, 'disk.list', at(path))).entries,
    read: async (path) => Uint8Array.fromBase64((await perform(subject, 'disk.read', at(path))).bytes),
    write: async (path, bytes) =>
      void (await perform(subject, 'disk.write', { ...at(path), bytes: bytes.toBase64() })),
    truncate: async (path, sizeBytes) =>
      void (await perform(subject, 'disk.truncate', { ...at(path), sizeBytes })),
    remove: async (path) => void (await perform(subject, 'disk.remove', at(path))),
  };
}
