/** A counterexample in words. Brokers are numbered from 1, and records are letters. */
import type { Step } from '../explore.ts';
import { members, none, type Replica, type ReplicaSet, type State } from './state.ts';

const broker = (replica: number | undefined): string => `broker ${replica! + 1}`;
const letter = (id: number): string => String.fromCharCode(97 + id);
const setText = (set: ReplicaSet): string => `{${members(set).map((replica) => replica + 1)}}`;

/** `replica` is the first that takes part, as it is after the step. */
type Sentence = (by: readonly number[], state: State, replica: Replica) => string;

const leadershipText = ({ requests, controller: { leader, isr } }: State): string =>
  `epoch ${requests.length - 1}, ${leader === none ? 'no leader' : `leader ${leader + 1}`}, ISR ${setText(isr)}`;
const end = ({ log }: Replica): string => (log.length === 0 ? 'to nothing' : `to offset ${log.length}`);

const sentences: Readonly<Record<string, Sentence>> = {
  controllerElectsLeader: ([elected], state) =>
    `The controller elects ${broker(elected)}: ${leadershipText(state)}.`,
  controllerShrinksIsr: ([failed], state) =>
    `The controller considers ${broker(failed)} failed: ${leadershipText(state)}.`,
  becomesLeader: ([leader], _, { leaderEpoch, isr }) =>
    `${broker(leader)} learns that it leads in epoch ${leaderEpoch} with ISR ${setText(isr)}.`,
  becomesFollower: ([follower, leader], _, replica) =>
    `${broker(follower)} learns that it follows ${broker(leader)} in epoch ${replica.leaderEpoch}, and truncates its log ${end(replica)}.`,
  followerTruncates: ([follower, leader], _, replica) =>
    `${broker(follower)} compares its log with ${broker(leader)}, and truncates it ${end(replica)}.`,
  leaderAppends: ([leader], _, { log }) =>
    `${broker(leader)} appends record ${letter(log.at(-1)!.id)} at offset ${log.length - 1}.`,
  followerFetches: ([follower, leader], _, { log }) =>
    `${broker(follower)} fetches record ${letter(log.at(-1)!.id)} from ${broker(leader)}.`,
  leaderAdvancesHighWatermark: ([leader], _, { log, highWatermark }) =>
    `${broker(leader)} commits record ${letter(log[highWatermark - 1]!.id)}: high watermark ${highWatermark}.`,
  leaderShrinksIsr: ([leader, follower], _, { isr }) =>
    `${broker(leader)} removes ${broker(follower)} from the ISR: ${setText(isr)}.`,
  leaderExpandsIsr: ([leader, follower], _, { isr }) =>
    `${broker(leader)} adds ${broker(follower)} to the ISR: ${setText(isr)}.`,
};

export function sentenceOf({ rule, by, state }: Step<State>): string {
  const sentence = sentences[rule]!(by, state, state.replicas[by[0]!]!);
  return sentence[0]!.toUpperCase() + sentence.slice(1);
}

/** One line for each replica. */
export function stateLines({ replicas, controller }: State): string[] {
  return replicas.map(({ leader, leaderEpoch, log, highWatermark }, at) => {
    const records = log.map(({ id, epoch }) => `${letter(id)} of epoch ${epoch}`).join(', ');
    const role = leader === at ? 'leads' : leader === none ? 'has no leader' : `follows ${broker(leader)}`;
    const mayLead = members(controller.isr).includes(at) ? 'may be elected' : 'may not be elected';
    return `${broker(at)} ${role}${leader === none ? '' : ` in epoch ${leaderEpoch}`}, ${mayLead}, log [${records}], high watermark ${highWatermark}`;
  });
}
