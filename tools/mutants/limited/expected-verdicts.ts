/** Which requirements a limitation violates, and which it may leave without a verdict. The tables are model-labelled. */
import { isAboutSetting } from '../../../conformance/runner/excuses.ts';
import { type Field, messageOf } from '../../../conformance/wire/schema.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';

/** By names of limitations: the requirements, by their id, title and text. */
type Table = readonly (readonly [limitations: RegExp, requirements: RegExp])[];

const violated: Table = [
  [/^(min|max):/, /^META-0(27|28|34)/],
  [/^(refuses-assignments|ignores-assignments|forces-factor)$/, /^TOP-.*assignment/],
  [/^forces-factor$/, /^TOP-.*replication.factor|^RSP-006/],
  [/^ignores:retention\.ms$/, /^(TOP-006|TOP-020|RSP-006)/],
  [/^ignores:cleanup\.policy$/, /compacted topic/],
  [/^ignores:unclean/, /^ELE-023/],
  [/^fault:admits-at-once$/, /^GRP-003/],
  [/^fault:no-log-start$/, /^(FET-009|FSN-005|REP-012|QTA-010)/],
  [/^fault:null-metadata$/, /^GOF-00[24]/],
  [/^fault:refused-at-zero$/, /^PRD-029/],
  [/^fault:no-cleaner$/, /^CMP-019/],
  [/^fault:no-retention$/, /^RET-001/],
];

/** The words by which a text needs something without naming its API or setting. */
const features: Table = [
  [
    /:(FindCoordinator|InitProducerId|AddPartitionsToTxn|EndTxn)\b/,
    /^(TXN|MARK)-|transaction|marker|abort|stable offset/i,
  ],
  [
    /:(AddOffsetsToTxn|TxnOffsetCommit)\b/,
    /Txn(OffsetCommit)?\b.*offsets?|offsets?.*transaction|transaction.*offsets|TxnOffsetCommit/i,
  ],
  [/:InitProducerId\b/, /producer|sequence/i],
  [/:FindCoordinator\b/, /^(GOF|CGP)-|coordinator|group|member|commit/i],
  [/:(JoinGroup|SyncGroup|Heartbeat)\b/, /^GRP-|member|generation/i],
  [/:ConsumerGroupHeartbeat\b/, /^(CGP|ASG)-|^GUA-033|ConsumerGroup/],
  [/:Offset(Commit|Fetch)\b/, /^GOF-|commit|OffsetFetch/i],
  [/:LeaveGroup\b/, /leaves?\b|left\b/],
  [
    /:CreateTopics\b/,
    /creat|durable topic|replica|follower|ISR|leader|partitions|^(CMP|RET|CFG|GUA|RAS)-|\b[a-z]+\.[a-z.]+[a-z]\b/,
  ],
  [/:DeleteTopics\b/, /delet|created again/i],
  [/:CreatePartitions\b/, /new partitions/i],
  [/admits-at-once/, /MEMBER_ID_REQUIRED|member id/],
  [/:DeleteRecords\b/, /log.start|deleted/i],
  [/:(Describe|Alter|IncrementalAlter)Configs\b/, /^CFG-|config|throttle|change/i],
  [/:(Alter|List)PartitionReassignments\b/, /^RAS-|reassign/i],
  [/:DescribeLogDirs\b/, /^DIR-/],
  [/:(cleanup\.policy|segment\.bytes)$|no-cleaner/, /^CMP-|compact|clean/i],
  [/:(retention\.\w+|segment\.bytes)$|no-retention/, /retention|segment/i],
  [/:message\.timestamp\.type/, /LogAppendTime|append time/i],
  [/:unclean\.leader/, /unclean/i],
  [/^hides-replicas$/, /replica|follower|^RAS-/i],
  [/^forces-factor$/, /one replica|new replica|no replica|not a replica|^RAS-/i],
];

