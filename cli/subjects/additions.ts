/**
 * Many cases cannot run until the subject file offers more, such as a kill or a second node. This file tells
 * `ktck doctor` what the user can add to it, and how many more requirements then get a verdict.
 *
 * Shape   pure functions. Each step takes the cheapest addition that gains something after the steps before
 *         it; of equally cheap ones that which gains most. Those that find lost records come first.
 */

import type { CaseOutline } from '../../conformance/case.ts';
import { boundaryFaults } from '../../conformance/driver/subject/boundary-faults.ts';
import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import type { Subject, Waits } from '../../conformance/driver/subject/subject.ts';
import { type Claims, isEnforced } from '../../conformance/judging/claims.ts';
import { isAboutDurability } from '../../conformance/reports/durability.ts';
import { lackOfEveryForm, refusalOf } from '../../conformance/runner/case-needs.ts';
import type { Profile } from '../../spec/requirements/define.ts';
import { requirements } from '../../spec/requirements/index.ts';

interface Addition {
  /** The keys of the subject file, and what they promise. */
  readonly text: string;
  /** The text for nodes that `commands` start, if it differs; `false` if the addition does not suit them. */
  readonly withCommands?: string | false;
  /** Whether the addition suits only nodes that `commands` start. */
  readonly needsCommands?: true;
  readonly capabilities?: readonly Capability[];
  readonly waits?: Waits;
  readonly profile?: Profile;
  /** The other properties of the subject that the addition changes. */
  readonly facts?: Pick<
    Subject,
    'hasOwnControllers' | 'linksCarryMetadata' | 'controllerCounts' | 'mostBrokers' | 'configFault'
  >;
  /** The capability that the subject must already have for this addition. */
  readonly after?: Capability;
  /** It is about nodes that keep replicas on their own disks, so it does not suit shared storage. */
  readonly needsDisks?: true;
}

/** The cheapest additions, which only state what the broker does anyway. */
const statements: readonly Addition[] = [
  { text: 'waits: {retentionMs: …}: the longest time until retention applies', waits: { retentionMs: 1 } },
  { text: 'waits: {compactionMs: …}: the longest time until a log is compacted', waits: { compactionMs: 1 } },
  {
    text: 'control: [kill]: a killed node keeps its data',
    withCommands: 'commands: {kill: …}: kills a node, which keeps its data',
    capabilities: ['kill'],
    after: 'restart',
  },
  {
    text: 'control: [pause]: a node may be frozen',
    withCommands: 'commands: {pause: …, resume: …}: freezes a node',
    capabilities: ['pause'],
    after: 'restart',
  },
  {
    text: 'control: [wipe]: a node may return with an empty disk',
    withCommands: 'commands: {wipe: …, hasData: …}: a node may return with an empty disk and the same id',
    capabilities: ['wipe'],
    needsDisks: true,
    after: 'restart',
  },
  {
    text: 'control: [powerLoss], with launch on ext4: a node may lose its unsynced data',
    withCommands: false,
    capabilities: ['powerLoss'],
    needsDisks: true,
    after: 'kill',
  },
  {
    text: 'claims: {profiles: [protocol, isr]}: it replicates with in-sync replicas',
    profile: 'isr',
    needsDisks: true,
    after: 'nodes',
  },
  {
    text: 'security: {authorizer: true}: it refuses what no ACL allows',
    capabilities: ['acls'],
    after: 'accounts',
  },
];

