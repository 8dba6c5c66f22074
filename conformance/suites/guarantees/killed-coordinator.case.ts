import type { RequirementId } from '../../../spec/requirements/index.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Outcome } from '../../driver/checks/expect.ts';
import { errorCodeOf } from '../../driver/client/response-errors.ts';
import { Brokers } from '../../testkit/cluster/brokers.ts';
import { Coordinator } from '../../testkit/cluster/coordinator.ts';
import { createDurableTopic } from '../../testkit/cluster/durable-topics.ts';
import { findGroup, groupApis } from '../../testkit/groups/classic-group.ts';
import { decodeText, type Member } from '../../testkit/groups/classic-member.ts';
import { Commits, commitApis, commitRequest, topicsToCommit } from '../../testkit/groups/commits.ts';

const partitions = 3;
/** Longer than a failover, and within what brokers usually allow. */
const sessionTimeoutMs = 240_000;

/** The requirement for each check before the kill. After the kill, the same checks belong to GUA-032. */
const withoutFault = { assignment: 'GRP-041', heartbeat: 'GRP-006', generation: 'GOF-005' } as const;
type Question = keyof typeof withoutFault;

/** Asks what the coordinator knows of the members. Returns the questions with a wrong answer. */
async function askAboutMembers(
  { client, expect }: CaseContext,
  coordinator: Coordinator,
  { members, topic }: { readonly members: readonly Member[]; readonly topic: string },
  ruleOf: (question: Question) => RequirementId | undefined,
): Promise<Set<Question>> {
  const wrong = new Set<Question>();
  const check = (question: Question, compare: (rule: RequirementId) => Outcome): void => {
    const rule = ruleOf(question);
    if (rule && !wrong.has(question) && !compare(rule).passed) wrong.add(question);
  };
  const { brokers, key: groupId } = coordinator;
  for (const [index, { id: memberId, generation }] of members.entries()) {
    const name = { groupId, memberId, generationId: generation };
    // SyncGroup first: a coordinator that is still loading may answer Heartbeat without a look at the group.
    const synced = await coordinator.ask([
      'SyncGroup',
      client.version('SyncGroup', 4),
      { ...name, assignments: [] },
    ]);
    check('assignment', (rule) =>
      expect.undeclared(rule, synced.errorCode, 'error code of SyncGroup').isError('NONE'),
    );
    check('assignment', (rule) =>
      expect.undeclared(rule, decodeText(synced.assignment), 'assignment').equals(`m${index}`),
    );
    const beat = await coordinator.ask(['Heartbeat', client.version('Heartbeat', 4), name]);
    check('heartbeat', (rule) =>
      expect.undeclared(rule, beat.errorCode, 'error code of Heartbeat').isError('NONE'),
    );
  }
  const { id: memberId, generation } = members[0]!;
  const late = commitRequest(brokers, groupId, topicsToCommit(topic, 0, 1n), {
    memberId,
    generation: generation - 1,
  });
  const refused = errorCodeOf('OffsetCommit', await coordinator.ask(late));
  const what = 'error code of a commit with the previous generation';
  check('generation', (rule) => expect.undeclared(rule, refused, what, 'error').notEquals(0));
  return wrong;
}

/**
 * Commits offsets for one group on each node, and lets every node look up its coordinator. If nodes forward
 * requests, any of these groups may really be on the broker that will be killed.
 */
async function groupsOnEachNode(
  { topicName }: CaseContext,
  brokers: Brokers,
  topic: string,
): Promise<Commits[]> {
  const groups: Commits[] = [];
  for (const announced of brokers.running) {
    const commits = new Commits(
      await Coordinator.on(announced, brokers, 'group', topicName, `on-${announced}`),
      topic,
      1,
    );
    await commits.commitAll();
    for (const node of brokers.running) await brokers.ask(node, ...commits.fetchRequest);
    groups.push(commits);
  }
  return groups;
}

export default defineCase({
  id: 'guarantees/killed-coordinator',
  why: 'Consumers must be able to continue at a new coordinator, with their partitions and their offsets.',
  checks: ['GUA-029', 'GUA-030', 'GUA-032'],
  nodes: 3,
  needs: ['kill'],
  apis: { ...groupApis, ...commitApis },
  destructive: true,
  sharesFaults: true,
  minEvidence: { newCoordinators: 1 },

  async run(context) {
    // Kill a group coordinator while a commit is in flight. Its successor must have the acknowledged offsets,
    // accept commits, and know the members, their generation and their assignments.
    const { expect, evidence, topicName } = context;
    const brokers = new Brokers(context);
    const topic = topicName();
    await createDurableTopic(brokers, topic, { partitions });
    const group = await findGroup(context);
    const members = await group.stable({ sessionTimeoutMs }, { sessionTimeoutMs });
    const ofMembers = new Coordinator(brokers, 'group', group.id);
    await ofMembers.untilReplicated();
    const lost = await ofMembers.node();
    const ofOffsets = await Coordinator.on(lost, brokers, 'group', topicName, 'offsets');
    const commits = new Commits(ofOffsets, topic, partitions);

    await commits.commitAll();
    const isReadable = await commits.areReadable(expect);
    const neverRight = await askAboutMembers(
      context,
      ofMembers,
      { members, topic },
      (question) => withoutFault[question],
    );
    const furtherGroups = await groupsOnEachNode(context, brokers, topic);
    const connections = await brokers.acceptedConnections(lost, 1);
    const isOnLost = (await commits.commitAll()) === lost && (await ofMembers.node()) === lost;
    await commits.send(connections);
    await brokers.kill(lost);
    await commits.collect();

    const served = async () => await commits.tryFetch();
    const fetched = await ofOffsets.tryAtSuccessor(served);
    expect(
      'GUA-029',
      fetched && errorCodeOf('OffsetFetch', fetched),
      `error code of OffsetFetch after broker ${lost} was killed`,
    )
      .isError('NONE')
      .orStop();
    if (isOnLost) evidence('newCoordinators');
    if (isReadable) commits.expectIn(fetched!, expect, 'GUA-030', 'at the new coordinator');
    const node = await brokers.afterFailover(async () => await commits.tryCommit());
    expect('GUA-029', node, 'broker that acknowledges a commit', 'cluster-state').oneOf(brokers.running);
    await askAboutMembers(context, ofMembers, { members, topic }, (question) =>
      neverRight.has(question) ? undefined : 'GUA-032',
    );
    await context.eachRequiredExample(furtherGroups, async (further) => {
      const response = await brokers.afterFailover(async () => await further.tryFetch());
      expect(
        'GUA-029',
        response && errorCodeOf('OffsetFetch', response),
        `error code of OffsetFetch for another group after broker ${lost} was killed`,
        { consequence: 'stall' },
      )
        .isError('NONE')
        .orStop();
    });
  },
});
