/**
 * Fixed bugs that the project did not cite when this list was committed. They are fixes after 3.0.0 and 3.7.0 in the history of
 * Apache Kafka that a client can see, in the mode in which the adapter runs these releases. The choice is model-labelled.
 * The results are those of one trial, and stay as they are when cases are added.
 */
import type { RealBug } from './real-bugs.ts';

const of30 = { affected: '3.0.0', fixed: '4.3.1' };
const of37 = { affected: '3.7.0', fixed: '4.3.1' };

export const unseenBugs: readonly RealBug[] = [
  {
    ticket: 13207,
    ...of30,
    symptom: 'A replica that has just become the leader truncates its log for a late Fetch response',
  },
  { ticket: 13614, ...of30, symptom: 'The replication quota of a leader also throttles consumers' },
  {
    ticket: 13767,
    ...of30,
    symptom: 'A Fetch that names a preferred read replica waits for its whole timeout',
  },
  {
    ticket: 13772,
    ...of30,
    symptom: 'After a change of `num.replica.fetchers`, some partitions stay with their former fetchers',
  },
  {
    ticket: 16082,
    ...of37,
    symptom: 'A broker resumes a move into the directory that already has the replica',
  },
  {
    ticket: 16297,
    ...of37,
    symptom: 'After a disk failure during a move, the controller has the wrong directory for a replica',
  },
  {
    ticket: 16452,
    ...of37,
    symptom: 'A leader that has lost its checkpoint files returns OFFSET_OUT_OF_RANGE',
  },
  {
    ticket: 16709,
    ...of37,
    symptom: 'A log is never compacted again after its leader has changed during a move to another directory',
  },
  {
    ticket: 16807,
    ...of37,
    symptom: 'DescribeLogDirs lists topics that were not requested, without partitions',
  },
  { ticket: 16814, ...of37, symptom: 'A broker does not start if a replica lacks `partition.metadata`' },
];