/** The additions that need a start script, or another set-up of the broker. */
const setUps: readonly Addition[] = [
  { text: 'launch or commands: how to start, stop and kill a node', capabilities: ['restart', 'kill'] },
  {
    text: 'topology: {nodes: [3]}: the broker runs as a cluster',
    capabilities: ['nodes'],
    facts: { mostBrokers: 3 },
    after: 'restart',
  },
  {
    text: 'commands: {isolate: …, rejoin: …}: cuts a node off from the other nodes',
    needsCommands: true,
    capabilities: ['isolate'],
    after: 'nodes',
  },
  {
    text: 'control: [partition]: ktck may cut the network, as the nodes reach each other only at the ports that it passes',
    withCommands: false,
    capabilities: ['partition'],
    after: 'nodes',
  },
  {
    text: 'topology: {controllers: [1]} or {externalMetadata: true}: the metadata is kept outside the brokers',
    facts: { linksCarryMetadata: false },
    after: 'nodes',
  },
  {
    text: 'topology: {nodes: [3, 5]}: a majority remains when two brokers are down',
    facts: { mostBrokers: 5 },
    needsDisks: true,
    after: 'nodes',
  },
  { text: 'security: {users: […]}: accounts without permissions', capabilities: ['accounts'] },
  {
    text: 'security: {users: […], authorizer: true}: accounts without permissions, and ACLs',
    capabilities: ['accounts', 'acls'],
  },
  {
    text: 'security: {listeners: {SASL_SSL: …}}: a listener with SASL',
    capabilities: ['sasl'],
    after: 'accounts',
  },
  { text: 'security: {listeners: {SSL: …}}: a listener with TLS', capabilities: ['tls'] },
  {
    text: 'remoteTier: {…} and waits: {tieringMs: …}: topics can keep their records in object storage',
    capabilities: ['remote'],
    waits: { tieringMs: 1 },
  },
  {
    text: 'remoteTier: {directory: …}: the remote objects are files that cases may damage',
    capabilities: ['objects'],
    after: 'remote',
  },
];

/** The additions that need a broker which is like Apache Kafka in more than its protocol for clients. */
const features: readonly Addition[] = [
  {
    text: "control: [config]: it applies Kafka's broker settings in KTCK_CONFIG",
    capabilities: ['config'],
    facts: { configFault: () => undefined },
    after: 'restart',
  },
  {
    text: "control: [dataDir]: its files in KTCK_DATA_DIR have Kafka's layout",
    capabilities: ['dataDir'],
    needsDisks: true,
    after: 'restart',
  },
  {
    text: 'topology: {controllers: [1, 3], kraft: true}: its controllers serve the APIs of KRaft',
    capabilities: ['controllers', 'listen'],
    facts: { linksCarryMetadata: false, controllerCounts: [1, 3], hasOwnControllers: false },
    after: 'restart',
  },
];

const proxyCapabilities: readonly Capability[] = ['kill', 'pause', 'wipe', 'sasl', 'tls', 'accounts'];

/** Whether an addition is possible for a proxy, whose subject file cannot change the brokers behind it. */
const suitsProxy = ({ capabilities = [], facts }: Addition): boolean =>
  facts === undefined && capabilities.every((each) => proxyCapabilities.includes(each));

/** Whether the subject offers faults at one address in front of its nodes. */
const hasOneAddress = ({ offeredFaults = [] }: Subject): boolean =>
  offeredFaults.some(({ kind }) => boundaryFaults[kind].boundary === 'address');

/** One addition, and the requirements that it brings within reach. */
export interface Step {
  readonly text: string;
  readonly gain: number;
  /** More cases then check that records survive a fault. */
  readonly findsLoss: boolean;
}

/** Lists the enforced requirements of the cases that can run, once for each case. */
function checksOf(suite: readonly CaseOutline[], subject: Subject, claims: Claims): string[] {
  return suite
    .filter((outline) => canRun(outline, subject, claims))
    .flatMap(({ checks }) => checks)
    .filter((id) => isEnforced(requirements[id], claims));
}

/**
 * Whether the case can run. It first looks for a missing capability, which is quicker and rules out most
 * cases.
 */
const canRun = (outline: CaseOutline, subject: Subject, claims: Claims): boolean =>
  lackOfEveryForm(outline, subject) === undefined &&
  refusalOf(outline, subject, { ...claims, allowCrash: false }) === undefined;

