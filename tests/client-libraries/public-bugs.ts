/**
 * Public bugs of client libraries from which no case was written. `public-bugs-page.ts` says how they were
 * picked.
 */

export interface PublicBug {
  /** The number of the issue or pull request, or the key in Apache's JIRA. */
  readonly report: string;
  /** A key of `clientLibraries`. */
  readonly library: string;
  readonly affected: string;
  readonly fixed: string;
  readonly symptom: string;
  /** The cases of its area, without `clients/`. */
  readonly cases: readonly string[];
  /** Matches the message of a failed check that shows the symptom. A bug without one is missed. */
  readonly sign?: RegExp;
  readonly whyMissed?: string;
}

export const publicBugs: readonly PublicBug[] = [
  {
    report: '1485',
    library: 'franz-go',
    affected: '1.22.1',
    fixed: '1.22.3',
    symptom:
      'A consumer with an eager assignor keeps reading revoked partitions if a rebalance begins while it fetches its offsets.',
    cases: [
      'each-fault-under-consumer[request=OffsetFetch]',
      'late-message-under-consumer[held=OffsetFetch-response]',
      'group-grows-and-shrinks',
    ],
    whyMissed:
      'A rebalance begins during a late OffsetFetch, but no check failed. The release fails that case only for another bug, which undoes a seek.',
  },
  {
    report: '1534',
    library: 'franz-go',
    affected: '1.22.1',
    fixed: '1.22.3',
    symptom:
      'A producer fails with INVALID_TXN_STATE if it aborts while the coordinator still completes the previous transaction.',
    cases: [
      'each-fault-under-transactional-producer[request=EndTxn]',
      'each-fault-under-transactional-producer[request=Produce]',
      'late-message-under-transactional-producer[held=EndTxn-response]',
      'aborts-and-commits-in-turn',
    ],
    whyMissed: 'No case delays the markers of one transaction while the producer aborts the next.',
  },
  {
    report: '4433',
    library: 'librdkafka',
    affected: '2.2.0',
    fixed: '2.3.0',
    symptom:
      'A consumer repeats OffsetForLeaderEpoch with an old epoch forever if the leader changes during a retry.',
    cases: [
      'each-fault-under-consumer[request=OffsetForLeaderEpoch]',
      'late-message-under-consumer[held=OffsetForLeaderEpoch-response]',
      'failover-under-consumer[down=leader]',
    ],
    sign: /late OffsetForLeaderEpoch response.*sent the same \w+ \d+ times/,
  },
  {
    report: '4447',
    library: 'librdkafka',
    affected: '2.2.0',
    fixed: '2.3.0',
    symptom: 'A consumer resets its position after a permanent error during the validation of that position.',
    cases: [
      'each-fault-under-consumer[request=OffsetForLeaderEpoch]',
      'late-message-under-consumer[held=OffsetForLeaderEpoch-response]',
      'failover-under-consumer[down=leader]',
    ],
    whyMissed:
      'The faults of OffsetForLeaderEpoch are retriable errors, late responses and lost connections. None is a permanent error.',
  },
  {
    report: '4686',
    library: 'librdkafka',
    affected: '2.3.0',
    fixed: '2.10.0',
    symptom:
      'A consumer returns to an earlier position after a cooperative change of its subscription, or when it resumes a partition that was not paused.',
    cases: [
      'late-message-under-consumer[held=Fetch-response]',
      'late-message-under-consumer[held=Heartbeat-response]',
    ],
    whyMissed: 'The cases make both calls, but no check failed with the settings and steps of this seed.',
  },
  {
    report: '4736',
    library: 'librdkafka',
    affected: '2.3.0',
    fixed: '2.10.0',
    symptom:
      'An idempotent producer fails with "Unable to reconstruct MessageSet" when it retries a large batch.',
    cases: ['each-fault-under-idempotent-producer[request=Produce]'],
    whyMissed:
      'The retried batches of the sweep have only a few records. Both releases fail that case for another reason: they store a record twice.',
  },
  {
    report: '4796',
    library: 'librdkafka',
    affected: '2.3.0',
    fixed: '2.10.0',
    symptom: 'A consumer does not move to a new leader for which Metadata has no leader epoch.',
    cases: ['each-fault-under-consumer[request=Metadata]', 'rolling-upgrade'],
    whyMissed: 'No fault removes the leader epoch from Metadata.',
  },
  {
    report: '4059',
    library: 'librdkafka',
    affected: '2.3.0',
    fixed: '2.10.0',
    symptom: 'A consumer loses its assignment if it commits during a cooperative rebalance.',
    cases: [
      'late-message-under-consumer[held=JoinGroup-response]',
      'late-message-under-consumer[held=OffsetCommit-request]',
      'commit-refused-in-rebalance',
    ],
    whyMissed:
      'No check forbids a consumer to give up its assignment, if it joins again and continues at the committed offsets.',
  },
  {
    report: '2629',
    library: 'kafka-python',
    affected: '2.2.8',
    fixed: '2.3.0',
    symptom:
      'A consumer resets its position, although its group has committed offsets, if OffsetFetch times out.',
    cases: [
      'each-fault-under-consumer[request=OffsetFetch]',
      'late-message-under-consumer[held=OffsetFetch-response]',
      'offset-fetch-while-loading',
    ],
    sign: /OffsetFetch: late.*is before the position of the consumer/,
  },
  {
    report: '2657',
    library: 'kafka-python',
    affected: '2.2.8',
    fixed: '2.3.0',
    symptom:
      'A consumer treats OFFSET_NOT_AVAILABLE and LEADER_NOT_AVAILABLE in ListOffsets as unexpected errors.',
    cases: ['each-fault-under-consumer[request=ListOffsets]'],
    whyMissed:
      'The release sends ListOffsets v4, which never gets OFFSET_NOT_AVAILABLE. No failure shows LEADER_NOT_AVAILABLE, and the other bug of this release disturbs the case.',
  },
];
