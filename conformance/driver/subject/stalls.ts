/**
 * Notices a cluster that still answers Metadata without topics, but no longer an API that many cases need.
 *
 * Shape   after a request has hung, each broker gets the plainest request of the same API and version. A
 *         cluster has stalled only if it answered this kind before: otherwise the case has found a bug of
 *         its own. After a closed connection the same is done with Metadata too: a panic may have left a lock
 *         unusable.
 * Units   milliseconds.
 */

import type { Tree } from '../../wire/tree.ts';
import type { TranscriptFrame } from '../client/transcript.ts';
import type { Ending } from '../endings.ts';
import { thresholds } from '../thresholds.ts';
import { askOnce, outageText, type Request, runningNodes, type Session } from './session.ts';

const timeoutMs = 5_000;

/** Requests that no broker may hold back, unlike Fetch or JoinGroup. No topic or group has this `name`. */
const plainRequests: Readonly<Record<string, (name: string, version: number, session: Session) => Tree>> = {
  CreateTopics: (name, _version, { limits }) => ({
    topics: [{ name, numPartitions: 1, replicationFactor: limits?.replicationFactor ?? 1 }],
    timeoutMs,
  }),
  Metadata: (_name, version) => ({ topics: version === 0 ? [] : null }),
  FindCoordinator: (key, version) => (version >= 4 ? { coordinatorKeys: [key] } : { key }),
  InitProducerId: () => ({ transactionalId: null, transactionTimeoutMs: 60_000 }),
  ListGroups: () => ({}),
};

type Symptom = 'timeout' | 'closed';
type Kind = Pick<TranscriptFrame, 'api' | 'version'>;

/** Formats an API with its version, such as `Metadata v12`. */
const kindOf = ({ api, version }: Kind): string => `${api} v${version}`;

/**
 * Lists the APIs of `plainRequests`, with their versions, that these frames answer. See `Session.answered`.
 */
export const answeredKinds = (frames: readonly TranscriptFrame[]): string[] =>
  frames
    .filter(
      ({ direction, what, api = '' }) => direction === 'received' && what === 'frame' && api in plainRequests,
    )
    .map(kindOf);

/**
 * Probes the brokers if these frames show a timeout or a closed connection, and returns a `gone` ending if
 * the cluster has stalled. A probe may create a topic with a name from `newName`.
 */
export async function stallOf(
  session: Session,
  frames: readonly TranscriptFrame[],
  newName: () => string,
): Promise<Ending | undefined> {
  if (!session.hasServed) return undefined;

  const answered = [...(session.answered ?? []), ...answeredKinds(frames)];
  const last = (what: string): TranscriptFrame | undefined =>
    frames.findLast((frame) => frame.what === what && answered.includes(kindOf(frame)));
  const plain = ({ api = '', version = 0 }: Kind): Request => [
    api,
    version,
    plainRequests[api]!(newName(), version, session),
  ];

  const hung = last('timeout');
  const closed = last('closed');
  if (hung) return await endingAt(session, plain(hung), 'timeout');

  if (!frames.some(({ what }) => what === 'closed')) return undefined;
  const suspect = closed ?? answeredMetadata(session, answered);
  if (!suspect) return undefined;
  const request = plain(suspect);
  const ending = await endingAt(session, request, 'closed');
  if (!ending || suspect.api !== 'Metadata') return ending;
  // A broker that only fails to list all topics still serves.
  return await endingAt(session, ['Metadata', request[1], { topics: [{ name: newName() }] }], 'closed');
}

/** Returns the highest version of Metadata that the cluster has answered. */
function answeredMetadata(session: Session, answered: readonly string[]): Kind | undefined {
  const length = (session.common('Metadata')?.max ?? -1) + 1;
  const kinds = Array.from({ length }, (_, version) => ({ api: 'Metadata', version }));
  return kinds.findLast((kind) => answered.includes(kindOf(kind)));
}

/** Sends the request to each running broker, and returns a `gone` ending if one shows the symptom. */
async function endingAt(session: Session, stalledAt: Request, symptom: Symptom): Promise<Ending | undefined> {
  const message = await stallAt(session, stalledAt, [symptom]);
  const how = symptom === 'closed' ? 'crash' : 'timeout';
  return message === undefined
    ? undefined
    : { kind: 'gone', how, cause: 'stopped-serving', message, stalledAt };
}

/** Whether each running node answers a request that needs no other node within `thresholds.stallMs`. */
export async function areNodesPrompt(session: Session): Promise<boolean> {
  const { subject } = session;
  // No machine slows a simulated node down, and a further request would change what happens with a seed.
  if (subject.clock !== 'real') return true;

  const answers = runningNodes(session).map(({ id }) =>
    askOnce(subject, id, thresholds.stallMs).catch(() => undefined),
  );
  return (await Promise.all(answers)).every((answer) => answer instanceof Uint8Array);
}

/** Returns a message if a broker does not answer the request on a new connection. */
export async function stallAt(
  session: Session,
  request: Request,
  symptoms: readonly Symptom[] = ['timeout', 'closed'],
): Promise<string | undefined> {
  for (const { id } of runningNodes(session)) {
    const symptom = await symptomOf(session, id, request);
    if (symptom && symptoms.includes(symptom)) return outageText(session, id, request[0]);
  }
  return undefined;
}

/**
 * Sends the request on new connections, and returns whether it times out or is always closed; `undefined` if
 * neither. One closed connection shows nothing: a proxy closes it if the broker that it has chosen is down.
 */
async function symptomOf(
  { subject, deadlines }: Session,
  node: number,
  request: Request,
): Promise<Symptom | undefined> {
  const limitMs = deadlines.scaled(thresholds.stoppedServingMs);
  for (let asked = 1; ; asked++) {
    const answer = await askOnce(subject, node, limitMs, request).catch(() => undefined);
    if (typeof answer !== 'string') return undefined;
    if (answer === 'timeout' || asked === thresholds.probes) return answer;
    await subject.call('time.advance', { ms: thresholds.betweenProbesMs });
  }
}