/** Lists the additions that gain something, in the order in which to make them. */
export function stepsFor(suite: readonly CaseOutline[], subject: Subject, claims: Claims): Step[] {
  const before = checksOf(suite, subject, claims);
  const [reach, lossChecks] = [new Set(before).size, before.filter(isAboutDurability).length];
  const lacking = suite.filter((outline) => lackOfEveryForm(outline, subject) !== undefined);
  const [best] = [statements, setUps, features]
    .flatMap((additions, cost) => additions.map((addition) => ({ addition, cost })))
    .filter(({ addition: { after } }) => after === undefined || subject.capabilities.has(after))
    .filter(({ addition }) => subject.openUpstream === undefined || suitsProxy(addition))
    .filter(({ addition }) =>
      subject.startsByCommands ? addition.withCommands !== false : !addition.needsCommands,
    )
    .filter(({ addition }) => !(addition.needsDisks && subject.hasSharedStorage))
    .filter(({ addition }) => !(addition.after === 'nodes' || addition.facts) || !hasOneAddress(subject))
    .map(({ addition, cost }) => {
      const extended = extendedBy(subject, addition);
      const claimed = { ...claims, profiles: claims.profiles.concat(addition.profile ?? []) };
      // A new profile changes which requirements count in all cases. Any other addition only matters for the
      // cases that could not run so far.
      const after = addition.profile
        ? checksOf(suite, extended, claimed)
        : before.concat(checksOf(lacking, extended, claims));
      const isMore = after.filter(isAboutDurability).length > lossChecks;
      const gain = new Set(after).size - reach;
      return {
        text: (subject.startsByCommands && addition.withCommands) || addition.text,
        cost,
        extended,
        claimed,
        gain,
        findsLoss: isMore && !features.includes(addition),
      };
    })
    .filter(({ gain, findsLoss }) => gain > 0 || findsLoss)
    .sort((a, b) => Number(b.findsLoss) - Number(a.findsLoss) || a.cost - b.cost || b.gain - a.gain);
  if (best === undefined) return [];
  const { text, gain, findsLoss, extended, claimed } = best;
  return [{ text, gain, findsLoss }, ...stepsFor(suite, extended, claimed)];
}

/** Formats how many cases can run, and what to add for more. */
export function reachLines(suite: readonly CaseOutline[], subject: Subject, claims: Claims): string[] {
  const refusals = suite
    .map((each) => refusalOf(each, subject, { ...claims, allowCrash: false }))
    .filter((refusal) => refusal?.verdict !== 'inapplicable');
  const runnable = refusals.filter((refusal) => refusal === undefined);
  const reach = new Set(checksOf(suite, subject, claims)).size;
  const steps = stepsFor(suite, subject, claims);
  const section = (title: string, some: readonly Step[]): string[] =>
    some.length === 0
      ? []
      : [
          '',
          title,
          ...some.map(({ text, gain }) => `  ${(gain > 0 ? `+${gain}` : '').padStart(5)}  ${text}`),
        ];
  return [
    `  profiles    ${claims.profiles.join(', ')}`,
    `  cases       ${runnable.length} of ${refusals.length} can run, for ${reach} requirements`,
    ...section(
      'To find lost records, add to the subject file (ktck.subject.yaml) what is true of your broker:',
      steps.filter(({ findsLoss }) => findsLoss),
    ),
    ...section(
      'Add to the subject file, for verdicts on more requirements, the cheapest first:',
      steps.filter(({ findsLoss }) => !findsLoss),
    ),
  ];
}

/** Returns the subject as it would be with this addition. */
const extendedBy = (subject: Subject, { capabilities = [], waits, facts }: Addition): Subject => ({
  ...subject,
  ...facts,
  capabilities: new Set([...subject.capabilities, ...capabilities]),
  waits: { ...waits, ...subject.waits },
});
