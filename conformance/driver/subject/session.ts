/**
 * A running cluster of the subject, as the runner found it: its nodes, and the versions that both ends
 * support.
 *
 * Shape   made once per cluster by `openSession`; shared by every case that runs on it.
 * Errors  no answer to the opening ApiVersions is `SubjectUnavailable`.
 * Source  KIP-35, KIP-511: ApiVersions v0 is understood by every broker since 0.10.
 */

import { errorName } from '../../../spec/protocol/errors.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import type { MissingResponses } from '../client/missing-responses.ts';
import type { ExchangeObserver } from '../client/transcript.ts';
import type { Deadlines } from '../deadlines.ts';
import { type Ending, OperationFailed } from '../endings.ts';
import type { Gap } from '../gaps.ts';
import { thresholds } from '../thresholds.ts';
import type { Learnt, Roles } from '../topics/preconditions.ts';
import type { Overdue } from '../waits.ts';
import { type Design, designOf } from './design.ts';
import { lastOutputOf } from './last-output.ts';
import type { NodeAddress } from './operations.ts';
import { perform } from './perform.ts';
import { apiNameOf, type UnservedVersions, usableRange, type VersionRange, versionUpTo } from './ranges.ts';
import { type Limits, type RemoteTier, type Subject, SubjectUnavailable } from './subject.ts';

/** A running cluster, with its nodes and the versions that cases can use. */
export interface Session {
  readonly subject: Subject;
  /** The brokers. */
  readonly nodes: readonly NodeAddress[];
  /** The nodes that are only controllers. */
  readonly controllers?: readonly number[];
  /** ZooKeeper, in ZooKeeper mode. */
  readonly zookeeper?: number | undefined;
  /** Whether the runner itself stopped or paused this node. Only the session of a running case knows it. */
  readonly isStopped?: (node: number) => boolean;
  /** Whether the running case has cut a link, or has made storage fail. */
  readonly mayBeCutOff?: () => boolean;
  /** Observes each request and response. Only the session of a running case or soak has it. */
  readonly journal?: ExchangeObserver | undefined;
  /** Adds a gap to the result of the running case. */
  readonly addGap?: (gap: Gap) => void;
  /** The requests that have got no response. Only the session of a running case has them. */
  readonly missing?: MissingResponses;
  /**
   * An empty topic that the user has created. The running case takes it in place of one that the subject did
   * not create.
   */
  readonly existingTopic?: { readonly name: string; readonly inPlaceOf: string };
  /**
   * The subject has answered the request of `answersMetadata`, so its silence means that it has stopped
   * serving.
   */
  readonly hasServed?: boolean;
  /** The kinds of requests in stalls.ts that this cluster has answered in earlier cases. */
  readonly answered?: readonly string[];
  /**
   * Producers send strings as plain UTF-8 and not as labels (wire/labels.ts), because other code than the
   * test kit reads them.
   */
  readonly writesText?: boolean;
  /** Shorter waits for the requirements that earlier cases have already seen violated after a full wait. */
  readonly overdue?: Overdue;
  /** What the cases on this cluster have found out about the subject. */
  readonly learnt?: Learnt;
  /**
   * If the cluster has placed the case's topic itself and the case has started again: that topic, and the
   * order of the brokers that fits its replicas.
   */
  readonly roles?: Roles | undefined;
  readonly limits?: Limits;
  readonly remoteTier?: RemoteTier;
  /** The brokers behind a proxy. */
  readonly hiddenBrokers?: readonly NodeAddress[];
  readonly linksCarryMetadata?: boolean;
  readonly hasOwnControllers?: boolean;
  readonly design?: Design;
  readonly deadlines: Deadlines;
  readonly release: string;
  /** The broker settings with which the cluster was started. */
  readonly config?: Readonly<Record<string, string>>;
  /** The advertised versions by API name. Keys that Kafka does not know are named by their number. */
  readonly advertised: ReadonlyMap<string, VersionRange>;
  readonly unserved?: UnservedVersions;
  /** The release of Apache Kafka for which recognition.ts takes the brokers. */
  readonly recognisedAs?: string | undefined;
  /** The range that both the specification and the subject claim, without the unserved versions. */
  common(api: string): VersionRange | undefined;
}

