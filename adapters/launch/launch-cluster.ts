/**
 * Launches a cluster from the user's subject file, and removes it again.
 *
 * A test kills nodes, cuts the network between them and wipes their disks, so it needs a cluster that belongs
 * to ktck. The broker can be any implementation of Kafka: ktck knows neither its files nor the protocol
 * between its nodes. It only has a command that starts one node, and tells that node its id, its ports and
 * its directory in environment variables. Everything else it learns as a client does, from Metadata.
 *
 *                           ktck, as a client
 *                 ┌─────────────────┼─────────────────┐          KTCK_LISTEN
 *              node 1 ── proxy ── node 2 ── proxy ── node 3      KTCK_NODES_PEER; ktck cuts links at the proxies
 *                 │                 │                 │
 *              node-1/           node-2/           node-3/       KTCK_DATA_DIR
 *
 * The invariant is: a test gets a cluster only when every node serves and lists all brokers, and the cluster
 * has no data of the user. Nothing of it outlives ktck. Each node runs in a process group of its own, and if
 * a signal ends ktck, even SIGKILL, a small shell process kills these groups and removes the directories.
 *
 * The parts follow one cluster: it is launched (1), the first one of a run is proven empty (2), and it is
 * discarded (3). In between, `running-cluster.ts` injects the faults of the tests. A signal may miss a broker
 * that a script has detached, and a node may bypass its proxy. So a stop, kill or pause counts only when the
 * node no longer responds, and a cut only when it keeps a write from succeeding. A node that exits by itself
 * has crashed, even if the cluster survives that (`exit-detection.ts`). `cluster-provider.ts` decides whether
 * the next test gets the same cluster or a new one.
 *
 * Units   times are real milliseconds.
 * Errors  `START_REFUSED` for a node that ends before it answers, `SubjectUnavailable` for one that is not
 *         ready in time.
 */
import { mkdirSync } from 'node:fs';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { tryToRemove } from '../../reference/hosts/node/launch/remove-directory.ts';
import { type CheckOptions, contentOf, refusalText } from '../common/foreign-topics.ts';
import { Links } from '../common/links.ts';
import { Refused } from '../common/subject.ts';
import { routed } from '../tcp/address-mapping.ts';
import { askOnce, isListening } from '../tcp/discover.ts';
import { permittedAddresses } from '../tcp/tcp-adapter.ts';
import { hostAndPort } from '../tcp/tcp-address.ts';
import { allEnded } from './backing-members.ts';
import type { ClusterMember } from './cluster-member.ts';
import { planCluster } from './cluster-plan.ts';
import { CommandedNode } from './commanded-node.ts';
import { hasKafkaPeers, statedAddresses } from './launch-options.ts';
import { type ClusterRequest, RunningCluster } from './running-cluster.ts';

// ── 1. A cluster is launched ──

/**
 * Starts a cluster, and returns it when it is ready. After a failure it removes what it has started, and
 * throws. `onPlanned` gets the cluster before its first node starts, so that an interrupted run can discard
 * it.
 */
export async function launchCluster(
  request: ClusterRequest,
  onPlanned?: (cluster: RunningCluster) => void,
): Promise<RunningCluster> {
  // A broker that already listens at one of the addresses would be mistaken for a node, and may be the
  // user's.
  await requireUnusedAddresses(request);

  // Each node gets an id, free ports and an empty directory. If tests may cut the network, the nodes are told
  // the ports of proxies in place of each other's ports.
  const links = linksFor(request);
  const cluster = new RunningCluster(request, await planCluster(request, links), links);

  try {
    onPlanned?.(cluster);
    if (request.isProvenEmpty) await cluster.permitWipes();
    const beganMs = performance.now();

    // The services that the nodes need, such as ZooKeeper or an object store, start first.
    await startServices(cluster);

    // All nodes start at once, because a node of a quorum cannot become ready without the others.
    const nodes = [...cluster.backing.initialControllers, ...cluster.members];
    await allEnded(nodes.map(async (node) => await node.start(request.config)));

    // An open port does not show that a broker has joined. It has when its Metadata lists all brokers.
    const brokers = await untilAllReady(cluster);

    // A broker may choose its own id, so each is matched with its process by the address that it advertises.
    await cluster.recordBrokers(brokers);
    cluster.startMs = performance.now() - beganMs;

    // A start script need not sync the files that it formats, and a later power loss must not remove them.
    await Promise.all(nodes.map(async (node) => await node.syncFormat()));
    return cluster;
  } catch (error) {
    await discardCluster(cluster, 'kill').catch(() => undefined); // The failure of the start says more.
    throw error;
  }
}

/** Throws if something listens at an address that the user has fixed for a node or a service. */
async function requireUnusedAddresses({ options, addresses, allowRemote }: ClusterRequest): Promise<void> {
  const stated = statedAddresses(options).flatMap((each) =>
    permittedAddresses(`tcp:${each}`, { allowRemote }),
  );
  for (const address of [...addresses, ...stated]) {
    if (!(await isListening(address))) continue;
    const where = hostAndPort(address);
    throw new Refused(
      'START_REFUSED',
      `Something already listens on ${where}, where ktck should start a node: stop it, or test it as it is with tcp:${where}.`,
    );
  }
}

