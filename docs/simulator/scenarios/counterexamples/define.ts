/**
 * A counterexample: a scenario that loses a committed record without one rule, and none with it.
 *
 * Shape   the steps are the same with and without the rule. Broker 1 leads at first, and the controller
 *         follows the brokers.
 */
import { isAnswered, leads, type Scenario, type Step, valuesOn } from '../../model/scenario.ts';
import { type ClusterView, lostValues } from '../../model/view.ts';

export interface Counterexample extends Scenario {
  readonly rule: NonNullable<Scenario['rule']>;
}

interface Description extends Pick<Scenario, 'id' | 'title' | 'steps'> {
  readonly rule: string;
  readonly mutant: string;
  readonly brokers: 2 | 3;
  readonly minIsr: number;
  readonly brokerSettings?: Readonly<Record<string, string>>;
  /** The result with the rule: the leader (−1 for none) and the values in its log. */
  readonly kept: { readonly leader: number; readonly values: string; readonly text: string };
  /** The result without the rule. */
  readonly lost: string;
}

export function counterexample(description: Description): Counterexample {
  const { id, title, steps, rule, mutant, brokers, minIsr, brokerSettings = {}, kept, lost } = description;
  const topicSettings = { 'min.insync.replicas': String(minIsr) };
  const isKept = (view: ClusterView): boolean =>
    view.metadata.leader === kept.leader &&
    (kept.leader === -1 || valuesOn(view, kept.leader) === kept.values);
  return {
    id,
    title,
    setup: { mode: 'kraft', brokers, replicas: [1, 2, 3].slice(0, brokers), brokerSettings, topicSettings },
    steps,
    result: { text: kept.text, holds: (view) => isKept(view) && lostValues(view).length === 0 },
    rule: { text: rule, mutant, without: { text: lost, holds: (view) => lostValues(view).length > 0 } },
  };
}

/** For a step in which the rule prevents an event, so that there is nothing to wait for. */
export const after =
  (virtualMs: number): Step['until'] =>
  ({ nowMs }, sinceMs) =>
    nowMs >= sinceMs + virtualMs;

/** It ends when another broker leads, or the partition has no leader. */
export const killLeader = (id: number, text: string): Step => ({
  title: `Kill broker ${id}`,
  text,
  actions: [['kill', id]],
  until: (view) => view.metadata.leader === -1 || leads(view, view.metadata.leader),
});

/** Writes a record that broker 2 does not get. By default it ends with the response to the producer. */
export const writePastBroker2 = (text: string, until: Step['until'] = isAnswered): Step => ({
  title: 'Cut the link from broker 1 to broker 2, write r1',
  text,
  actions: [
    ['cut', 1, 2],
    ['write', 1],
  ],
  until,
});
