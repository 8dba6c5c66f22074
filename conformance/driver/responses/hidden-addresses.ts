/**
 * Behind a proxy: a response with the address of a broker that the proxy hides ends its case, whatever the
 * case is about.
 */
import type { Tree } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';
import { CaseEnded } from '../endings.ts';
import type { NodeAddress } from '../subject/operations.ts';

/** The rows with a port, at any depth, each with its path. */
const addressesIn = (row: Tree, path: string): (readonly [path: string, row: Tree])[] =>
  typeof row?.port === 'number'
    ? [[path, row]]
    : Object.entries(typeof row === 'object' ? (row ?? {}) : {}).flatMap(([key, value]) =>
        asList(value).flatMap((each, at) => addressesIn(each, `${path}${key}[${at}].`)),
      );

/** Ends the case with a violation of META-036 if the response has the port of a broker behind the proxy. */
export function refuseHiddenAddresses(request: string, response: Tree, hidden: readonly NodeAddress[]): void {
  for (const [path, { host, port }] of addressesIn(response, '')) {
    // The runner starts these brokers on this machine, so a port identifies one under any host name.
    const broker = hidden.find((each) => each.port === port);
    if (!broker) continue;
    const message = `the response to ${request} has ${host}:${port} in ${path}port, which is the address of broker ${broker.id} behind the proxy`;
    throw new CaseEnded({
      kind: 'unexpected',
      diagnosis: 'hidden-address',
      requirement: 'META-036',
      message,
    });
  }
}