/** The words by which a text needs a later version without naming it or its fields. */
const laterFeatures: Table = [
  [/^max:Metadata:\d$/, /^(CGP|ASG)-|^(GUA-033|FSN-022|RSP-009|FET-038)|ConsumerGroup/],
  [/^max:(Metadata:[0-6]|Fetch:[0-8])$/, /epoch|current_leader/i],
  [/^max:Metadata:[0-7]$/, /authorized.operations/i],
  [/^max:(Produce:[0-8]|Fetch:(\d|1[01]))$/, /^WIRE-023/],
  [/^max:Fetch:[0-6]$/, /^FSN-/],
  [/^max:Fetch:/, /^FSN-.*\bids?\b/],
  [/^max:(Produce:[0-5]|Fetch:[0-7]|(Create|Delete)(Topics|Partitions):\d)$/, /^QTA-/],
  [/^max:FindCoordinator:0$/, /^(TXN|MARK)-|transaction|marker|fenced producer/i],
  [/^max:(JoinGroup|SyncGroup|Heartbeat|LeaveGroup):/, /static|instance id/i],
  [/^max:JoinGroup:[0-3]$/, /MEMBER_ID_REQUIRED|member id/],
  [/^max:Offset(Commit|Fetch):[0-8]$/, /^CGP-.*offsets/i],
  [/^max:ConsumerGroupHeartbeat:0$/, /regular expression/],
  [/^max:ElectLeaders:0$/, /unclean/],
];

/** By names of limitations: the mutants that their cases cannot find on such a broker. */
const disabledMutants: Table = [
  [/:compression\.type$/, /^BAT-001-b$/], // Only a broker that changes the codec encodes records.
  [/-assignments$|^forces-factor$/, /^META-013-b$/], // The stopped leader must have the lowest id.
  [/^forces-factor$/, /^(RCV-001-a|CMP-010-a|META-017-b)$/], // Another replica takes over from the stopped leader, with all records.
  [/admits-at-once/, /^GRP-021-c$/], // No member waits with an id that it has not used.
  [/^other-client-ids$/, /^ISR-001-a$/], // Without a cut the follower is paused, and the end of its session shrinks the ISR.
  // Their cases need the setting, so the runner cannot tell these failures from an effect of its absence.
  [/:min\.cleanable\.dirty\.ratio$/, /^(CMP-0(12|21|24|33)|RAS-021)-a$/],
  [/:min\.insync\.replicas$/, /^(TXN-043|ISR-009)-/],
];

export const disables = (name: string, mutantId: string): boolean =>
  disabledMutants.some(([names, ids]) => names.test(name) && ids.test(mutantId));

const wordsOf = (id: string): string => {
  const { title, text } = requirements[id as RequirementId];
  return `${id} ${title}. ${text}`.replace(/\s+/g, ' ');
};

const isIn = (table: Table, name: string, id: string): boolean =>
  table.some(([names, words]) => names.test(name) && words.test(wordsOf(id)));

export function violates(name: string, id: string): boolean {
  const [kind = '', what = ''] = name.split(':');
  const isWithoutEffect = kind === 'ignores' || kind === 'clamps';
  return isIn(violated, name, id) || (isWithoutEffect && isAboutSetting(id as RequirementId, what));
}

/** Whether the text of the requirement needs what the limitation takes away. */
export function needsMissing(name: string, id: RequirementId): boolean {
  const [kind, what = name, version] = name.split(':');
  const words = wordsOf(id);
  if (violates(name, id)) return true;
  const isNeeded = words.includes(what) || isIn(features, name, id);
  if (kind !== 'max' && kind !== 'min') return isNeeded;
  const fields = ['Request', 'Response'].flatMap((side) =>
    lackingFields(messageOf(what + side).fields, Number(version)),
  );
  return (
    (isNeeded && /\bv\d|version/i.test(words)) ||
    isIn(laterFeatures, name, id) ||
    fields.some((field) => field.test(words))
  );
}

/** The fields that this version lacks, as a text would name them. Names of one word are too common. */
const lackingFields = (fields: readonly Field[], version: number): RegExp[] =>
  fields.flatMap(({ key, inVersion, fields: inner = [] }) => {
    if (inVersion(version)) return lackingFields(inner, version);
    return /[A-Z]/.test(key) ? [new RegExp(key.replace(/[A-Z]/g, '[ _]$&'), 'i')] : [];
  });
