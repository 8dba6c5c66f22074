/** A journal as a file of the evidence, with all that is needed to judge its responses again. */
import type { Subject } from '../driver/subject/operations.ts';
import type { Session } from '../driver/subject/session.ts';
import { ClusterWatch, type ControlCall } from './state/cluster-watch.ts';
import { readArchive } from './state/frame-archive.ts';
import { Journal } from './state/journal.ts';

type Cluster = Pick<Session, 'nodes' | 'controllers' | 'zookeeper' | 'config'>;

export interface JudgedJournal {
  readonly journal: Journal;
  readonly session: Cluster;
  readonly isJudged: (topic: string) => boolean;
}

interface Head extends Pick<Journal, 'hasSentRawBytes' | 'hasChangedZooKeeper'> {
  readonly version: 1;
  readonly session: Cluster;
  readonly topics: readonly string[];
  readonly calls: readonly ControlCall[];
  /** The removals that are permitted because settings of the case are not in effect. */
  readonly removals: Readonly<Record<'byRetention' | 'byCompaction', boolean>>;
  readonly endMs: number;
}

/** Returns the file, or `undefined` if the journal has no archive or has given it up. */
export function journalToBytes({ journal, session, isJudged }: JudgedJournal): Uint8Array | undefined {
  if (!journal.archive) return undefined;

  const { nodes, controllers = [], zookeeper, config = {} } = session;
  const { states, defaults } = journal.scopes().topics;
  const head: Head = {
    version: 1,
    session: { nodes, controllers, zookeeper, config },
    topics: [...states.keys()].filter(isJudged),
    calls: journal.calls,
    removals: { byRetention: defaults.byRetention, byCompaction: defaults.byCompaction },
    hasSentRawBytes: journal.hasSentRawBytes,
    hasChangedZooKeeper: journal.hasChangedZooKeeper,
    endMs: journal.nowMs(),
  };
  return journal.archive.toBytes(head);
}

/** Builds a journal from the stored exchanges and faults. It throws if the bytes are no such file. */
export function journalFromBytes(bytes: Uint8Array): JudgedJournal {
  const { head, entries } = readArchive(bytes);
  const { version, session, topics, calls, removals, endMs, ...requests } = head as Head;
  if (version !== 1) throw new Error(`the journal has the unknown version ${version}`);

  // No operation reaches this subject. The journal only reads its clock.
  let nowMs = 0;
  const subject = { clock: 'virtual', virtualMs: () => nowMs } as Subject;
  const journal = new Journal(new ClusterWatch(subject, calls), session, 0);
  nowMs = endMs;

  journal.hasSentRawBytes = requests.hasSentRawBytes;
  journal.hasChangedZooKeeper = requests.hasChangedZooKeeper;
  journal.scopes().topics.mostOffsets = Number.POSITIVE_INFINITY;
  Object.assign(journal.scopes().topics.defaults, removals);
  for (const [request, response] of entries) {
    if (response) journal.exchanged(request!, response);
    else journal.sent(request!);
  }
  return { journal, session, isJudged: (topic) => topics.includes(topic) };
}
