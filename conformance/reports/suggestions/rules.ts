/**
 * Guesses from a failure which part of a broker has the bug. A *fact* is an observation from the events
 * before the failure, such as `leaderOutsideIsr` (`judging/timeline/facts.ts`). The facts come from
 * responses, so an ISR or a controller may have changed unseen.
 *
 * The first rule that fits decides. Facts that point to one mechanism come first, then requirements that
 * belong to one, and last the guarantees that several mechanisms can break.
 */
import type { FactName } from '../../judging/timeline/facts.ts';
import type { PartName } from './parts.ts';

export interface Rule {
  /** All of these facts hold. */
  readonly facts?: readonly FactName[];
  /** None of these facts holds. */
  readonly unless?: readonly FactName[];
  /** The failure shows wrong records or offsets, or it shows none. */
  readonly isOfData?: boolean;
  /** The request has not failed with an error or for lack of a response. */
  readonly isAnswered?: true;
  /** The subject runs in ZooKeeper mode. */
  readonly isOfZooKeeper?: true;
  /** The violated requirement is one of these, or belongs to one of these areas. */
  readonly violates?: readonly string[];
  /** The violated requirement is none of these. */
  readonly except?: readonly string[];
  /** The suggested part in `parts.ts`. A rule without one suggests nothing, since several mechanisms fit. */
  readonly part?: PartName;
}

/** The requirements that promise progress after a fault, whichever mechanism brings it. */
const ofProgress = ['GUA-003', 'GUA-009', 'GUA-013', 'GUA-063', 'GUA-064', 'GUA-093'];

/** The requirements that promise to keep records when a leader is lost. */
const ofFailover = ['GUA-014', 'GUA-015', 'GUA-017', 'ELE-033'];

/** The requirements on the list of aborted transactions, which a log keeps in its transaction indexes. */
const ofAborted = ['MARK-007', 'MARK-008', 'MARK-016', 'MARK-030', 'ACK-005'];

/** The requirements on the sequences and the open transactions that a log knows of its producers. */
const ofProducers = ['ACK-003', 'GUA-020', 'GUA-021', 'IDM', 'MARK-003', 'MARK-021'];

/** The requirements on the first offset of a log. */
const ofLogStart = ['DRC-001', 'LOF-002', 'RET-007'];

/** The requirements on the lookup of a record by its time. */
const ofTimeLookups = ['LOF-003', 'LOF-004', 'LOF-005', 'LOF-008'];

/** The facts that say that another replica has the record, or had it. */
const ofAnotherLeader: readonly FactName[] = ['missedRecord', 'leaderMissedRecord', 'lostAtSuccessor'];

