/**
 * A model for a library under test. In its random steps, the voters of a metadata quorum campaign, append and
 * fetch, while votes and fetches are delayed, repeated and dropped.
 *
 * A log is the epoch of each record. The library decides votes and commits; for one that it does not offer
 * the model follows the rule.
 */
import { FENCED_LEADER_EPOCH } from '../../../spec/protocol/generated/error-codes.ts';
import type { LibraryArgs, LibraryOk } from '../../driver/library/operations.ts';
import { between, listOf, oneOf } from '../scenarios/fields.ts';
import { stepKind } from '../scenarios/model.ts';
import {
  expectCommitted,
  int32Boundary,
  type LibraryModel,
  type LibraryScenarioContext,
  renumbering,
} from './library-model.ts';
import { nth } from './lists.ts';
import { delivering, type Fate, fate, Network } from './network.ts';

type Vote = LibraryArgs<'quorum.vote'>;
type Voted = LibraryOk<'quorum.vote'>;

interface Leadership {
  readonly epoch: number;
  readonly startOffset: number;
  /** The leader's state, as the library has returned it. */
  state: LibraryArgs<'quorum.commit'>['state'];
  readonly fetched: Map<number, number>;
}

interface Voter {
  readonly id: number;
  state: Vote['state'];
  log: number[];
  leadership?: Leadership;
}

interface State {
  readonly context: LibraryScenarioContext;
  network: Network;
  voters: readonly Voter[];
  leadersByEpoch: Map<number, number>;
  committed: readonly number[];
}

const clusterId = 'cluster';
const observerId = 9;

/** Returns the initial state of a quorum of this size, without a leader. */
const formed = (size: number): Omit<State, 'context'> => ({
  network: new Network(),
  voters: Array.from({ length: size }, (_, at) => ({
    id: at + 1,
    state: { epoch: 1, leaderId: -1, votedId: -1 },
    log: [],
  })),
  leadersByEpoch: new Map(),
  committed: [],
});

/** The number of voters that form a majority. */
const majorityOf = ({ voters }: State): number => Math.floor(voters.length / 2) + 1;
/** The last epoch and the end offset of a voter's log. */
const endOf = ({ log }: Voter): Pick<Vote['input'], 'lastEpoch' | 'logEndOffset'> => ({
  lastEpoch: log.at(-1) ?? 0,
  logEndOffset: String(log.length),
});
/** The voters that believe that they lead, the latest first. */
const leadersOf = ({ voters }: State): Voter[] =>
  voters.filter(({ id, state }) => state.leaderId === id).sort((a, b) => b.state.epoch - a.state.epoch);

/** Whether the candidate's log is behind the voter's. */
const isBehind = ({ config, input }: Vote): boolean =>
  (input.lastEpoch - config.lastEpoch || Number(input.logEndOffset) - Number(config.logEndOffset)) < 0;

/** The voter's state after it has adopted the candidate's epoch, if that is later. */
const inEpochOf = ({ state, input }: Vote): Vote['state'] =>
  input.candidateEpoch > state.epoch ? { epoch: input.candidateEpoch, leaderId: -1, votedId: -1 } : state;

/** Decides a vote by the rules, without the library. */
function voteByRule(args: Vote): Voted {
  const { candidateEpoch, candidateId } = args.input;
  const state = inEpochOf(args);
  const isStale = candidateEpoch < state.epoch;
  const voteGranted =
    !isStale && !isBehind(args) && state.leaderId < 0 && [-1, candidateId].includes(state.votedId);
  return {
    state: voteGranted ? { ...state, votedId: candidateId } : state,
    response: {
      errorCode: isStale ? FENCED_LEADER_EPOCH : 0,
      voteGranted,
      leaderId: state.leaderId,
      leaderEpoch: state.epoch,
    },
  };
}

