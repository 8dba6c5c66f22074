/** The two mutation scores: which code is changed, what the subject offers, and how the page describes that. */
import type { Profile } from '../../../spec/requirements/define.ts';

export interface Score {
  /** Of its page and its record in `docs/generated`. */
  readonly name: string;
  /** The file with the labels of its survivors, in this folder. */
  readonly labels: string;
  readonly flags: string;
  /** Whether a file of the reference is changed. */
  changes(file: string): boolean;
  /** With the capabilities of `examples/cluster`: the profiles that the subject claims. Each is tried on the survivors of those before it. */
  readonly exampleProfiles?: readonly Profile[];
  readonly title: string;
  /** Ends the sentence "generated bugs in …". */
  readonly code: string;
  readonly goal: string;
  readonly subject: string;
  readonly observable: string;
}

export const withAllMeans: Score = {
  name: 'mutation-score',
  labels: 'survivor-labels.json',
  flags: '--generated',
  changes: () => true,
  title: 'Mutation score',
  code: 'the reference broker',
  goal: 'The goal is 90 %, and 80 % in each chapter. A broker that is connected by a subject file gets [a score of its own](subject-file-score.md).',
  subject: `The subject has all profiles of brokers and \`--allow-crash\`, and each case runs in KRaft and in ZooKeeper mode. Cases with TLS and those for libraries do not run in the simulator.`,
  observable:
    'a client, another node or a reader of the data directory can tell it from the reference by more than speed, memory or a random choice',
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
  'storage/retention/',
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
  title: 'Mutation score through a subject file',
  code: 'the core mechanisms of the reference broker, using only the capabilities of `examples/cluster`',
  goal: 'The goal is 90 %. The built-in adapter gets [a score of its own](mutation-score.md).',
  subject: `The core mechanisms are membership, controllers, epoch fencing, LeaderAndIsr, replication, request processing, storage with its indexes, and compaction; [scores.ts](../../tools/mutants/score/scores.ts) lists their folders.
The subject has the nodes, faults, settings and waits of [examples/cluster](../../examples/cluster/ktck.subject.yaml), and claims \`protocol\` and \`isr\`. No case reads a file, plays a node, or connects to a controller.
Mutants in the code of ZooKeeper mode run with ZooKeeper in place of the controllers, and all others in KRaft mode only.`,
  observable:
    'a client of this cluster can tell it from the reference by more than speed, memory or a choice that is left to the broker, after any requests and any of the faults of the subject file',
};

export const scores: readonly Score[] = [bySubjectFile, withAllMeans];
