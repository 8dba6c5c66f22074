/**
 * A guided scenario: what is done to a cluster, step by step, and the result that the reference then has to
 * show.
 *
 * Shape   a step only acts and waits. All that follows from it comes from the running reference.
 */
import type { Action } from './actions.ts';
import type { Setup } from './setup.ts';
import type { ClusterView, NodeView } from './view.ts';

export interface Step {
  /** The label of its button. */
  readonly title: string;
  readonly text: string;
  readonly actions: readonly Action[] | ((view: ClusterView) => readonly Action[]);
  /** The step ends when this is true, or else after `STEP_LIMIT_MS`. `sinceMs` is the time of its actions. */
  until(view: ClusterView, sinceMs: number): boolean;
}

export const STEP_LIMIT_MS = 10_000;

export interface Result {
  readonly text: string;
  holds(view: ClusterView): boolean;
}

export interface Scenario {
  readonly id: string;
  readonly title: string;
  /** The slug of the chapter that shows it. A counterexample has none: it stands below its picture. */
  readonly chapter?: string;
  readonly setup: Setup;
  readonly steps: readonly Step[];
  readonly result: Result;
  /** A rule that the reader can remove, the mutant that lacks it, and the result then. */
  readonly rule?: { readonly text: string; readonly mutant: string; readonly without: Result };
}

export const node = ({ nodes }: ClusterView, id: number): NodeView => nodes[id - 1]!;

/** The values in the log of a broker, joined by blanks. */
export const valuesOn = (view: ClusterView, id: number): string =>
  (node(view, id).replica?.records ?? []).map(({ value }) => value).join(' ');

export const isAnswered = ({ client }: ClusterView): boolean => !client.isWaiting;

/** Whether the broker is elected, and knows it. */
export const leads = (view: ClusterView, id: number): boolean =>
  view.metadata.leader === id && node(view, id).replica?.isLeader === true;

export const hasEvent = ({ events }: ClusterView, part: string): boolean =>
  events.some(({ text }) => text.includes(part));

/** Whether no message is on its way, apart from routine ones and those that a cut link holds back. */
export const isQuiet = ({ messages, nowMs }: ClusterView): boolean =>
  messages.every(({ isRoutine, arrivesMs = 0 }) => isRoutine || arrivesMs < nowMs);