/** Checks a voter's answer to a vote and its new state. */
function expectVote(
  { check, occurred }: LibraryScenarioContext,
  args: Vote,
  { state, response }: Voted,
): void {
  const { candidateEpoch, candidateId, preVote } = args.input;
  const { voteGranted } = response;
  const before = inEpochOf(args);
  const what = `the ${preVote ? 'pre-vote' : 'vote'} of node ${args.config.nodeId} for node ${candidateId}`;
  if (candidateEpoch < before.epoch) {
    check('QUO-051', 'the answer to an earlier epoch', { state, response }, voteByRule(args));
    return;
  }
  if (before.leaderId >= 0) check('QUO-054', `${what}, although it has a leader,`, voteGranted, false);
  if (preVote && before === args.state) check('QUO-007', 'the state after a pre-vote', state, before);
  const { votedId } = before;
  const hasVoted = votedId >= 0;
  if (hasVoted && !preVote)
    check('QUO-055', `${what}, after one for node ${votedId},`, voteGranted, votedId === candidateId);
  else if (isBehind(args)) check('QUO-056', `${what}, whose log is behind,`, voteGranted, false);
  if (preVote) return;
  check(
    'QUO-067',
    'the epoch and the leader',
    [state.epoch, state.leaderId],
    [candidateEpoch, before.leaderId],
  );
  // A voter that forgets its vote grants another one.
  if (before.leaderId < 0)
    check(
      hasVoted ? 'QUO-055' : 'QUO-001',
      'the stored vote',
      state.votedId,
      voteGranted ? candidateId : votedId,
    );
  occurred({
    'QUO-001': voteGranted,
    'QUO-055': hasVoted,
    'QUO-062': voteGranted,
    'QUO-067': candidateEpoch > args.state.epoch,
  });
}

/** Asks a voter for its vote, checks the answer, and updates its state. */
async function vote(
  { context, voters }: State,
  voter: Voter,
  input: Vote['input'],
): Promise<Voted['response'] | undefined> {
  const config = { nodeId: voter.id, voters: voters.map(({ id }) => id), clusterId, ...endOf(voter) };
  const args = { config, state: voter.state, input };
  const answer = await context.ask('quorum.vote', args);
  if (answer) expectVote(context, args, answer);
  else if (input.preVote) return undefined;
  const { state, response } = answer ?? voteByRule(args);
  voter.state = state;
  return response;
}

/** Makes an elected voter the leader, and checks that its epoch has no other one. */
function lead(state: State, voter: Voter): void {
  const { context, leadersByEpoch, committed } = state;
  const { epoch } = voter.state;
  if (context.offers('quorum.vote'))
    context.check('QUO-055', `the leader of epoch ${epoch}`, voter.id, leadersByEpoch.get(epoch) ?? voter.id);
  leadersByEpoch.set(epoch, voter.id);
  // Late votes may elect a leader whose epoch has already passed.
  if (committed.every((each) => each < epoch))
    expectCommitted(context, 'QUO-062', `the new leader ${voter.id}`, voter.log, committed);
  voter.state = { epoch, leaderId: voter.id, votedId: -1 };
  voter.leadership = { epoch, startOffset: voter.log.length, state: { followers: [] }, fetched: new Map() };
  voter.log.push(epoch);
}

const fates = listOf(fate, 4, 4);

/**
 * Lets a voter ask all others for their votes. With a majority it becomes the leader, unless this was a
 * pre-vote.
 */
const campaign = stepKind(
  16,
  { node: between(0, 4), requests: fates, responses: fates, preVote: oneOf(false, false, false, true) },
  async (state: State, step) => {
    const { network, voters, context } = state;
    const { preVote } = step;
    if (preVote && !context.enforces('QUO-007')) return;
    const candidate = nth(voters, step.node)!;
    if (!preVote) candidate.state = { epoch: candidate.state.epoch + 1, leaderId: -1, votedId: candidate.id };
    const { epoch } = candidate.state;
    const request = {
      clusterId,
      candidateId: candidate.id,
      candidateEpoch: epoch,
      ...endOf(candidate),
      preVote,
    };
    const granted = new Set([candidate.id]);
    for (const [at, voter] of voters.filter((each) => each !== candidate).entries())
      await network.send(step.requests[at]!, async () => {
        const response = await vote(state, voter, { ...request, voterId: voter.id });
        if (preVote || !response?.voteGranted) return;
        await network.send(step.responses[at]!, async () => {
          granted.add(voter.id);
          const isCandidate = candidate.state.epoch === epoch && candidate.state.leaderId < 0;
          if (isCandidate && granted.size >= majorityOf(state)) lead(state, candidate);
        });
      });
  },
);

