/**
 * Fixed bugs of released Apache Kafka, from its issue tracker. `fixed` is a later release with the fix,
 * chosen so that few are downloaded. The choice of case and the causes of misses are model-labelled.
 */
import type { RequirementId } from '../../spec/requirements/index.ts';

export interface RealBug {
  readonly ticket: number;
  readonly symptom: string;
  readonly affected: string;
  readonly fixed: string;
  /** A pattern of `--select`, and the requirement that it must fail. */
  readonly foundBy?: readonly [pattern: string, requirement: RequirementId];
  /** The seed of a drawn case; by default 1. */
  readonly seed?: number;
  /** `--sample` runs it. These share their releases, and need no restart. */
  readonly isInSample?: true;
  /** Why it is known to be missed. */
  readonly gap?: string;
}

const of24 = { affected: '2.4.0', fixed: '2.8.2' };
const of33 = { affected: '3.3.1', fixed: '3.6.0' };
const of36 = { affected: '3.6.0', fixed: '4.3.1' };

export const realBugs: readonly RealBug[] = [
  {
    ticket: 8764,
    ...of24,
    symptom: 'The cleaner loops on a gap at the first dirty offset',
    gap: 'not reproduced',
  },
  {
    ticket: 9254,
    ...of24,
    symptom: 'Topics lose the effect of their settings after changes of a cluster-wide default',
    foundBy: ['properties/administration-on-one-broker-with-faults', 'GUA-091'],
  },
  {
    ticket: 9338,
    ...of24,
    symptom: 'An incremental Fetch with a wrong leader epoch is served',
    foundBy: ['fetch-sessions/remembered', 'FSN-007'],
  },
  {
    ticket: 9491,
    ...of24,
    symptom: 'A follower that has restarted its log leads with a high watermark below its start',
    gap: 'its case, `replication/restarted-log`, needs KRaft',
  },
  {
    ticket: 9617,
    ...of24,
    symptom: 'A follower never copies a batch above a lowered `max.message.bytes`',
    foundBy: ['situations/kill[situation=killed,state=large,question=size-limit]', 'GUA-009'],
  },
  {
    ticket: 10706,
    ...of24,
    affected: '2.4.1', // On 2.4.0 the walk ends earlier, at KAFKA-9254.
    symptom: 'A replica that has led without a write never catches up',
    foundBy: ['properties/administration-with-faults', 'GUA-093'],
  },
  {
    ticket: 14334,
    ...of33,
    symptom: 'A Fetch that waits at a follower is not answered early',
    foundBy: ['situations/admin[situation=moved-leader,state=plain,question=waiting-requests]', 'FET-043'],
  },
  {
    ticket: 14337,
    ...of33,
    symptom: 'The name of a deleted topic still collides with others',
    foundBy: ['controller/name-of-a-deleted-topic', 'TOP-045'],
  },
  {
    ticket: 14358,
    ...of33,
    fixed: '4.3.1',
    symptom: 'A topic can have the name of the metadata log',
    foundBy: ['controller/metadata-topic', 'TOP-046'],
  },
  {
    ticket: 14372,
    ...of33,
    symptom: 'A consumer is sent to a follower that is out of sync',
    foundBy: ['fetch/closest-replica', 'FET-035'],
  },
  {
    ticket: 14612,
    ...of33,
    symptom: 'A topic gets the settings of a refused creation',
    foundBy: ['properties/administration-on-one-broker', 'GUA-090'],
  },
  {
    ticket: 14616,
    ...of36,
    symptom: 'A replica of a topic that was created again while its broker was stopped never joins the ISR',
    foundBy: ['situations/stop[situation=stopped,state=plain,question=topic-changes]', 'GUA-009'],
  },
  {
    ticket: 16310,
    ...of36,
    symptom: 'ListOffsets returns a wrong offset for the largest timestamp',
    foundBy: ['offsets/largest-timestamp', 'LOF-005'],
    isInSample: true,
  },
  {
    ticket: 16371,
    ...of36,
    symptom: 'An offset stays unstable after a refused TxnOffsetCommit',
    foundBy: ['transactions/offsets-of-two-producers', 'TXN-029'],
    isInSample: true,
  },
  {
    ticket: 16386,
    ...of36,
    symptom: 'Produce returns NETWORK_EXCEPTION while the transaction coordinator is lost',
    foundBy: ['guarantees/errors-during-a-fault', 'GUA-094'],
  },
  {
    ticket: 16588,
    ...of36,
    symptom: 'A clean stop hangs with `log.segment.delete.delay.ms=0`',
    foundBy: ['config/lowest-values[settings=delays]', 'CFG-048'],
  },
  {
    ticket: 17076,
    ...of36,
    symptom: 'No consumer reaches the end of a compacted log whose active segment is empty',
    foundBy: ['compaction/gap-at-the-end', 'CMP-009'],
    isInSample: true,
  },
  {
    ticket: 17584,
    ...of36,
    symptom: 'A change of another broker setting resets the retention time',
    foundBy: ['retention/after-another-change', 'RET-012'],
  },
];
