/**
 * Fixed bugs that the project did not cite when this list was committed. They are fixes after 3.0.0 and 3.7.0
 * in the history of Apache Kafka that a client can see in KRaft mode. The choice and the causes of misses are
 * model-labelled. The results are those of one trial. Do not add a case that was written later.
 */
import type { RealBug } from './real-bugs.ts';

const of30 = { affected: '3.0.0', fixed: '4.3.1' };
const of37 = { affected: '3.7.0', fixed: '4.3.1' };

export const unseenBugs: readonly RealBug[] = [
  {
    ticket: 13207,
    ...of30,
    symptom: 'A replica that has just become the leader truncates its log for a late Fetch response',
    gap: 'it needs a race between a Fetch response and an election',
  },
  {
    ticket: 13614,
    ...of30,
    symptom: 'The replication quota of a leader also throttles consumers',
    gap: 'the cases about throttled replicas measure followers and producers, and no consumer',
  },
  {
    ticket: 13767,
    ...of30,
    symptom: 'A Fetch that names a preferred read replica waits for its whole timeout',
    gap: 'the cases about preferred read replicas fetch with `max_wait_ms=0`',
  },
  {
    ticket: 13772,
    ...of30,
    symptom: 'After a change of `num.replica.fetchers`, some partitions stay with their former fetchers',
    gap: 'the walks showed no effect of this setting',
  },
  {
    ticket: 16082,
    ...of37,
    symptom: 'A broker resumes a move into the directory that already has the replica',
    gap: 'no case kills a broker during a move and also fails a directory',
  },
  {
    ticket: 16297,
    ...of37,
    symptom: 'After a disk failure during a move, the controller has the wrong directory for a replica',
    gap: 'the cases with a failed directory end earlier, at a start that finds a replica in two directories',
  },
  {
    ticket: 16452,
    ...of37,
    symptom: 'A leader that has lost its checkpoint files returns OFFSET_OUT_OF_RANGE',
    gap: 'the cases that remove checkpoint files have one replica',
  },
  {
    ticket: 16709,
    ...of37,
    symptom:
      'A log is never compacted again after a change of its partition during a move to another directory',
    fixed: '3.8.0',
    foundBy: ['compaction/checkpoint-moves', 'CMP-027'],
  },
  {
    ticket: 16807,
    ...of37,
    symptom: 'DescribeLogDirs lists topics that were not requested, without partitions',
    gap: 'no check forbids a topic without partitions in the response',
  },
  {
    ticket: 16814,
    ...of37,
    symptom: 'A broker does not start if a replica lacks `partition.metadata`',
    fixed: '3.8.0',
    foundBy: ['log/images-empty-log[after=stop]', 'RCV-013'],
  },
];
