/**
 * Waits until a simulated broker has the metadata of its cluster. A broker serves clients before it has heard
 * of the others, or of itself.
 *
 * Units   virtual milliseconds.
 */
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import type { SimCluster } from '../../reference/hosts/sim/sim-cluster.ts';

/** The first Metadata that names the controller. */
const metadataVersion = 1;
const answerMs = 5_000;
const stepMs = 50;
const mostSteps = 1_000;

/** Lets time pass until the broker lists these brokers and names a controller, or has ended. */
export function awaitKnown(cluster: SimCluster, node: number, brokers: readonly number[] = [node]): void {
  for (let step = 0; step < mostSteps && cluster.alive(node).alive && !knows(cluster, node, brokers); step++)
    cluster.advance(stepMs);
}

function knows(cluster: SimCluster, node: number, brokers: readonly number[]): boolean {
  const header = { correlationId: 1, clientId: 'ktck' };
  const payload = encodeRequest('Metadata', metadataVersion, { topics: [] }, header);
  const frame = new Uint8Array(4 + payload.length);
  new DataView(frame.buffer).setInt32(0, payload.length);
  frame.set(payload, 4);
  const connection = cluster.open(node);
  cluster.send(connection, frame);
  const received = cluster.receive(connection, answerMs);
  cluster.close(connection);
  if (!('frame' in received)) return false;
  const { body } = decodeResponse('Metadata', metadataVersion, received.frame);
  const listed = (body.brokers as readonly { readonly nodeId: number }[]).map(({ nodeId }) => nodeId);
  return brokers.every((id) => listed.includes(id)) && body.controllerId !== -1;
}