/** Opens the session: asks the first node for its versions. */
export async function openSession(
  subject: Subject,
  nodes: readonly NodeAddress[],
  deadlines: Deadlines,
  release: string,
  unserved: UnservedVersions = {},
): Promise<Session> {
  const first = nodes[0];
  if (!first) throw new SubjectUnavailable(`${subject.name} has no nodes.`);

  const body = await openingApiVersions(subject, first, deadlines);
  const advertised = new Map<string, VersionRange>();
  for (const entry of body.apiKeys as readonly Tree[]) {
    const key = entry.apiKey as number;
    const range = { min: entry.minVersion as number, max: entry.maxVersion as number };
    // Some brokers list the APIs that they lack, with the versions −1 to −1.
    if (range.max >= 0) advertised.set(apiNameOf(key) ?? String(key), range);
  }

  const common = (api: string): VersionRange | undefined => usableRange(advertised, api, release, unserved);
  return {
    subject,
    nodes,
    deadlines,
    release,
    advertised,
    unserved,
    common,
    learnt: subject.limits?.minSegmentBytes ? { hasLargeSegments: true } : {},
    ...(subject.limits && { limits: subject.limits }),
    ...(subject.linksCarryMetadata && { linksCarryMetadata: true }),
    ...(subject.hasOwnControllers && { hasOwnControllers: true }),
    design: designOf(subject),
    ...(subject.hiddenBrokers && { hiddenBrokers: subject.hiddenBrokers() }),
    ...(subject.remoteTier && { remoteTier: subject.remoteTier }),
  };
}

export type Request = readonly [api: string, version: number, body: Tree];

/**
 * Some brokers answer every version in the format of v3, which most clients send. `metadata/usable-versions`
 * reports that.
 */
