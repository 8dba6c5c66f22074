/** Chooses the brokers for a case that cuts the link between a leader and the controller. */
import type { CaseContext } from '../../case.ts';
import { controllerOf } from './controllers.ts';

export interface RolesAroundController {
  /** The nodes that the leader must not reach. */
  readonly controllers: readonly number[];
  /** A broker whose Metadata stays current. Among equal nodes it is the controller. */
  readonly observer: number;
  readonly leader: number;
  readonly follower: number;
}

/** Ends the case as untestable if no link of the cluster is known to lead to its controller. */
export async function rolesAroundController({
  client,
  cluster,
  untestable,
}: CaseContext): Promise<RolesAroundController> {
  const active = cluster.linksCarryMetadata ? await controllerOf(client) : undefined;
  const observer = cluster.nodes.find((node) => node === active) ?? cluster.nodes[0]!;
  const controllers = observer === active ? [observer] : cluster.controllers;
  if (controllers.length === 0) untestable('no node of the cluster is known to be its controller');

  const [leader, follower] = cluster.nodes.filter((node) => node !== observer) as [number, number];
  return { controllers, observer, leader, follower };
}
