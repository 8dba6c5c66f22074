/**
 * Judges what leaders and coordinators have answered between two faults: latest offsets, committed offsets
 * and records. A consumer acts on a wrong answer, even if the final read later finds all data. A replaced
 * leader may answer from its old state, so `state/role-proof.ts` decides which answers count.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import { boundaryFaults } from '../../driver/subject/boundary-faults.ts';
import { type Conditions, mayLoseCommit, mayLoseRecords } from './permitted-losses.ts';
import type { CoordinatedScope } from './state/coordinated-scope.ts';
import type { Contradiction, JudgedAnswer, Question } from './state/events.ts';
import { PartitionScope } from './state/partition-scope.ts';
import type { Scopes } from './state/scopes.ts';

/**
 * The kind of the last fault before an answer: a `failover`, a `restart` in a cluster too small for one, or
 * `hidden` if it has hit one of several nodes behind a single address.
 */
type LastFault = 'failover' | 'restart' | 'hidden';

interface Rule extends Required<Pick<Observation, 'at' | 'actual' | 'expected' | 'consequence'>> {
  /**
   * The requirement that a wrong answer violates after each kind of fault. After the others it is not judged.
   */
  readonly requirements: Partial<Record<LastFault, RequirementId>>;
}

/** No rule applies behind one address, because the answer and the write may have reached different nodes. */
const rules: Readonly<Record<Question, Rule>> = {
  'latest-offset': {
    requirements: { failover: 'GUA-022' },
    at: 'the latest offset',
    actual: 'lower than before',
    expected: 'at least the earlier one',
    consequence: 'offset',
  },
  'committed-offset': {
    requirements: { failover: 'GUA-030', restart: 'GOF-001' },
    at: 'the committed offset',
    actual: 'not the last acknowledged one',
    expected: 'the last acknowledged one',
    consequence: 'offset',
  },
  'same-record': {
    requirements: { failover: 'GUA-015' },
    at: 'a record that consumers have read',
    actual: 'replaced',
    expected: 'it at its offset',
    consequence: 'records',
  },
  'next-record': {
    requirements: { failover: 'GUA-014' },
    at: 'an acknowledged record',
    actual: 'skipped by a Fetch',
    expected: 'it before later records',
    consequence: 'records',
  },
};

/**
 * Marks the check of a latest offset that was too low only once in the whole test, because a high watermark
 * lagged. The known bug FAULT-32 is recognized by this key.
 */
const laggingKey = 'lagging-high-watermark';

/** Whether a check of the journal has judged an answer, and not the acknowledged data. */
export const isAnswerKey = (key = ''): boolean => key === laggingKey || Object.hasOwn(rules, key);

type Asked = PartitionScope | CoordinatedScope;

/** Returns a check for each requirement: of its first wrong answer, or else of a right one. */
export function answerChecks(asked: readonly Asked[], scopes: Scopes, conditions: Conditions): Observation[] {
  const answers = asked
    .flatMap((scope) => scope.answers.map((answer) => ({ ...answer, scope })))
    .filter(
      ({ scope, contradiction }) => !contradiction || !isExplained(contradiction, scope, scopes, conditions),
    )
    .sort((a, b) => Number(!a.contradiction) - Number(!b.contradiction) || a.sentMs - b.sentMs);

  const wrongOffsets = answers.filter(({ contradiction }) => contradiction?.latest);
  const keyOf = ({ question, isLagging, isRepeated }: (typeof answers)[number]): string =>
    isLagging && !isRepeated && wrongOffsets.length === 1 ? laggingKey : question;

  const checks = new Map<RequirementId, Observation>();
  for (const answer of answers) {
    const { requirements, ...rule } = rules[answer.question];
    const requirement = requirements[lastFaultBefore(answer, conditions)];
    if (requirement && !checks.has(requirement))
      checks.set(
        requirement,
        checkOf({ ...rule, requirement, key: keyOf(answer) }, answer.scope, answer.contradiction),
      );
  }
  return [...checks.values()];
}

function lastFaultBefore({ sentMs }: JudgedAnswer, { calls, brokers }: Conditions): LastFault {
  const kind = calls.findLast(({ atMs }) => atMs < sentMs)?.args.kind;
  if (kind && boundaryFaults[kind].boundary === 'address') return 'hidden';
  return brokers.length >= 3 ? 'failover' : 'restart';
}

/** Whether a wrong answer follows from a permitted loss, or from a loss that is reported as such. */
function isExplained(
  { earlier, event, isSkipped }: Contradiction,
  scope: Asked,
  scopes: Scopes,
  all: Conditions,
): boolean {
  const losses = scope.violations.filter(({ violates }) => violates !== 'repeated' && violates !== 'outcome');
  if (losses.some((loss) => loss.earlier.atMs < event.atMs)) return true;
  if (!(scope instanceof PartitionScope))
    return mayLoseCommit(all, [scope.holders, scopes.offsetsHolders], earlier.atMs, event.atMs);

  if (scope.mayElectUncleanly) return true;

  const { byCompaction, byRetention } = scopes.topics.defaults;
  const calls = all.calls.filter(({ atMs, doneMs = atMs }) => earlier.atMs < doneMs && atMs < event.atMs);
  return (isSkipped === true && (byCompaction || byRetention)) || mayLoseRecords({ ...all, calls }, scope);
}

function checkOf(
  rule: Omit<Observation, 'passed' | 'diagnosis'>,
  scope: Asked,
  contradiction: Contradiction | undefined,
): Observation {
  if (!contradiction) return { ...rule, passed: true, diagnosis: 'equals' };

  const { actual, expected, consequence } = rule;
  const { event, text } = contradiction;
  return {
    ...rule,
    passed: false,
    diagnosis: 'equals',
    actual: `${actual} (${scope.name}: node ${event.node} ${text})`,
    difference: { kind: consequence === 'offset' ? 'offset' : 'records', actual, expected },
    trigger: 'node-loss',
    isAfterFault: true,
    after: event.frames ? [event.frames] : [],
    ...(scope instanceof PartitionScope && { partition: `${scope.topic.name}-${scope.index}` }),
  };
}
