/**
 * Explains the failures of a test by the events before them. Each failure gets an *account*, which lists
 * these events, and a picture of them. Failures with the same contradiction share one, and a failure that a
 * single response explains gets none. The output of the nodes comes with them.
 *
 * The *focus* of a failure is the partition or group that it is about, with its first contradiction.
 */

import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { withoutSecrets } from '../../driver/security/secrets.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { NodeOutput } from '../../driver/subject/subject.ts';
import { conditionsOf } from '../acknowledged/acknowledged-data.ts';
import type { TimelineEvent } from '../acknowledged/state/events.ts';
import type { Journal } from '../acknowledged/state/journal.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import {
  type Account,
  chosenEvents,
  eventText,
  harmKeyOf,
  type MarkedEvent,
  markedEvents,
} from './account.ts';
import { type Facts, factNames, factsOf, type Recorded } from './facts.ts';
import { type FaultEvent, faultEvents } from './fault-events.ts';
import { type Focus, focusOf, type Suspicion } from './focus.ts';
import { exitEvents, outputsOf, outputText, printedErrors } from './node-output.ts';
import { NodeStates } from './node-states.ts';
import { type Drawn, type Picture, pictureOf } from './picture.ts';

export interface Timeline {
  readonly accounts: readonly { readonly account: Account; readonly picture: Picture }[];
  readonly outputs: readonly { readonly name: string; readonly text: string }[];
}

export interface Observed {
  readonly journal: Journal;
  readonly session: Pick<Session, 'nodes' | 'controllers' | 'zookeeper'>;
}

/** A focus, with the requirements and harms of the failures that have it and the symptom of the first one. */
interface SharedFocus {
  readonly focus: Focus;
  readonly reqs: string[];
  readonly harms: string[];
  readonly symptom: string | undefined;
}

const mostAccounts = 8;
/** The characters of output for each node: without an account, with one, and if everything is wanted. */
const [briefOutput, usualOutput, fullOutput] = [8_000, 48_000, 256_000];
const runPrefix = /ktck-[0-9a-f]{8}-(\w-)*([0-9a-f]{6}-)?/g;

/**
 * Explains the failures in `suspicions`, which has the worst first. With `everything` there is an account in
 * any case. For a case that has found a node gone, `requestBefore` gets the time of the first exit, or
 * infinity if it is unknown.
 */
export function timelineOf(
  observed: Observed,
  suspicions: readonly Suspicion[],
  everything: boolean,
  requestBefore: (exitMs: number) => MarkedEvent[] = () => [],
): Timeline {
  const { journal, session } = observed;
  const outputs = outputsOf(journal);
  const faults = faultEvents(journal.calls, session.zookeeper);
  const exits = outputs.flatMap((output) => exitEvents(output, faults));
  const brokers = session.nodes.map(({ id }) => id).sort((a, b) => a - b);
  const nameOf = (node: TimelineEvent['node']): string => nodeName(session, node);
  const sessionKeepers = session.zookeeper === undefined ? (session.controllers ?? []) : [session.zookeeper];
  const nodes = new NodeStates(journal.calls, exits, brokers, sessionKeepers);
  const controllers = controllersOf(observed);
  const recorded = { scopes: journal.scopes(), nodes, nameOf, controllers, brokers };
  const conditions = conditionsOf(journal, session);
  const beforeExit = requestBefore(Math.min(...exits.map(({ atMs }) => atMs)));
  const focuses = distinctFocuses(suspicions, (each) => {
    const focus = focusOf(journal, each, conditions, nodes);
    return each.requirement ? focus : withoutEarlierResponse(focus, beforeExit[0]);
  });

  const accounts = focuses.flatMap(({ focus, reqs, harms, symptom }) => {
    const events = markedEvents(focus, [
      ...withControllers(faults, controllers),
      ...exits,
      ...beforeExit,
      ...errorsAt(focus, outputs, exits),
    ]);
    const chosen = chosenEvents(events);
    if (chosen.length === 0 || !(everything || isTelling(chosen))) return [];
    const drawn = { focus, events, chosen, brokers, nameOf };
    const wrong = focus.confirmation ?? focus.contradiction;
    const facts = factsOf(focus.scope, wrong, focus.checked, recorded);
    return [
      {
        account: {
          ...accountOf(drawn, reqs, outputs),
          ...(harms.length > 0 && { harms }),
          ...(symptom && { symptom }),
          facts,
        },
        picture: pictureOf(drawn),
      },
    ];
  });
  const anchors = [
    ...accounts.flatMap(({ account }) => account.lines),
    ...focuses.flatMap(({ focus }) => focus.checked ?? []),
  ];
  const size = everything ? fullOutput : accounts.length > 0 ? usualOutput : briefOutput;
  return {
    accounts: JSON.parse(JSON.stringify(accounts, presentable)),
    outputs: outputs
      .filter(({ lines }) => lines.length > 0)
      .map(({ node, lines }) => ({ name: nameOf(node), text: outputText(lines, anchors, size) })),
  };
}

/** Returns each change of the active controller that the test has seen. */
function controllersOf({ journal, session }: Observed): Recorded['controllers'] {
  const { controllers, listings } = journal.scopes();
  if (session.zookeeper === undefined || controllers.length > 0) return controllers;
  return listings.flatMap(({ atMs, controller: node }) => (node < 0 ? [] : { atMs, node }));
}