export const rules: readonly Rule[] = [
  // The exit explains a stall, and the output of the node explains the exit.
  { facts: ['exited'], isOfData: false },

  // How data was lost says more than the requirement under which a case has noticed it.
  { facts: ['lostTopic'], part: 'metadataLog' },
  { facts: ['lostElection'], part: 'controllerState' },
  { facts: ['acknowledgedRetry'], unless: ['leaderOutsideIsr'], part: 'retries' },
  // The leader may treat a retry differently, or may have given up the replica by then.
  { facts: ['onlyRetry'], unless: ['leaderOutsideIsr'] },
  { facts: ['acknowledgedAlone'], part: 'isr' },
  { facts: ['acknowledgedWhenReplaced'], part: 'commit' },
  { facts: ['epochWentBack'], part: 'controllerState' },
  { facts: ['replacedLeaderLeads'], part: 'isrChanges' },
  // Its registration may have hidden the loss, or the election may have ignored it.
  { facts: ['leaderLostDisk'] },
  { facts: ['leaderOutsideIsr'], violates: ['GUA-018', 'ELE'], part: 'election' },
  { facts: ['leaderOutsideIsr', 'servesUnreplicated'] },
  { facts: ['leaderOutsideIsr'], part: 'controllerState' },
  { facts: ['servesUnreplicated'], part: 'truncation' },

  // Stalls.
  { violates: ofProgress, facts: ['notMember'], isOfZooKeeper: true, part: 'zkRegistration' },
  { violates: ofProgress, facts: ['notMember'], part: 'sessions' },
  { violates: [...ofProgress, 'ISR-008'], facts: ['lostLeaderStays'], part: 'sessions' },
  { violates: ofProgress, facts: ['leaderless'], part: 'election' },
  // A controller that has not noticed its replacement keeps replicas out of sync too.
  {
    violates: ofProgress,
    facts: ['notRejoined', 'controllerReturned'],
    isOfZooKeeper: true,
    part: 'replacedController',
  },
  { violates: ofProgress, facts: ['notRejoined', 'controllerLost'], isOfZooKeeper: true },
  {
    facts: ['notRejoined', 'hadUnreplicated', 'recordsDeleted'],
    violates: [...ofProgress, 'REP'],
    part: 'truncationAtStart',
  },
  { violates: ofProgress, facts: ['notRejoined', 'hadUnreplicated'], part: 'truncation' },
  { violates: ofProgress, facts: ['notRejoined'], part: 'following' },

  // Only the cleaner treats a compacted topic differently.
  {
    violates: [...ofFailover, 'ACK', 'FET-015', 'LOG-012', 'MARK', 'PRD-009', 'RAS-021', 'RCV-001'],
    facts: ['onlyCompactedIsWrong'],
    unless: ['leaderMissedRecord', 'lostAtSuccessor', 'servesAlone'],
    part: 'cleaner',
  },
  { violates: ofAborted, facts: ['compacted'], part: 'cleaner' },

  // The state that a replica derives from its log is wrong since the step that has last changed it.
  { violates: [...ofAborted, ...ofProducers], facts: ['restarted'], part: 'producerState' },
  { violates: ofLogStart, facts: ['restarted'], part: 'checkpoints' },
  { violates: [...ofAborted, ...ofProducers], facts: ['wasReplaced'], part: 'truncatedState' },
  { violates: ['GUA-020', 'GUA-021'], facts: ['tookOver'], part: 'followerState' },
  { violates: ofLogStart, facts: ['tookOver'], part: 'following' },

  // Any mechanism can leave a request without a usable response.
  { violates: ['PIPE-011'] },
  // These requirements are about any state of a replica, including its indexes and its cleaned segments.
  { violates: ['RAS-021'] },
  // An absent broker is in the ISR if its loss was not noticed, or if the controller ignores the loss.
  { violates: ['ISR-008', 'ISR-010'] },
  // A replaced leader that has not returned to the ISR answers from its old log.
  { violates: ofTimeLookups, facts: ['wasReplaced', 'notRejoined'] },
  // The high watermark may not have moved, or the waiting request may have missed that.
  { violates: ['ISR-027'] },

  // Single requirements come before their areas.
  {
    violates: ['GUA-001', 'GUA-002', 'GUA-007', 'GUA-008', 'META-013', 'META-022', 'RSP-014'],
    part: 'sessions',
  },
  { violates: ['GUA-061', 'RSP-010', 'RSP-011', 'RSP-012', 'RSP-013'], part: 'quorum' },
  { violates: ['GUA-010', 'GUA-080', 'GUA-086'], part: 'metadataLog' },
  {
    violates: [
      'FET-010',
      'LOF-009',
      'LOF-011',
      'LOF-014',
      'META-008',
      'CTL-010',
      'CTL-011',
      'GUA-023',
      'GUA-024',
    ],
    part: 'epochs',
  },
  { violates: ['GUA-025', 'LOF-017', 'REP-028'], part: 'epochEnds' },
  { violates: ['FET-003', 'GUA-016', 'GUA-022', 'GUA-062', 'LOF-016'], part: 'isr' },
  { violates: ['GUA-019', 'REP-001', 'REP-010', 'REP-014'], part: 'truncation' },
  { violates: ['REP-018', 'REP-027'], part: 'truncatedState' },
  { violates: ['MEM-009'], part: 'zkBrokerLoss' },
  { violates: ['FET-043'], part: 'following' },
  { violates: ['GUA-005', 'GUA-006'], part: 'placement' },
  { violates: ['GUA-018'], part: 'election' },
  {
    violates: ['FET-007', 'FET-008', 'FET-021', 'FET-049', 'ISR-024', 'ISR-025', 'MARK-023'],
    part: 'waiting',
  },
  { violates: ['FET-004', 'FET-005', 'FET-006', 'FET-032', 'FET-044', 'FET-048'], part: 'fetchLimits' },
  { violates: ['FET-025', 'FET-026', 'FET-030', 'FET-031'], part: 'fetchSessions' },
  { violates: ['LOG-011', 'LOG-012'], part: 'recovery' },
  { violates: ['IDM-007', 'MARK-018', 'MARK-019'], part: 'producerState' },
  { violates: ['DRC-002'], part: 'checkpoints' },
  { violates: ['RET-007'], facts: ['onlyReplicaRestarted'], part: 'checkpoints' },
  { violates: ['MARK-007', 'MARK-008', 'MARK-016', 'MARK-020', 'MARK-030'], part: 'transactionIndex' },
  { violates: ['FET-016'], unless: ofAnotherLeader, part: 'offsetLookup' },
  { violates: ofTimeLookups, isAnswered: true, part: 'timeLookup' },
  { violates: ['CMP-001', 'CMP-019'], facts: ['lastFault'], part: 'cleanedRange' },

  { violates: ['REG'], part: 'sessions' },
  { violates: ['MEM'], part: 'zkRegistration' },
  { violates: ['FAI', 'SHD'], part: 'zkBrokerLoss' },
  { violates: ['QUO'], part: 'quorum' },
  { violates: ['SNP', 'FEA'], part: 'snapshots' },
  { violates: ['CEL', 'FOV'], part: 'zkFailover' },
  { violates: ['STM'], part: 'stateMachines' },
  { violates: ['MIG'], part: 'migration' },
  { violates: ['FEN'], part: 'epochs' },
  { violates: ['OLE'], part: 'epochEnds' },
  { violates: ['CTL'], part: 'leaderAndIsr' },
  { violates: ['ISR'], part: 'isr' },
  { violates: ['REP', 'LEC'], part: 'following' },
  { violates: ['ELE'], except: ['ELE-033'], part: 'election' },
  { violates: ['RAS'], part: 'reassignment' },
  { violates: ['PIPE', 'GUA-099'], part: 'connections' },
  { violates: ['PURG'], part: 'waiting' },
  { violates: ['FSN'], part: 'fetchSessions' },
  { violates: ['LOG'], part: 'segments' },
  { violates: ['RCV'], part: 'recovery' },
  { violates: ['CKP'], part: 'checkpoints' },
  { violates: ['RET'], except: ['RET-007'], part: 'retention' },
  { violates: ['DIR'], part: 'directories' },
  { violates: ['IDX'], part: 'indexes' },
  { violates: ['CMP', 'GOF-013'], part: 'cleaner' },

  // A replica may have kept something of the deleted topic.
  { facts: ['recreated'], isOfData: true },

  // Weaker facts decide where the requirement names no mechanism.
  { facts: ['newProducerEpoch'], isOfData: true, part: 'duplicates' },
  { facts: ['servesAlone'], isOfData: true, violates: ofFailover, part: 'isr' },
  { facts: ['skippedAtStart'], part: 'offsetLookup' },
  { facts: ['lostInRestart'], part: 'recovery' },
  { facts: ['lostAtSuccessor'], part: 'commit' },
  { facts: ['leaderMissedRecord'], part: 'following' },
  { facts: ['restarted'], violates: ['FET-015', 'PRD-007'], part: 'recovery' },
];

/**
 * The weakest rules, which apply only if the other failures of the test point to no mechanism either. A
 * guarantee of replication suggests replication unless a fact makes another mechanism a suspect.
 */
export const lastRules: readonly Rule[] = [
  { facts: ['missedRecord', 'controllerLost'], part: 'controllerState' },
  { violates: ['GUA-009', 'GUA-064', 'GUA-093'], unless: ['compacted'], part: 'following' },
  {
    violates: [...ofFailover, 'GUA-004', 'FET-016'],
    unless: ['restarted', 'compacted', 'onlyCompactedIsWrong', 'controllerLost'],
    part: 'commit',
  },
  { violates: ['ACK-002'], facts: ['missedRecord'], part: 'election' },
];
