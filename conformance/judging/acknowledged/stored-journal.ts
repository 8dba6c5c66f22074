/**
 * Stores the *journal* of a test, the record of its requests, responses and faults, as a file in the report.
 * `ktck recheck` can then judge it again later.
 */

import type { Session } from '../../driver/subject/session.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { ClusterWatch, type ControlCall } from './state/cluster-watch.ts';
import type { Contradiction, ViolationKind } from './state/events.ts';
import { readArchive } from './state/frame-archive.ts';
import { Journal } from './state/journal.ts';
import type { Scope } from './state/scope.ts';

type Cluster = Pick<Session, 'nodes' | 'controllers' | 'zookeeper' | 'config' | 'design'>;

/** A journal, with its cluster and the topics whose data is checked. */
export interface JudgedJournal {
  readonly journal: Journal;
  readonly session: Cluster;
  readonly isJudged: (topic: string) => boolean;
}

/** The first line of the file: all that a verdict needs besides the requests and responses. */
interface Head extends Pick<Journal, 'hasSentRawBytes' | 'hasChangedZooKeeper'> {
  readonly version: 1;
  readonly session: Cluster;
  readonly topics: readonly string[];
  readonly partitions: readonly (readonly [topic: string, index: number])[];
  readonly calls: readonly ControlCall[];
  /** The removals that are permitted because settings of the case are not in effect. */
  readonly removals: Readonly<Record<'byRetention' | 'byCompaction', boolean>>;
  /** By the name of a partition or group, the violations that the final read has decided. */
  readonly decided: Readonly<Record<string, readonly Contradiction[]>>;
  readonly endMs: number;
}

const ofFinalRead: readonly (ViolationKind | undefined)[] = ['topic', 'disputed', 'missing', 'commit'];

const decidedIn = ({ violations }: Scope): Contradiction[] =>
  violations
    .filter(({ violates }) => ofFinalRead.includes(violates))
    .map(({ event, earlier, ...rest }) => ({
      ...rest,
      event: { ...event, frames: undefined },
      earlier: { ...earlier, frames: undefined },
    }));

/** Returns the file, or `undefined` if the journal has no archive or has given it up. */
export function journalToBytes({ journal, session, isJudged }: JudgedJournal): Uint8Array | undefined {
  if (!journal.archive) return undefined;

  const { nodes, controllers = [], zookeeper, config = {}, design } = session;
  const { states, defaults } = journal.scopes().topics;
  const head: Head = {
    version: 1,
    session: { nodes, controllers, zookeeper, config, ...(design && { design }) },
    topics: [...states.keys()].filter(isJudged),
    partitions: [...states.keys()].flatMap((name) =>
      journal
        .scopes()
        .topics.partitionsOf(name)
        .map(({ index }) => [name, index] as const),
    ),
    calls: journal.calls,
    removals: { byRetention: defaults.byRetention, byCompaction: defaults.byCompaction },
    hasSentRawBytes: journal.hasSentRawBytes,
    hasChangedZooKeeper: journal.hasChangedZooKeeper,
    decided: Object.fromEntries(journal.scopes().all.map((scope) => [scope.name, decidedIn(scope)])),
    endMs: journal.nowMs(),
  };
  return journal.archive.toBytes(head);
}

/** Builds a journal from the stored exchanges and faults. Returns `undefined` for other bytes. */
export function journalFromBytes(bytes: Uint8Array): JudgedJournal | undefined {
  try {
    return restored(readArchive(bytes));
  } catch {
    return undefined;
  }
}

function restored({ head, entries }: ReturnType<typeof readArchive>): JudgedJournal {
  const { version, session, topics, partitions, calls, removals, decided, endMs, ...requests } = head as Head;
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

  // A lost partition may occur in no response.
  for (const [topic, index] of partitions) journal.scopes().topics.partition(topic, index);
  for (const scope of journal.scopes().all) scope.violations.unshift(...(decided[scope.name] ?? []));
  return { journal, session, isJudged: (topic) => topics.includes(topic) };
}
