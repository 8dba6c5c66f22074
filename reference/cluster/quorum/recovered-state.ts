/**
 * The state that a node recovers at its start: its role, the known voters, and its latest snapshot.
 *
 * Shape   one function, called before the node takes part.
 * Errors  a directory of another quorum is refused with an error message. `DiskFault` and `MetadataError`
 *         propagate.
 * Source  kafka@4.3.1:raft/src/main/java/org/apache/kafka/raft/KafkaRaftClient.java#initialize
 */
import { initialRole, refusalAlone, refusalOf } from './initial-role.ts';
import { type QuorumState, type Refusal, readQuorumState } from './quorum-state.ts';
import type { RaftNodeOptions } from './raft-options.ts';
import type { StoredSnapshot } from './read-snapshot.ts';
import type { Role } from './roles.ts';
import { VoterHistory } from './voter-history.ts';

export interface RecoveredState {
  readonly history: VoterHistory;
  readonly role: Pick<Role, 'name' | 'electionState'>;
  readonly snapshot: StoredSnapshot | undefined;
}

/**
 * Reads the latest snapshot, the voters and `quorum-state`, and derives the first role. It refuses an invalid
 * state, or that of another quorum.
 */
export function recoverState(options: RaftNodeOptions): RecoveredState | Refusal {
  const { disk, directory, self, log, snapshots, firstVoters = [] } = options;
  const history = new VoterHistory(options.voters);
  const snapshot = snapshots?.load();
  const first = log.logEndOffset === 0 ? firstVoters : [];
  const known = snapshot?.control.length ? snapshot.control : first;
  history.read(log, snapshot?.id.endOffset ?? 0, known);

  const state: QuorumState | undefined | Refusal = readQuorumState(disk, directory);
  if (state !== undefined && 'refused' in state) return state;

  const { voters } = history;
  const role = initialRole(state, { self, voters, lastEpoch: log.lastEpoch });
  const refused = options.isAlone
    ? refusalAlone(state, history, { self, directory })
    : refusalOf(state, history, directory);
  return refused ?? { history, role, snapshot };
}