/** Creates the links between the nodes, if there are several nodes and the subject file allows cuts. */
function linksFor({ options, size, controllers }: ClusterRequest): Links | undefined {
  const hasLinks = options.control.includes('partition') && (size + controllers > 1 || options.zookeeper);
  return hasLinks ? new Links(hasKafkaPeers(options) ? 'kafka' : 'any protocol') : undefined;
}

/**
 * Removes the remains of an earlier cluster with the reset command, if there is one, and starts the services.
 */
async function startServices(cluster: RunningCluster): Promise<void> {
  const [resetter] = resettableNodes(cluster);
  await resetter?.reset();

  const { remoteDir } = cluster.members[0]!.plan;
  if (remoteDir !== undefined) mkdirSync(remoteDir, { recursive: true });
  await cluster.backing.startServices();
  resetter?.resetAtExit();
}

/**
 * Waits until the controllers listen and each broker lists all brokers, and returns that list. The first node
 * that fails ends the waits for the others.
 */
async function untilAllReady(cluster: RunningCluster): Promise<NodeAddress[]> {
  const { backing, members, identities } = cluster;
  const failed = new AbortController();

  const controllers = backing.initialControllers.map(
    async (member) => await backing.untilReady(member, failed.signal),
  );
  const brokers = members.map(async (member) => {
    const listed = await cluster.pollMetadata(member, {
      timeoutMs: member.readyMs,
      signal: failed.signal,
      lack(named, clusterId) {
        identities.noteClusterId(member, clusterId);
        return identities.whyIncomplete(named);
      },
    });
    if (typeof listed === 'string') throw new SubjectUnavailable(listed);
    member.state = 'running';
    return listed;
  });

  const [[listed]] = await Promise.all([Promise.all(brokers), ...controllers]).finally(() => failed.abort());
  return listed!;
}

// ── 2. The first cluster of a run is proven empty ──
//
// The command may ignore its empty directory, and start a broker on the user's own data. Tests would destroy
// that data. So the run begins only if no topic has a record, and no wipe command runs until then, however
// ktck ends.

/** Permits wipes if the cluster has no records. Otherwise, also if that is unknown, stops it and throws. */
export async function requireEmpty(cluster: RunningCluster, checkOptions: CheckOptions): Promise<void> {
  const { login, options } = cluster.request;
  const brokers = cluster.brokers.map(
    (each) => [each.id, askOnce.bind(null, routed({ ...each, ...login }, cluster.routing))] as const,
  );
  const content = await contentOf(new Map(brokers), checkOptions);
  if (content.kind === 'empty') return await cluster.permitWipes();

  await discardCluster(cluster, 'clean').catch(() => undefined); // The refusal says more.
  const refusal = refusalText(content, 'commands' in options ? 'commands' : 'launch');
  const exits = cluster.exits.map(({ node, how }) => `Node ${node} has ended by itself: ${how}`);
  throw new SubjectUnavailable([refusal, ...exits].join('\n'));
}

// ── 3. A cluster is discarded ──

/** The time for a clean stop. When all nodes stop at once, each may time out waiting for a successor. */
const discardMs = 1_000;

/**
 * Ends all nodes and services, and removes their data. If they are not proven empty, only ktck's folders go.
 */
export async function discardCluster(cluster: RunningCluster, how: 'clean' | 'kill'): Promise<void> {
  const { activeFaults, backing, links, serviceLinks, members, request } = cluster;
  for (const fault of activeFaults.values()) await fault.abandon?.();

  try {
    await endNodes(cluster, how).finally(async () => await backing.stopServices());
  } finally {
    for (const each of [links, ...serviceLinks.values()]) each?.close();
    for (const { node } of [...members, ...backing.all]) node.log.file?.flush();
    // The removal of the run's directory warns about files that stay.
    tryToRemove(request.directory);
  }
}

/** Stops and wipes all brokers and controllers, with the reset command if there is one. */
async function endNodes(cluster: RunningCluster, how: 'clean' | 'kill'): Promise<void> {
  const { nodes, backing, request } = cluster;
  const resettable = resettableNodes(cluster);
  // A node that cannot be resumed or cannot rejoin must still end.
  await Promise.allSettled(nodes.flatMap((member) => [member.resume(), member.isolate(false)]));

  const end = async (member: ClusterMember): Promise<void> => {
    const { node, plan } = member;
    if (!cluster.mayWipe) return void (await member.stop(how));
    if (node instanceof CommandedNode && !node.isRunning && (await isListening(plan.listen)))
      await node.killAgain().catch(() => undefined); // The port may belong to a proxy.

    const isOnlyNode = nodes.length + Number(backing.zookeeper !== undefined) === 1;
    if (isOnlyNode) await member.stop(how);
    else await member.stop('commands' in request.options ? 'kill' : how, discardMs);
    await node.wipe?.();
  };

  if (resettable.length === 0) await allEnded(nodes.map(end));
  await resettable[0]?.reset();
  for (const node of resettable) await node.forget();
}

/**
 * Returns the brokers and controllers if the subject file has a reset command, and otherwise no nodes. That
 * command removes the whole cluster, as `docker compose down` does, so one node runs it for all.
 */
function resettableNodes({ request: { options }, nodes }: RunningCluster): CommandedNode[] {
  const hasReset = 'commands' in options && options.commands.reset !== undefined;
  return hasReset ? nodes.map(({ node }) => node as CommandedNode) : [];
}
