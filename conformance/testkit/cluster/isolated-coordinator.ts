/**
 * Cuts a coordinator off from the other brokers, so that it cannot replicate its changes. That also works
 * where brokers are their own controllers.
 */
import type { CaseContext } from '../../case.ts';
import { lagTimeOf } from './held-followers.ts';
import { topicNamed } from './metadata.ts';

export interface Isolation {
  /**
   * Returns `hasEffect`: whether a change took effect during the isolation. That is a bug only if the
   * coordinator had an in-sync follower to wait for. Otherwise it makes the case untestable.
   */
  judged(hasEffect: boolean): Promise<boolean>;
  end(): Promise<void>;
}

/** Cuts the links from this broker to the others. It keeps its state in `internalTopic`, if that exists. */
export async function isolateCoordinator(
  context: CaseContext,
  node: number,
  internalTopic: string,
): Promise<Isolation> {
  const { client, cluster, untestable } = context;
  const nowMs = async (): Promise<number> => (await client.now()).monotonicMs;
  const hasFollowers = await leadsWithFollowers(context, node, internalTopic);
  const lagTimeMs = await lagTimeOf(context);
  // The followers keep their place in the ISR for most of the lag time.
  const inSyncUntilMs = (await nowMs()) + lagTimeMs / 2;
  const others = cluster.nodes.filter((other) => other !== node);
  for (const other of others) await cluster.cut(node, other);

  return {
    async judged(hasEffect) {
      if (hasEffect && (!hasFollowers || (await nowMs()) > inSyncUntilMs))
        untestable('the coordinator goes on alone, and Metadata shows no follower that it must wait for');
      return hasEffect;
    },
    async end() {
      for (const other of others) await cluster.mend(node, other);
    },
  };
}

/** Whether the broker leads partitions of the topic, and each has a follower in its ISR. */
async function leadsWithFollowers({ client }: CaseContext, node: number, topic: string): Promise<boolean> {
  const version = client.version('Metadata', 12);
  const all = await client.call('Metadata', version, { topics: version === 0 ? [] : null });
  const led = topicNamed(all, topic)?.partitions.filter(({ leaderId }) => leaderId === node) ?? [];
  return led.length > 0 && led.every(({ isrNodes }) => isrNodes.length > 1);
}