/** Tells the leader a follower's end offset, and checks the high watermark that results. */
async function commit(
  state: State,
  leader: Voter,
  leadership: Leadership,
  replicaId: number,
  offset: number,
): Promise<void> {
  const { context } = state;
  const { fetched, startOffset, epoch } = leadership;
  // A follower has one Fetch at a time, so an earlier one cannot arrive after a later one.
  if (leader.state.epoch !== epoch || offset < (fetched.get(replicaId) ?? 0)) return;
  fetched.set(replicaId, offset);
  const voters = state.voters.map(({ id }) => id);
  const ends = voters.map((id) => (id === leader.id ? leader.log.length : (fetched.get(id) ?? 0)));
  const replicated = ends.sort((a, b) => b - a)[majorityOf(state) - 1]!;
  // The high watermark stays unknown until a majority has a record of the leader's own epoch.
  const expected = replicated > startOffset ? replicated : -1;
  const answer = await context.ask('quorum.commit', {
    config: {
      nodeId: leader.id,
      voters,
      epochStartOffset: String(startOffset),
      logEndOffset: String(leader.log.length),
    },
    state: leadership.state,
    input: { replicaId, fetchOffset: String(offset) },
  });
  if (answer) {
    const highWatermark = Number(answer.response.highWatermark);
    const what = `the high watermark of node ${leader.id}`;
    context.check.atMost('QUO-005', what, highWatermark, expected);
    context.check('QUO-081', what, highWatermark, expected);
    context.occurred({ 'QUO-005': offset > Math.max(expected, 0), 'QUO-081': expected > 0 });
    leadership.state = answer.state;
  }
  if (expected > state.committed.length) state.committed = leader.log.slice(0, expected);
}

/** Lets a follower learn of the leader, remove what differs, copy records, and report its new end. */
async function follow(
  state: State,
  follower: Voter,
  leader: Voter,
  records: number,
  how: Fate,
): Promise<void> {
  const leadership = leader.leadership!;
  if (follower === leader || follower.state.epoch > leadership.epoch) return;
  follower.state = { epoch: leadership.epoch, leaderId: leader.id, votedId: -1 };
  const differsAt = follower.log.findIndex((epoch, offset) => epoch !== leader.log[offset]);
  follower.log = leader.log.slice(0, (differsAt < 0 ? follower.log.length : differsAt) + records);
  const offset = follower.log.length;
  await state.network.send(how, async () => await commit(state, leader, leadership, follower.id, offset));
}

/** 0 is the latest leader. */
const whichLeader = oneOf(0, 0, 0, 1);

const fetch = stepKind(
  40,
  { node: between(0, 4), leader: whichLeader, records: oneOf(9, 9, 1, 2), request: fate },
  async (state: State, step) => {
    const leader = nth(leadersOf(state), step.leader);
    if (leader) await follow(state, nth(state.voters, step.node)!, leader, step.records, step.request);
  },
);

/** Lets an observer fetch at the end of the log, which must not move the high watermark. */
const observe = stepKind(4, {}, async (state: State) => {
  const [leader] = leadersOf(state);
  if (leader) await commit(state, leader, leader.leadership!, observerId, leader.log.length);
});

const append = stepKind(16, { leader: whichLeader }, async (state: State, step) => {
  const leader = nth(leadersOf(state), step.leader);
  leader?.log.push(leader.state.epoch);
});

/**
 * Raises a voter's epoch, as after many lost elections, so that the next epochs cross a value such as 2¹⁵, at
 * which a narrow type fails.
 */
const age = stepKind(2, { node: between(0, 4), epoch: int32Boundary }, async (state: State, step) => {
  const voter = nth(state.voters, step.node)!;
  if (voter.state.epoch < step.epoch - 2)
    voter.state = { epoch: step.epoch - 2, leaderId: -1, votedId: voter.id };
});

const form = stepKind(
  2,
  { voters: oneOf(3, 5, 4, 2) },
  async (state: State, { voters }) => void Object.assign(state, formed(voters)),
);

const conditional = ['QUO-055', 'QUO-001', 'QUO-005', 'QUO-062', 'QUO-067', 'QUO-081'] as const;

export const quorum: LibraryModel<State> = {
  name: 'quorum',
  why: 'An epoch has one leader, a voter votes once in it, and every later leader has all committed records.',
  checks: [...conditional, 'QUO-007', 'QUO-051', 'QUO-054', 'QUO-056'],
  conditional,
  operations: [],
  anyOperations: ['quorum.vote', 'quorum.commit'],
  showsSteps: true,
  steps: {
    'new-quorum': form,
    campaign,
    append,
    fetch,
    observe,
    age,
    renumber: renumbering(12),
    deliver: delivering(16),
  },
  begin: async (context) => ({ context, ...formed(3) }),
  end: async ({ network }) => await network.deliverAll(),
};