export const flexibleApiVersions = [
  'ApiVersions',
  3,
  { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' },
] as const;

/** The request with which a case makes sure that a broker has accepted its connection. */
export const oldestApiVersions = (served: VersionRange | undefined): Request =>
  (served?.min ?? 0) < 3 ? ['ApiVersions', served?.min ?? 0, {}] : flexibleApiVersions;

/**
 * Asks a node for ApiVersions v0, and for v3 if that response is unreadable. A failure is
 * `SubjectUnavailable`.
 */
async function openingApiVersions(subject: Subject, node: NodeAddress, deadlines: Deadlines): Promise<Tree> {
  const where = `${subject.name} at ${node.host}:${node.port}`;
  const ask = async (request: Request): Promise<Tree> =>
    versionsIn(await askOnce(subject, node.id, deadlines.answerMs, request), request[1], where);
  try {
    return await ask(['ApiVersions', 0, {}]);
  } catch (error) {
    if (error instanceof SubjectUnavailable) throw error;
    if (error instanceof OperationFailed) throw new SubjectUnavailable(`${where}: ${error.error.message}`);
    return await ask(flexibleApiVersions).catch(() => {
      throw new SubjectUnavailable(
        `${where} answered ApiVersions v0 with bytes that cannot be read: ${String(error)}`,
      );
    });
  }
}

/** Decodes the opening ApiVersions response, and throws if it is missing or has an error. */
function versionsIn(reply: Uint8Array | 'closed' | 'timeout', version: number, where: string): Tree {
  const request = `ApiVersions v${version}`;
  if (reply === 'closed') throw new SubjectUnavailable(`${where} closed the connection on ${request}.`);
  if (reply === 'timeout')
    throw new SubjectUnavailable(`${where} accepts connections but did not answer ${request}.`);
  const { header, body } = decodeResponse('ApiVersions', version, reply);
  if (header.correlationId !== 1)
    throw new SubjectUnavailable(
      `${where} answered ApiVersions with correlation id ${header.correlationId}, not 1.`,
    );
  if (body.errorCode === 0) return body;
  const error = errorName(Number(body.errorCode)) ?? `error ${body.errorCode}`;
  throw new SubjectUnavailable(`${where} answered ${request} with ${error}.`);
}

/** Sends one request on a new connection, and returns the undecoded response, `closed` or `timeout`. */
export async function askOnce(
  subject: Subject,
  node: number,
  timeoutMs: number,
  [api, version, body]: Request = ['ApiVersions', 0, {}],
): Promise<Uint8Array | 'closed' | 'timeout'> {
  const { connection } = await perform(subject, 'wire.open', { node });
  try {
    const payload = encodeRequest(api, version, body, { correlationId: 1, clientId: 'ktck' });
    await perform(subject, 'wire.send', { connection, bytes: framed(payload).toBase64() });
    const answer = await perform(subject, 'wire.receive', { connection, timeoutMs });
    if ('closed' in answer) return 'closed';
    return 'timedOut' in answer ? 'timeout' : Uint8Array.fromBase64(answer.frame);
  } finally {
    await subject.call('wire.close', { connection });
  }
}

/** Puts the four-byte length before the payload. */
export function framed(payload: Uint8Array): Uint8Array {
  const bytes = new Uint8Array(payload.byteLength + 4);
  new DataView(bytes.buffer).setInt32(0, payload.byteLength);
  bytes.set(payload, 4);
  return bytes;
}

/** The brokers that should answer: all that the runner has not stopped. */
export const runningNodes = ({ nodes, isStopped }: Session): NodeAddress[] =>
  nodes.filter(({ id }) => !isStopped?.(id));

/** The result of a probe. */
export type Liveness = { readonly alive: true } | Gone;

interface Gone {
  readonly alive: false;
  readonly how: 'crash' | 'timeout';
  readonly message: string;
  readonly node: number;
  readonly exit?: string | undefined;
}

export const goneEnding = ({ how, node, exit }: Gone, message: string): Ending => ({
  kind: 'gone',
  how,
  message,
  node,
  exit,
});

/**
 * The error of a refused login: the account was locked, or the token endpoint is down. That is no crash of
 * the broker.
 */
const loginRefused = 'LOGIN_REFUSED';

/** Asks for ApiVersions on a new connection. A case fails for a missing answer only if this is answered. */
export async function probe(session: Session, node: number): Promise<Liveness> {
  for (let asked = 1; ; asked++) {
    const found = await probeOnce(session, node);
    const isLast = asked === thresholds.probes;
    // One closed connection does not show a crash: a proxy closes it if the broker that it has chosen is
    // down.
    if (found === 'closed') {
      const message = `node ${node} closed a new connection on ApiVersions`;
      if (isLast) return { alive: false, how: 'crash', message, node };
      await session.subject.call('time.advance', { ms: thresholds.betweenProbesMs });
    } else if (found.alive || found.how === 'crash' || isLast) return found;
  }
}

/**
 * Probes all nodes that the runner has not stopped; returns the first that is gone. A controller only has to
 * be running.
 */
export async function probeAll(session: Session): Promise<Liveness> {
  const { controllers = [], isStopped, subject } = session;
  for (const controller of controllers.filter((id) => !isStopped?.(id))) {
    const ended = await processExitOf(subject, controller);
    if (ended !== undefined) return ended;
  }
  const found = await Promise.all(runningNodes(session).map(async ({ id }) => await probe(session, id)));
  return found.find(({ alive }) => !alive) ?? { alive: true };
}

/**
 * Whether the node answers a Metadata request for no topic on a new connection; `undefined` if it cannot be
 * asked.
 */
export async function answersMetadata(session: Session, node: number): Promise<boolean | undefined> {
  const range = session.common('Metadata');
  if (!range) return undefined;
  const request = ['Metadata', versionUpTo(range, 12), { topics: [] }] as const;
  const answer = await askOnce(session.subject, node, session.deadlines.probeMs, request).catch(
    () => undefined,
  );
  return answer === undefined ? undefined : typeof answer !== 'string';
}

/**
 * Returns a message if a node no longer answers Metadata. Ask only while no node is stopped or cut off: a
 * correct broker may wait for those. It asks nothing of a cluster that has never served.
 */
export async function outage(session: Session): Promise<string | undefined> {
  if (!session.hasServed) return undefined;
  for (const { id } of runningNodes(session)) {
    let unanswered = 0;
    while (unanswered < thresholds.probes && (await answersMetadata(session, id)) === false) unanswered++;
    if (unanswered === thresholds.probes) return outageText(session, id, 'Metadata');
  }
  return undefined;
}

/** Says that the node no longer answers the API, and quotes its last output. */
export function outageText({ subject }: Session, node: number, api: string): string {
  const printed = lastOutputOf(subject, node);
  return `the cluster has stopped serving: node ${node} no longer answers ${api}${printed ? `, and has printed "${printed}"` : ''}`;
}

/** Finds a broker that is gone although the runner has not stopped it; see `absenceOf`. */
export async function absence(session: Session): Promise<Gone | undefined> {
  const found = await Promise.all(
    runningNodes(session).map(async ({ id }) => await absenceOf(session, id).catch(() => undefined)),
  );
  return found.find((gone) => gone !== undefined);
}

/**
 * Says why a node is gone: its process has ended, or it accepts no connection. Returns `undefined` for any
 * other node, even a silent one.
 */
async function absenceOf({ subject }: Session, node: number): Promise<Gone | undefined> {
  const ended = await processExitOf(subject, node);
  if (ended !== undefined) return ended;
  try {
    const { connection } = await perform(subject, 'wire.open', { node });
    await subject.call('wire.close', { connection });
    return undefined;
  } catch (error) {
    if (!(error instanceof OperationFailed)) throw error;
    const { code, message } = error.error;
    return ['CONNECTION_SLOW', loginRefused].includes(code)
      ? undefined
      : { alive: false, how: 'crash', message, node };
  }
}

/** Says how the node's process has ended; `undefined` if it runs or the adapter cannot tell. */
export async function processExitOf(subject: Subject, node: number): Promise<Gone | undefined> {
  const alive = await subject.call('node.alive', { node });
  if (!('ok' in alive) || alive.ok.alive) return undefined;
  const { exit } = alive.ok;
  const message = `node ${node} is gone: ${exit ?? 'no reason was given'}`;
  return { alive: false, how: 'crash', message, node, exit };
}

/**
 * Checks once that the node's process runs and answers ApiVersions on a new connection. A refused login
 * counts as alive.
 */
async function probeOnce(session: Session, node: number): Promise<Liveness | 'closed'> {
  const { subject, deadlines } = session;
  const ended = await processExitOf(subject, node);
  if (ended !== undefined) return ended;

  try {
    const answer = await askOnce(subject, node, deadlines.probeMs);
    if (answer === 'timeout') {
      return {
        alive: false,
        how: 'timeout',
        message: `node ${node} did not answer ApiVersions on a new connection`,
        node,
      };
    }
    return answer === 'closed' ? answer : { alive: true };
  } catch (error) {
    if (!(error instanceof OperationFailed)) throw error;
    if (error.error.code === loginRefused) return { alive: true };
    const how = error.error.code === 'CONNECTION_SLOW' ? 'timeout' : 'crash';
    return { alive: false, how, message: error.error.message, node };
  }
}

/** Returns the median of five round trips, in milliseconds of the subject's clock. */
export async function measureRoundTrip(subject: Subject, node: number): Promise<number> {
  const samples: number[] = [];
  for (let i = 0; i < 5; i++) {
    const from = (await perform(subject, 'time.now', {})).monotonicMs;
    await askOnce(subject, node, 10_000);
    samples.push((await perform(subject, 'time.now', {})).monotonicMs - from);
  }
  return samples.sort((a, b) => a - b)[2] ?? 0;
}
