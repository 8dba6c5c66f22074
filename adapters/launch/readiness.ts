/**
 * Waits until a node that was started serves clients, and finds out whether a cluster is healthy.
 *
 * Units   times are real milliseconds.
 * Errors  `START_REFUSED` for a node that ends before it answers, with its last output.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Login } from '../../conformance/driver/security/access.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { Endpoint } from '../common/endpoint.ts';
import { Refused } from '../common/subject.ts';
import { brokersIn, metadataAt, NoMetadata, securityError, Unreadable } from '../tcp/discover.ts';
import { hostAndPort, type TcpAddress } from '../tcp/tcp-address.ts';
import { type OwnNode, withOutput } from './own-node.ts';

const pollMs = 50;
const longestPollMs = 250;
const answerTimeoutMs = 2_000;
/** A node may register its handlers after it has begun to listen. */
const withoutMetadataMs = 1_000;

export interface AwaitedNode {
  readonly node: OwnNode;
  readonly listen: TcpAddress;
  /** The address for which its certificate is made, if that is not `listen`. */
  readonly advertised?: TcpAddress | undefined;
  readonly login: Login;
  readonly timeoutMs: number;
  /**
   * Says what the node's Metadata still lacks, as the end of a sentence. It returns `undefined` if the node
   * is ready.
   */
  readonly lack: (brokers: readonly NodeAddress[], clusterId: string | undefined) => string | undefined;
  /** Ends the wait when another node has failed. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Polls the node's Metadata until it lacks nothing, and returns its brokers. After a timeout it returns a
 * sentence that says why the node was not ready. Throws if the node ends, or does not offer Metadata.
 */
export async function untilReady(awaited: AwaitedNode): Promise<NodeAddress[] | string> {
  const { node, listen, advertised, login, timeoutMs, lack, signal } = awaited;
  const deadline = performance.now() + timeoutMs;
  const where = hostAndPort(listen);
  let withoutMetadataSince: number | undefined;

  for (;;) {
    const address = node.announced() ?? listen;
    const endpoint = { ...(advertised ? { ...advertised, via: address } : address), ...login };
    const answer = await metadataAt(endpoint, answerTimeoutMs).catch((error: Error) => error);
    const brokers = answer instanceof Error ? undefined : brokersIn(answer);
    await requireRunning(node, where);

    if (answer instanceof NoMetadata) {
      withoutMetadataSince ??= performance.now();
      if (performance.now() - withoutMetadataSince > withoutMetadataMs)
        throw new Refused('START_REFUSED', `${node.name} at ${answer.message}`);
    }

    const clusterId = answer instanceof Error ? undefined : (answer.clusterId as string | null | undefined);
    const lacking = brokers && lack(brokers, clusterId || undefined);
    if (brokers && lacking === undefined) return brokers;

    if (performance.now() > deadline || signal?.aborted) {
      const limit = `${timeoutMs / 1000} s (readyTimeoutMs)`;
      const cause =
        answer instanceof Error && !signal?.aborted ? await securityError(endpoint, answer) : undefined;
      if (cause !== undefined) return `${node.name} is running, but ${cause}`;
      if (answer instanceof Unreadable) return withOutput(`${node.name} at ${answer.message}`, node);
      const why = brokers
        ? `answers on ${where}, but after ${limit} its Metadata ${lacking}`
        : `is running, but did not answer on ${where} within ${limit}`;
      return withOutput(`${node.name} ${why}.`, node);
    }
    await pauseSince(deadline - timeoutMs);
  }
}

/** Pauses between two polls, the longer the older the wait is. A killed node may wait for its old session. */
const pauseSince = (beganMs: number): Promise<void> =>
  sleep(Math.min(longestPollMs, Math.max(pollMs, (performance.now() - beganMs) / 4)));

async function requireRunning(node: OwnNode, where: string): Promise<void> {
  const how = await node.end();
  if (how === undefined) return;
  if (how.startsWith('cannot')) throw new Refused('START_REFUSED', `${node.name} ${how}.`);
  const ofDaemon =
    ' It must stay in the foreground. If it has started a daemon, that process may be left running.';
  const why = `${node.name} ${how} before ${where} answered.${node.hasExitedWithZero ? ofDaemon : ''}`;
  throw new Refused('START_REFUSED', withOutput(why, node));
}

/**
 * Polls until `serves` accepts the node's address. After a timeout it returns the reason. Throws if the node
 * ends.
 */
export async function untilServing(
  { node, listen, timeoutMs, signal }: Omit<AwaitedNode, 'login' | 'lack'>,
  serves: (address: TcpAddress) => Promise<boolean>,
): Promise<string | undefined> {
  const deadline = performance.now() + timeoutMs;
  const where = hostAndPort(listen);
  for (;;) {
    const isReady = await serves(listen);
    await requireRunning(node, where);
    if (isReady) return undefined;
    if (performance.now() > deadline || signal?.aborted) {
      const why = `is running, but did not answer on ${where} (KTCK_LISTEN) within ${timeoutMs / 1000} s (readyTimeoutMs)`;
      return withOutput(`${node.name} ${why}.`, node);
    }
    await pauseSince(deadline - timeoutMs);
  }
}

/**
 * Whether, within the time, each node names all brokers, and each partition has a leader and all its replicas
 * in sync.
 */
export async function becomesHealthy(
  nodes: readonly Endpoint[],
  login: Login,
  withinMs: number,
): Promise<boolean> {
  const deadline = performance.now() + withinMs;
  for (;;) {
    const views = nodes.map(
      async (node) => await metadataAt({ ...node, ...login }, answerTimeoutMs, 'all topics'),
    );
    const answers = await Promise.all(views).catch(() => undefined);
    if (answers?.every((answer) => isHealthy(answer, nodes.length))) return true;
    if (performance.now() > deadline) return false;
    await sleep(4 * pollMs);
  }
}

/** Whether Metadata names so many brokers, and each partition has a leader and all its replicas in sync. */
function isHealthy(metadata: Tree, brokers: number): boolean {
  const partitions = (metadata.topics as readonly Tree[]).flatMap((topic) => topic.partitions as Tree[]);
  const isInSync = ({ leaderId, replicaNodes, isrNodes }: Tree): boolean =>
    (leaderId as number) >= 0 && (isrNodes as number[]).length >= (replicaNodes as number[]).length;
  return brokersIn(metadata).length === brokers && partitions.every(isInSync);
}
