/**
 * Finds the nodes of a cluster by ApiVersions and Metadata, and connects to each advertised listener.
 *
 * Units   `answerTimeoutMs` is the timeout of one response.
 * Errors  `SubjectUnavailable`: nothing listens, no answer, or a listener that clients could not reach, each
 *         with the next step.
 * Source  KIP-35.
 */

import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { flexibleApiVersions } from '../../conformance/driver/subject/session.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import { featureTexts } from '../../spec/features/features.ts';
import { nextStageText, stages } from '../../spec/features/stages.ts';
import type { Endpoint } from '../common/endpoint.ts';
import { answerTo, type Question } from '../common/question.ts';
import { connected, socketOperations } from '../common/sockets.ts';
import { Refused } from '../common/subject.ts';
import {
  endpointText,
  mappingOf,
  mappingText,
  type Routing,
  routed,
  whyAmbiguous,
} from './address-mapping.ts';
import { securityHint } from './secured-listener.ts';
import { hostAndPort, isPermitted, type TcpAddress } from './tcp-address.ts';

const bootstrapNode = -1;
/** The newest version that the specification defines. */
const newestMetadata = 13;
const hintTimeoutMs = 2_000;

/** Returns the nodes that the first answering address of the list names, sorted by id. */
export async function discoverNodes(
  bootstrap: readonly Endpoint[],
  routing: Routing,
): Promise<NodeAddress[]> {
  const errors: Error[] = [];
  for (const address of bootstrap) {
    const metadata = await metadataAt(address, 15_000).catch(async (error: Error) => {
      const cause = await securityError(address, error);
      errors.push(cause === undefined ? error : new SubjectUnavailable(cause));
      return undefined;
    });
    if (metadata === undefined) continue;
    const nodes = brokersIn(metadata);
    await reachAll(nodes, address, routing);
    return nodes;
  }
  throw errors.length === 1
    ? errors[0]
    : new SubjectUnavailable(errors.map(({ message }) => message).join('\n'));
}

/** The broker has accepted the connection, and then closed it, been silent or sent no frame. */
class NoAnswer extends SubjectUnavailable {}

/** The broker has sent a frame that is no response of the requested version. */
export class Unreadable extends NoAnswer {}

/** The broker serves ApiVersions, and does not advertise Metadata. */
export class NoMetadata extends SubjectUnavailable {}

/** TLS or the login has failed. */
class NoAccess extends SubjectUnavailable {}

/** Explains an error of `metadataAt`, if the security of the listener has caused it. */
export async function securityError(endpoint: Endpoint, error: Error): Promise<string | undefined> {
  if (error instanceof NoAccess) return error.message;
  if (!(error instanceof NoAnswer)) return undefined;
  return await securityHint(
    endpoint,
    async (other, api, version, body) => await askOnce(other, hintTimeoutMs, { api, version, body }),
  );
}

/** Asks one broker for Metadata, and returns its response. */
export async function metadataAt(
  bootstrap: Endpoint,
  answerTimeoutMs: number,
  topics?: 'all topics',
): Promise<Tree> {
  const where = hostAndPort(bootstrap);
  const ask = async (api: string, version: number, body: Tree): Promise<Tree> =>
    await askOnce(bootstrap, answerTimeoutMs, { api, version, body });
  const versions = await ask('ApiVersions', 0, {}).catch(async (error: unknown) => {
    if (!(error instanceof Unreadable)) throw error;
    return await ask(...flexibleApiVersions).catch(() => Promise.reject(error));
  });
  const metadata = (versions.apiKeys as readonly Tree[]).find((entry) => entry.apiKey === 3);
  if (!metadata || (metadata.maxVersion as number) < 0) {
    const next = nextStageText(stages[0]!, [`implement Metadata v${featureTexts.protocol.apis.Metadata}`]);
    throw new NoMetadata(`${where} answers ApiVersions but does not offer Metadata.\n${next}`);
  }
  const oldest = metadata.minVersion as number;
  const version = Math.max(oldest, Math.min(metadata.maxVersion as number, 9));
  if (version > newestMetadata)
    throw new SubjectUnavailable(`${where} offers Metadata only from v${oldest}, which ktck does not know.`);
  // Version 0 has no null: there an empty list means all topics.
  return await ask('Metadata', version, { topics: topics && version > 0 ? null : [] });
}

/** The brokers that a Metadata response names, sorted by id. */
export function brokersIn(metadata: Tree): NodeAddress[] {
  const nodes = (metadata.brokers as readonly Tree[]).map((broker) => ({
    id: broker.nodeId as number,
    host: broker.host as string,
    port: broker.port as number,
  }));
  return nodes.sort((a, b) => a.id - b.id);
}