/** Says in each fault whether its node was the last known controller. */
function withControllers(faults: readonly FaultEvent[], controllers: Recorded['controllers']): FaultEvent[] {
  return faults.map((fault) => {
    const controller = controllers.findLast(({ atMs }) => atMs <= fault.atMs);
    const isController = fault.kind === 'fault' && controller?.node === fault.node;
    return isController ? { ...fault, text: `${fault.text} (it was the last known controller)` } : fault;
  });
}

/**
 * Returns the last error that was printed between two contradicting responses, or else between a request and
 * the closing of its connection. An exit has its own quote.
 */
function errorsAt(
  { contradiction, checked }: Focus,
  outputs: readonly NodeOutput[],
  exits: readonly FaultEvent[],
): MarkedEvent[] {
  const [sent, reply] = checked?.frames ?? [];
  const ofClosing = checked && reply?.what === 'closed' ? [{ ...checked, atMs: sent!.atMs! }, checked] : [];
  const events = contradiction ? [contradiction.earlier, contradiction.event] : ofClosing;
  return printedErrors(outputs, events).filter(({ text }) => !exits.some((exit) => exit.text === text));
}

/** Returns the facts about the state that a running case is waiting for. */
export function factsOfWait(observed: Observed): Facts | undefined {
  return timelineOf(observed, [{ consequence: 'stall', exchanges: [[]] }], false).accounts[0]?.account.facts;
}

/** Hides secrets in texts, and shortens names. `about` stays whole, to be searched for in the output. */
function presentable(key: string, value: unknown): unknown {
  if (typeof value !== 'string' || !['about', 'text', 'key', ...factNames].includes(key)) return value;
  return withoutSecrets(key === 'about' ? value : value.replace(runPrefix, '…')).slice(0, 300);
}

function distinctFocuses(
  suspicions: readonly Suspicion[],
  focusFor: (suspicion: Suspicion) => Focus,
): SharedFocus[] {
  const found: SharedFocus[] = [];
  for (const suspicion of suspicions) {
    const { requirement, consequence, symptom } = suspicion;
    const focus = focusFor(suspicion);
    let shared = found.find((each) => isSameFocus(each.focus, focus));
    if (shared === undefined) {
      shared = { focus, reqs: [], harms: [], symptom };
      found.push(shared);
    }
    if (requirement && !shared.reqs.includes(requirement)) shared.reqs.push(requirement);
    if (requirement && consequence) shared.harms.push(harmKeyOf(requirement, consequence));
  }
  return found.slice(0, mostAccounts);
}

/** One response may be wrong about several partitions, and each has its own account. */
const isSameFocus = (one: Focus, other: Focus): boolean =>
  one.scope === other.scope &&
  (one.contradiction ?? one.checked?.atMs) === (other.contradiction ?? other.checked?.atMs);

/** Drops the last response of a case that has ended at a later request, by finding a node gone. */
function withoutEarlierResponse(focus: Focus, request: TimelineEvent | undefined): Focus {
  const isEarlier = request && focus.checked && focus.checked.atMs < request.atMs;
  return isEarlier ? { ...focus, checked: undefined } : focus;
}

/**
 * Whether the events are worth showing: they have a fault, an exit, a contradiction or a change of state, or
 * come from several nodes.
 */
const isTelling = (events: readonly MarkedEvent[]): boolean =>
  events.some(
    ({ kind, mark, node, isBeforeExit }) =>
      mark === 'contradiction' ||
      isBeforeExit ||
      ['fault', 'exit', 'state'].includes(kind) ||
      node !== events[0]!.node,
  );

function nodeName({ controllers = [], zookeeper }: Observed['session'], node: TimelineEvent['node']): string {
  if (typeof node === 'string') return node;
  if (node === zookeeper) return 'ZooKeeper';
  return `${controllers.includes(node) ? 'controller' : 'node'} ${node}`;
}

/** Returns the topic settings that a violated requirement names, and `flush.messages` for a power loss. */
function relevantSettings({ scope }: Focus, reqs: readonly string[]): string[] {
  const texts = ['flush.messages', ...reqs.map((id) => requirements[id as RequirementId]?.text ?? '')];
  return [...(scope instanceof PartitionScope ? scope.topic.createdWith : [])]
    .filter(([name]) => texts.some((text) => text.includes(name)))
    .map((setting) => setting.join('='));
}

function accountOf(
  { focus, events, chosen, nameOf }: Drawn,
  reqs: readonly string[],
  outputs: readonly NodeOutput[],
): Account {
  const omitted = events.filter((event) => event.kind === 'fault' && !chosen.includes(event)).length;
  const ids = outputs
    .filter(({ node, startedAs = node }) => startedAs !== node)
    .map(({ node, startedAs }) => `${startedAs} is ${nameOf(node)}`);
  const settings = relevantSettings(focus, reqs);
  const notes = [
    ...(settings.length > 0 ? [`The topic was created with ${settings.join(', ')}.`] : []),
    ...(omitted > 0 ? [`${omitted} other ${omitted === 1 ? 'fault is' : 'faults are'} not listed.`] : []),
    ...(ids.length > 0 ? [`KTCK_NODE_ID ${ids.join(', ')}.`] : []),
  ];
  return {
    reqs,
    about: focus.scope?.name ?? 'the cluster',
    lines: chosen.map((event) => ({
      atMs: Math.round(event.atMs),
      who: nameOf(event.node),
      text: eventText(event),
      ...(event.mark && { mark: event.mark }),
      ...((event.kind === 'fault' || event.kind === 'exit') && { isFault: true as const }),
      ...(event.kind === 'exit' && event.endsProcess && { isExit: true as const }),
    })),
    ...(notes.length > 0 && { note: notes.join(' ') }),
  };
}
