/**
 * What a user can add to a subject file, and how many more requirements then get a verdict.
 *
 * Shape   pure functions. Each step takes the addition that gains most after the steps before it.
 */
import type { CaseDefinition } from '../../conformance/case.ts';
import type { Capability, Subject, Waits } from '../../conformance/driver/operations.ts';
import { refusalOf } from '../../conformance/runner/plan.ts';
import { type Claims, isEnforced } from '../../conformance/runner/verdicts.ts';
import { requirements } from '../../spec/requirements/index.ts';

interface Addition {
  /** The keys of the subject file, and what they promise. */
  readonly text: string;
  readonly capabilities?: readonly Capability[];
  readonly waits?: Waits;
  /** It is of no use without this capability. */
  readonly after?: Capability;
}

const additions: readonly Addition[] = [
  { text: 'launch or commands: how to start, stop and kill a node', capabilities: ['lifecycle', 'crash'] },
  {
    text: 'topology: {nodes: [3]}: the broker runs as a cluster',
    capabilities: ['nodes'],
    after: 'lifecycle',
  },
  { text: 'control: [kill]: a killed node keeps its data', capabilities: ['crash'], after: 'lifecycle' },
  { text: 'control: [pause]: a node may be frozen', capabilities: ['pause'], after: 'lifecycle' },
  {
    text: 'control: [wipe]: a node may return with an empty disk',
    capabilities: ['wipe'],
    after: 'lifecycle',
  },
  {
    text: 'control: [partition]: the nodes advertise the proxies of ktck',
    capabilities: ['links'],
    after: 'nodes',
  },
  {
    text: "control: [config]: it applies Kafka's broker settings in KTCK_CONFIG",
    capabilities: ['config'],
    after: 'lifecycle',
  },
  {
    text: "control: [dataDir]: its files in KTCK_DATA_DIR have Kafka's layout",
    capabilities: ['disk'],
    after: 'lifecycle',
  },
  { text: 'security: {users: […]}: accounts without permissions', capabilities: ['accounts'] },
  {
    text: 'security: {authorizer: true}: it refuses what no ACL allows',
    capabilities: ['acls'],
    after: 'accounts',
  },
  {
    text: 'security: {listeners: {SASL_SSL: …}}: a listener with SASL',
    capabilities: ['sasl'],
    after: 'accounts',
  },
  { text: 'security: {listeners: {SSL: …}}: a listener with TLS', capabilities: ['tls'] },
  { text: 'waits: {retentionMs: …}: the longest time until retention applies', waits: { retentionMs: 1 } },
  { text: 'waits: {compactionMs: …}: the longest time until a log is compacted', waits: { compactionMs: 1 } },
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

/** One addition, and the requirements that it brings within reach. */
export interface Step {
  readonly text: string;
  readonly gain: number;
}

/** The enforced requirements of the cases that can run. */
export function reachOf(suite: readonly CaseDefinition[], subject: Subject, claims: Claims): number {
  const permission = { ...claims, allowCrash: false };
  const runnable = suite.filter((definition) => refusalOf(definition, subject, permission) === undefined);
  const checked = new Set(runnable.flatMap(({ checks }) => checks));
  return [...checked].filter((id) => isEnforced(requirements[id], claims)).length;
}

/** The additions that gain something, in the order in which to make them. */
export function stepsFor(suite: readonly CaseDefinition[], subject: Subject, claims: Claims): Step[] {
  const before = reachOf(suite, subject, claims);
  const [best] = additions
    .filter(({ after }) => after === undefined || subject.capabilities.has(after))
    .map((addition) => {
      const extended = extendedBy(subject, addition);
      return { text: addition.text, extended, gain: reachOf(suite, extended, claims) - before };
    })
    .sort((a, b) => b.gain - a.gain);
  if (best === undefined || best.gain === 0) return [];
  return [{ text: best.text, gain: best.gain }, ...stepsFor(suite, best.extended, claims)];
}

const extendedBy = (subject: Subject, { capabilities = [], waits }: Addition): Subject => ({
  ...subject,
  capabilities: new Set([...subject.capabilities, ...capabilities]),
  waits: { ...waits, ...subject.waits },
});
