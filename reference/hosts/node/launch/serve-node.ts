/**
 * Gives a node its turns, from its start until it has stopped.
 *
 * Shape   `serveNode` resolves when the node serves. Its list of actors may change between turns.
 * Errors  what a turn throws before the node serves, and the reason of an aborted signal; a later failure is
 *         in `failed`.
 */
import { MetadataError } from '../../../cluster/metadata/record-framing.ts';
import type { Actor, Now } from '../../../core/base/actor.ts';
import { earliest, type MonotonicMs } from '../../../core/base/ids.ts';
import { type Lifecycle, NodeUnavailable } from '../../../node/broker/node.ts';
import { EventLoop } from '../ports/event-loop.ts';
import type { HostClock } from '../ports/host-clock.ts';
import type { LoadedKeySets } from '../ports/key-sets.ts';
import type { NodeNetwork } from '../ports/sockets.ts';
import type { HostedRemoteStore } from '../remote/hosted-remote-store.ts';

/** One without a state serves from the beginning and stops within `close`. */
export interface ServedNode extends Partial<Lifecycle> {
  readonly actors: readonly Actor[];
  readonly listener: Parameters<NodeNetwork['attach']>[0];
  /** The controller's listener, in a broker that is a controller too. */
  readonly controllerListener?: Parameters<NodeNetwork['attach']>[0] | undefined;
  close(now: Now): void;
}

export interface Serving {
  readonly failed: Promise<Error>;
  readonly loop: EventLoop;
  /** Others take over what it leads; then it ends. */
  stop(): Promise<void>;
  /** Ends at once: no other node is told, and no file is written or closed. */
  kill(): Promise<void>;
}

export interface ServeOptions {
  /** The network of the controller's listener, if the node has one beside that for clients. */
  readonly controllerNetwork?: NodeNetwork | undefined;
  readonly remoteStore?: HostedRemoteStore | undefined;
  readonly keySets?: LoadedKeySets | undefined;
  /** Stops a node that does not serve yet. */
  readonly signal?: AbortSignal | undefined;
}

export async function serveNode(
  node: ServedNode,
  network: NodeNetwork,
  clock: HostClock,
  { controllerNetwork, remoteStore, keySets, signal }: ServeOptions = {},
): Promise<Serving> {
  const networks = controllerNetwork === undefined ? [network] : [network, controllerNetwork];
  const shutdown = async (): Promise<void> => {
    keySets?.close();
    const closed = remoteStore?.close();
    for (const one of networks) await one.shutdown();
    await closed;
  };
  const state = (): string => node.state ?? 'running';
  const waiting = new Map<string, () => void>();
  const reached = (wanted: string): Promise<void> =>
    new Promise((done) => {
      if (state() === wanted) done();
      else waiting.set(wanted, done);
    });
  let fail: (error: Error) => void = () => undefined;
  const failed = new Promise<Error>((resolveFailed) => {
    fail = resolveFailed;
  });
  const guarded = together(node, (error) => {
    loop.stop();
    void shutdown();
    fail(error);
  });
  const flush = (): boolean => {
    let moved = false;
    for (const one of networks) if (one.flush()) moved = true;
    waiting.get(state())?.();
    return moved;
  };
  const loop: EventLoop = new EventLoop([guarded], flush, clock);
  network.attach(
    node.listener,
    () => loop.run(),
    () => node.accepts ?? state() === 'running',
  );
  if (node.controllerListener !== undefined)
    controllerNetwork?.attach(node.controllerListener, () => loop.run());
  remoteStore?.attach(() => loop.run());
  const end = async (): Promise<void> => {
    if (node.stop !== undefined) {
      const isDone = reached('stopped');
      node.stop(clock.now());
      loop.run();
      await Promise.race([isDone, failed]);
    }
    await shutdown();
    loop.stop();
    node.close(clock.now());
  };
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => {
    stopped ??= end();
    return stopped;
  };
  const kill = (): Promise<void> => {
    loop.stop();
    stopped ??= shutdown();
    return stopped;
  };
  const serves = reached('running');
  loop.run();
  const failure = await Promise.race([serves, failed, aborted(signal)]);
  if (failure === undefined) return { failed, loop, stop, kill };
  // A node that was refused gives its directories back, so that this process can try again.
  if (failure === 'aborted') await stop();
  else if (failure instanceof MetadataError || failure instanceof NodeUnavailable) node.close(clock.now());
  throw failure === 'aborted' ? signal?.reason : failure;
}

const aborted = (signal: AbortSignal | undefined): Promise<'aborted'> =>
  new Promise((done) => {
    if (signal?.aborted) done('aborted');
    signal?.addEventListener('abort', () => done('aborted'), { once: true });
  });

/** All actors of the node as one. A turn that throws ends the node: its state cannot be trusted any more. */
const together = (node: ServedNode, failed: (error: Error) => void): Actor => ({
  name: 'node',
  hasMail: () => node.actors.some((actor) => actor.hasMail()),
  nextDeadline() {
    let nearest: MonotonicMs | undefined;
    for (const actor of node.actors) nearest = earliest(nearest, actor.nextDeadline());
    return nearest;
  },
  turn(now) {
    try {
      for (const actor of node.actors) {
        const deadline = actor.nextDeadline();
        if (actor.hasMail() || (deadline !== undefined && deadline <= now.monotonicMs)) actor.turn(now);
      }
    } catch (error) {
      failed(error instanceof Error ? error : new Error(String(error)));
    }
  },
});
