/** Tells a counterexample of the model in sentences. Brokers are numbered from 1, as in a cluster. */
import type { Step } from '../explore.ts';
import { members, none, type ReplicaSet } from '../replication/state.ts';
import type { ActionName } from './model.ts';
import { type Bounds, type Broker, canBeElected, type Log, type State } from './state.ts';

const nameOf = (id: number): string => (id === none ? 'no broker' : `broker ${id + 1}`);
const setText = (set: ReplicaSet): string =>
  `[${members(set)
    .map((id) => id + 1)
    .join(', ')}]`;
const logText = (log: Log): string =>
  `[${log.map((epoch, offset) => `offset ${offset} of epoch ${epoch}`).join(', ')}]`;

const decisionText = ({ controller: { leader, leaderEpoch, isr, minIsr }, eligible }: State): string =>
  `${nameOf(leader)} leads in epoch ${leaderEpoch}, ISR ${setText(isr)}, eligible ${setText(eligible)}, minimum ${minIsr}`;
const viewText = ({ view }: Broker): string =>
  `it leads in epoch ${view.leaderEpoch}, ISR ${setText(view.isr)}, minimum ${view.minIsr}`;
const leaderText = ({ view }: Broker): string => `${nameOf(view.leader)} in epoch ${view.leaderEpoch}`;

/** The state after a step, with the name and the state of its first broker, and the name of its second. */
interface Told {
  readonly state: State;
  readonly name: string;
  readonly broker: Broker;
  readonly other: string;
}

const sentences: Readonly<Record<ActionName, (told: Told) => string>> = {
  begins: ({ state }) => `at first ${decisionText(state)}`,
  changesMinimum: ({ state }) => `the minimum changes: ${decisionText(state)}`,
  accepts: ({ state, name }) => `the controller accepts a proposal of ${name}: ${decisionText(state)}`,
  refuses: ({ name, other }) =>
    `the controller refuses a second copy of the proposal while ${other} is fenced, and ${name} gives it up`,
  fences: ({ state, name }) => `the controller fences ${name}: ${decisionText(state)}`,
  elects: ({ state }) => `the controller holds an election: ${decisionText(state)}`,
  restarts: ({ state, name, broker }) =>
    `${name} crashes, and returns with the log ${logText(broker.log)}: ${decisionText(state)}`,
  appends: ({ name, broker }) => `${name} appends a record at offset ${broker.log.length - 1}`,
  commits: ({ name, broker }) => `${name} commits offset ${broker.highWatermark - 1}`,
  acknowledgesEarly: ({ name }) => `${name} acknowledges its whole log`,
  servesEarly: ({ name }) => `a consumer reads the whole log of ${name}`,
  proposesRemoval: ({ name, other }) => `${name} proposes to remove ${other} from the ISR`,
  proposesJoin: ({ name, other }) => `${name} gets a Fetch of ${other}, and proposes to add it to the ISR`,
  appliesResponse: ({ name, broker }) => `${name} applies the response: ${viewText(broker)}`,
  reportsPosition: ({ name, broker }) =>
    `${name} reports its log end offset ${broker.log.length} to ${leaderText(broker)}`,
  copies: ({ name, broker }) => `${name} fetches offset ${broker.log.length - 1} from ${leaderText(broker)}`,
  truncates: ({ name, broker }) =>
    `${name} fetches from ${leaderText(broker)}, and truncates to offset ${broker.log.length}`,
  follows: ({ name, broker }) =>
    `${name} begins to follow ${leaderText(broker)}, with the log ${logText(broker.log)}`,
  truncatesLate: ({ name, broker, other }) =>
    `${name} gets a late response of ${other}, and truncates to offset ${broker.log.length}`,
  readsMetadata: ({ name, broker }) => `${name} reads metadata: ${viewText(broker)}`,
  readsOnlyIsr: ({ name, broker }) => `${name} applies the ISR, but not yet the minimum: ${viewText(broker)}`,
  readsOnlyMinimum: ({ name, broker }) =>
    `${name} applies the minimum, but not yet the ISR: ${viewText(broker)}`,
};

export function stepText({ rule, by: [first = 0, second = none], state }: Step<State>): string {
  const told = { state, name: nameOf(first), broker: state.brokers[first]!, other: nameOf(second) };
  const sentence = sentences[rule as ActionName](told);
  return `${sentence[0]!.toUpperCase()}${sentence.slice(1)}.`;
}

/** The committed records, and one line for each replica. */
export const logLines = (state: State): string[] => [
  `clients rely on ${logText(state.promised)}`,
  ...state.brokers.map(
    ({ log }, id) =>
      `${nameOf(id)} ${canBeElected(state, id) ? 'can' : 'cannot'} be elected, log ${logText(log)}`,
  ),
];

export const boundsText = ({ replicas, records, changes, crashes }: Bounds): string =>
  `--replicas ${replicas} --records ${records} --changes ${changes} --crashes ${crashes}`;
