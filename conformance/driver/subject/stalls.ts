/**
 * Notices a cluster that still answers Metadata, but no longer an API that many cases need.
 *
 * Shape   after a request has hung, each broker gets the plainest request of the same API and version. A cluster
 *         has stalled only if it answered this kind before: otherwise the case has found a fault of its own.
 * Units   milliseconds.
 */

import type { Tree } from '../../wire/tree.ts';
import type { TranscriptFrame } from '../client/transcript.ts';
import type { Ending } from '../endings.ts';
import { thresholds } from '../thresholds.ts';
import { askOnce, runningNodes, type Session } from './session.ts';

type Request = readonly [api: string, version: number, body: Tree];

const timeoutMs = 5_000;

/** No broker may hold these back, as it does Fetch or JoinGroup. `name` is of no existing topic or group. */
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

const kindOf = ({ api, version }: TranscriptFrame): string => `${api} v${version}`;

/** For `Session.answered`. */
export const answeredKinds = (frames: readonly TranscriptFrame[]): string[] =>
  frames
    .filter(
      ({ direction, what, api = '' }) => direction === 'received' && what === 'frame' && api in plainRequests,
    )
    .map(kindOf);

/** The ending of the case with these frames, if its cluster has stalled. */
export async function stallOf(
  session: Session,
  frames: readonly TranscriptFrame[],
  newName: () => string,
): Promise<Ending | undefined> {
  const hung = frames.findLast(
    (frame) => frame.what === 'timeout' && session.answered?.includes(kindOf(frame)),
  );
  if (hung?.api === undefined || hung.version === undefined) return undefined;
  const { api, version } = hung;
  const stalledAt: Request = [api, version, plainRequests[api]!(newName(), version, session)];
  const message = await stallAt(session, stalledAt);
  if (message === undefined) return undefined;
  return { kind: 'gone', how: 'timeout', cause: 'stopped-serving', message, stalledAt };
}

/** A message if a broker does not answer the request on a new connection. */
export async function stallAt(session: Session, request: Request): Promise<string | undefined> {
  const { subject, deadlines } = session;
  for (const { id } of runningNodes(session)) {
    const answer = await askOnce(subject, id, deadlines.scaled(thresholds.stoppedServingMs), request).catch(
      () => undefined,
    );
    if (answer === 'timeout')
      return `the cluster has stopped serving: node ${id} no longer answers ${request[0]}`;
  }
  return undefined;
}