/** Checks that the runner may and can connect to each node that the broker at `bootstrap` has named. */
export async function reachAll(
  nodes: readonly NodeAddress[],
  bootstrap: Endpoint,
  routing: Routing,
): Promise<void> {
  const where = hostAndPort(bootstrap);
  if (nodes.length === 0) throw new SubjectUnavailable(`${where} answers, but its Metadata names no broker.`);

  // With TLS one port can serve several brokers, which it tells apart by the requested name.
  const ambiguity = bootstrap.tls ? undefined : whyAmbiguous(nodes, routing);
  if (ambiguity !== undefined)
    throw new SubjectUnavailable(`${ambiguity}: give each broker its own address with --connect-to.`);

  const likelyTarget = nodes.length === 1 ? hostAndPort(bootstrap.via ?? bootstrap) : '127.0.0.1:PORT';
  for (const node of nodes) {
    const endpoint = routed(node, routing);
    const error = await whyUnreachable(endpoint, routing, likelyTarget);
    if (error !== undefined)
      throw new SubjectUnavailable(
        `${where} answers, but advertises node ${node.id} as ${endpointText(endpoint)}, which ${error}`,
      );
  }
}

/** Returns a note for each mapping that applies to none of the addresses. */
export const unusedMappings = (addresses: readonly TcpAddress[], routing: Routing): string[] =>
  (routing.connectTo ?? [])
    .filter((mapping) => !addresses.some((address) => mappingOf(address, routing) === mapping))
    .map((mapping) => `--connect-to ${mappingText(mapping)} applies to no broker in Metadata.`);

export async function isListening({ host, port }: TcpAddress): Promise<boolean> {
  const socket = await connected(host, port).catch(() => undefined);
  socket?.destroy();
  return socket !== undefined;
}

/**
 * Connects to the endpoint if that is permitted. Returns the end of a sentence about a failure, with advice.
 */
async function whyUnreachable(
  endpoint: Endpoint,
  { allowRemote }: Routing,
  likelyTarget: string,
): Promise<string | undefined> {
  const { host, port } = endpoint.via ?? endpoint;
  const offer = `For a container or a forwarded port, add --connect-to ${hostAndPort(endpoint)}:${likelyTarget}.`;
  if (!isPermitted(host, allowRemote)) {
    const next = endpoint.via
      ? `To allow it, add --allow-remote ${host}.`
      : `Set advertised.listeners to a loopback address, or add --allow-remote ${host}. ${offer}`;
    return `is not on this machine. ${next}`;
  }

  try {
    (await connected(host, port)).destroy();
    return undefined;
  } catch (error) {
    const next = endpoint.via
      ? 'Correct the mapping, or publish that port.'
      : `Clients would fail as well: set advertised.listeners. ${offer}`;
    return `cannot be reached from here (${(error as Error).message}). ${next}`;
  }
}

/** Sends one request on a connection of its own, and returns the body of its response. */
export async function askOnce(endpoint: Endpoint, timeoutMs: number, question: Question): Promise<Tree> {
  const { api, version } = question;
  const where = endpointText(endpoint);
  const { handlers } = socketOperations(() => endpoint);
  try {
    const answer = await answerTo(question, bootstrapNode, timeoutMs, (name, args) => handlers[name]!(args));
    if (answer === 'closed') throw new NoAnswer(`${where} closed the connection on ${api} v${version}.`);
    if (answer === 'timed out')
      throw new NoAnswer(`${where} accepts connections but did not answer ${api} v${version}.`);
    return answer;
  } catch (error) {
    if (error instanceof SubjectUnavailable) throw error;
    const why = error instanceof Error ? error.message : String(error);
    if (error instanceof WireError)
      throw new Unreadable(`${where} sent a response to ${api} v${version} that cannot be read: ${why}.`);
    if (error instanceof Refused && error.code === 'CONNECTION_REFUSED') throw notListening(where, why);
    const sentence = why.includes(where) ? `${why}.` : `${where}: ${why}.`;
    const isExplained =
      error instanceof Refused && ['TLS_REFUSED', 'TLS_CLOSED', 'LOGIN_REFUSED'].includes(error.code);
    throw isExplained ? new NoAccess(sentence) : new NoAnswer(sentence);
  }
}

const notListening = (where: string, why: string): SubjectUnavailable =>
  new SubjectUnavailable(
    `No broker listens on ${where} (${why.split(': ').at(-1)}): start it first, ` +
      'or name the command that starts it under "launch" in a subject file (--subject FILE).',
  );
