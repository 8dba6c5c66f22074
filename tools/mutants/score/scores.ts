/** The two kinds of samples of generated mutants: which code is changed, and what the subject offers. */
import type { Profile } from '../../../spec/requirements/define.ts';

export interface Score {
  /** The name of the file that `--write` writes. */
  readonly name: string;
  /** The file with the labels of its survivors, in this folder. */
  readonly labels: string;
  readonly flags: string;
  /** Whether a file of the reference is changed. */
  changes(file: string): boolean;
  /**
   * With the capabilities of `examples/cluster`: the profiles that the subject claims. Each is tried on the
   * survivors of those before it.
   */
  readonly exampleProfiles?: readonly Profile[];
}

export const withAllMeans: Score = {
  name: 'mutation-score',
  labels: 'survivor-labels.json',
  flags: '--generated',
  changes: () => true,
};

/** The code of ZooKeeper mode. All other code is tried in KRaft mode, which is that of the example. */
export const zooKeeperCode =
  /^reference\/(cluster\/(zk-controller|state-machines|control-requests)|partitions\/leader-and-isr|node\/zookeeper)\//;

const coreCode = [
  'cluster/membership/',
  'node/kraft/broker-lifecycle.ts',
  'node/zookeeper/registration.ts',
  'node/zookeeper/controlled-shutdown.ts',
  'cluster/controller/',
  'cluster/election/',
  'cluster/quorum/',
  'cluster/zk-controller/',
  'cluster/state-machines/',
  'core/fencing/',
  'cluster/control-requests/',
  'partitions/leader-and-isr/',
  'partitions/replication/',
  'partitions/followers/',
  'partitions/isr/',
  'network/requests/',
  'core/purgatory/',
  'partitions/produce/',
  'partitions/fetch/',
  'partitions/offsets/',
  'storage/log/',
  'storage/idempotence/',
  'storage/markers/',
  'storage/index/',
  'storage/compaction/',
];

/** Files in those folders that belong to other chapters. */
const otherFeatures = /acls|authentication|quota|throttl|features|snapshot|voter-changes|kraft-version/;

export const bySubjectFile: Score = {
  name: 'subject-file-score',
  labels: 'subject-file-labels.json',
  flags: '--generated --subject-file',
  changes: (file) =>
    coreCode.some((path) => file.startsWith(`reference/${path}`)) &&
    (file.startsWith('reference/storage/') || !otherFeatures.test(file)),
  exampleProfiles: ['protocol', 'isr'],
};
