/** Keeps records above the high watermark with the means of a client: one of three replicas is paused, and stays in the ISR. */
import type { CaseContext } from '../../case.ts';
import { controllerOf } from '../../testkit/cluster/controllers.ts';
import { partitionState } from '../../testkit/cluster/replicas.ts';

export type Roles = readonly [leader: number, other: number, paused: number];

/** Three brokers, of which the last is not the controller. */
export async function rolesOf({ client, cluster }: CaseContext): Promise<Roles> {
  const controller = await controllerOf(client);
  const paused = cluster.nodes.findLast((node) => node !== controller)!;
  const [leader, other] = cluster.nodes.filter((node) => node !== paused);
  return [leader!, other!, paused];
}

/** Returns what the steps have seen. The case is untestable if the follower has left the ISR of the topic meanwhile. */
export async function whilePaused<Seen>(
  { client, cluster, untestable }: CaseContext,
  follower: number,
  topic: string,
  steps: () => Promise<Seen>,
): Promise<Seen> {
  await cluster.pause(follower);
  const seen = await steps();
  const { isr } = await partitionState(client, topic);
  await cluster.resume(follower);
  return isr.includes(follower) ? seen : untestable('the paused follower left the ISR too early');
}
