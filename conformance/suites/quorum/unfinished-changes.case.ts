import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { type CaseContext, defineCase } from '../../case.ts';
import type { Connection } from '../../driver/client/client.ts';
import { preparation } from '../../driver/waits.ts';
import { removeVoterRequest, VoterAdministrator } from '../../testkit/admin/voter-administrator.ts';
import { expectNoEffect, type Refusal } from '../../testkit/cluster/no-effect.ts';
import { FakeQuorum, withFakeQuorum } from '../../testkit/peers/fake-quorum.ts';
import { noAnswer } from '../../testkit/peers/fake-zk-broker.ts';
import {
  awaitErrorCodes,
  createTopicRequest,
  leaderEndOffset,
  sendAll,
  sendUntilAppended,
} from './uncommitted-changes.ts';
import { addVoterRequest, expectNoChanges, voterIds } from './voter-requests.ts';

export default defineCase({
  id: 'quorum/unfinished-changes',
  why: 'Two uncommitted changes of the voters can give two majorities that have no node in common.',
  checks: ['QUO-010', 'QUO-013', 'QUO-081', 'QUO-092'],
  ...withFakeQuorum,
  // The leader must not resign while its followers are silent.
  config: { ...withFakeQuorum.config, 'controller.quorum.fetch.timeout.ms': '60000' },
  needs: ['listen'],

  async run(context) {
    // The real leader has two fake voters, which stop fetching, so that the addition and then the removal of
    // a voter cannot commit. Each request must time out, and the leader must refuse further changes of the
    // voters meanwhile.
    const quorum = await FakeQuorum.open(context);
    const [first, second] = quorum.voters;
    await catchUp(quorum);
    await keepOnlyVoter(context, quorum);
    if ((await quorum.add(first)) !== NONE) context.untestable('no voter can be added (QUO-077)');

    const beforeAddition = await appendUncommitted(context, quorum, 'first');
    second.answers = { ApiVersions: () => noAnswer };
    const addition = await sendAll(context, quorum, [['AddRaftVoter', 0, addVoterRequest(second)]]);
    await quorum.waitFor(preparation('ApiVersions at the new voter'), () => second.waiting.length > 0);
    await expectNoChanges(context, quorum, 'while the leader waits for ApiVersions of a new voter');
    second.answers = {};
    await untilVoters(quorum, 3);
    await expectTimeout(context, quorum, 'AddRaftVoter', addition, beforeAddition);

    const beforeRemoval = await appendUncommitted(context, quorum, 'second');
    const removal = await sendAll(context, quorum, [['RemoveRaftVoter', 0, removeVoterRequest(second)]]);
    await untilVoters(quorum, 2);
    await expectTimeout(context, quorum, 'RemoveRaftVoter', removal, beforeRemoval);

    await quorum.fetch(first, beforeAddition);
    const { highWatermark } = await quorum.describe();
    context
      .expect('QUO-081', highWatermark, 'high watermark after a Fetch from an earlier offset')
      .equals(beforeRemoval);
  },
});

async function catchUp(quorum: FakeQuorum): Promise<void> {
  for (const voter of quorum.voters) voter.follows = true;
  await quorum.untilCopied();
}

async function untilVoters(quorum: FakeQuorum, count: number): Promise<void> {
  await quorum.waitFor(preparation(`${count} voters`), async () => (await voterIds(quorum)).length === count);
}

async function keepOnlyVoter(context: CaseContext, quorum: FakeQuorum): Promise<void> {
  const administrator = await VoterAdministrator.open(context, quorum.node);
  const keys = { 'an observer': quorum.voters[0], 'the only voter': await administrator.voter(quorum.node) };
  const refusals = Object.entries(keys).map(
    ([whom, key]): Refusal => ({
      id: 'QUO-013',
      what: `RemoveRaftVoter for ${whom}`,
      error: 'VOTER_NOT_FOUND',
      send: async () => await administrator.remove(key),
    }),
  );
  await expectNoEffect(context, async () => await voterIds(quorum), refusals);
}

/** Commits the log, and creates a topic that no follower fetches. Returns the end offset of its records. */
async function appendUncommitted(context: CaseContext, quorum: FakeQuorum, topic: string): Promise<bigint> {
  await catchUp(quorum);
  for (const voter of quorum.voters) voter.follows = false;
  await sendUntilAppended(context, quorum, createTopicRequest(topic));
  return await leaderEndOffset(quorum);
}

/**
 * Commits the log up to `offset`, which is just before the new set of voters. The waiting request must still
 * time out.
 */
async function expectTimeout(
  context: CaseContext,
  quorum: FakeQuorum,
  api: string,
  waiting: readonly Connection[],
  offset: bigint,
): Promise<void> {
  await quorum.fetch(quorum.voters[0], offset);
  const [errorCode] = await awaitErrorCodes(quorum, waiting);
  context
    .expect('QUO-092', errorCode, `error code of an uncommitted ${api}`)
    .isError('REQUEST_TIMED_OUT')
    .orStop();
  await expectNoChanges(context, quorum, `after ${api} has timed out`);
}
