/**
 * A test may use many partitions and groups, but the timeline of its failure shows one. This finds that
 * *focus*, with its first contradiction. It goes by the response that was checked and by the fields of the
 * failed check, and reads no label or message.
 */

import { isAboutData } from '../../driver/checks/consequences.ts';
import type { Difference } from '../../driver/checks/difference.ts';
import type { Consequence } from '../../driver/checks/meaning.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Conditions } from '../acknowledged/permitted-losses.ts';
import type { Contradiction, TimelineEvent } from '../acknowledged/state/events.ts';
import type { Journal } from '../acknowledged/state/journal.ts';
import { PartitionScope } from '../acknowledged/state/partition-scope.ts';
import { type DecodedExchange, outcomeEventOf, type Scope } from '../acknowledged/state/scope.ts';
import { firstError } from '../acknowledged/state/scopes.ts';
import { stallFacts } from './facts.ts';
import { firstContradictionIn } from './first-contradiction.ts';
import type { NodeStates } from './node-states.ts';

/** What is known of the failure that is to be explained. A case that has passed has none of it. */
export interface Suspicion {
  readonly requirement?: string | undefined;
  /** Tells it from the other failures of its requirement. */
  readonly symptom?: string | undefined;
  readonly consequence?: Consequence | undefined;
  readonly difference?: Difference | undefined;
  /** The partition, if the check names it. */
  readonly partition?: string | undefined;
  /** The last exchanges before the failure. The one that was checked comes first. */
  readonly exchanges?: readonly (readonly TranscriptFrame[])[];
}

export interface Focus {
  readonly scope: Scope | undefined;
  readonly contradiction: Contradiction | undefined;
  /** If the contradiction is only an absence: a later response that shows the record to be lost. */
  readonly confirmation: Contradiction | undefined;
  /** The response at which the case has noticed the failure. */
  readonly checked: TimelineEvent | undefined;
}

export function focusOf(
  journal: Journal,
  suspicion: Suspicion,
  conditions: Conditions,
  nodes: NodeStates,
): Focus {
  const { requirement, exchanges = [], consequence, difference } = suspicion;
  const exchangesDecoded = exchanges.map((frames) => journal.decodedOf(frames));
  const isOfData = consequence !== undefined && isAboutData(consequence);
  const partition =
    suspicion.partition ?? (isOfData ? undefined : awaitedPartition(journal, exchangesDecoded));
  const all = journal
    .scopes()
    .all.filter(({ name }) => partition === undefined || name === `partition ${partition}`);
  const isTelling = (each: DecodedExchange | undefined): boolean =>
    each?.api !== 'Metadata' ||
    each.events.some(({ scope }) => partition === undefined || scope.name === `partition ${partition}`);
  // A case that waits for something sends Metadata requests in between. These are skipped, unless they are
  // about its partition.
  const decoded = exchangesDecoded.find(isTelling) ?? exchangesDecoded[0];
  const named = likeliestFirst(
    [decoded, ...exchangesDecoded].find((each) => each?.events.length)?.events ?? [],
    difference,
  );
  const names = new Set(named.map(({ scope }) => scope.name));
  const isOfOneOffset =
    decoded !== undefined && (difference?.kind === 'offset' || difference?.kind === 'log-start');
  const search = {
    requirement,
    isOfData,
    isOfOneOffset,
    expected: difference?.expected,
    decoded,
    conditions,
  };
  const candidates = all.flatMap((scope) => {
    const found = firstContradictionIn(scope, search);
    const score = 2 * Number(found?.hasValue) + Number(names.has(scope.name));
    // A case may compare a log long after it has read it.
    return found && (score > 0 || partition !== undefined || consequence === 'lost')
      ? [{ ...found, scope, score }]
      : [];
  });
  const [best] = candidates.sort(
    (a, b) => b.score - a.score || a.contradiction.event.atMs - b.contradiction.event.atMs,
  );
  // The last exchange of a case whose time has ended need not be the one that it waited for.
  const mayBeStall = !isOfData && (decoded === undefined || requirement === undefined);
  const scope =
    best?.scope ??
    (mayBeStall ? stalledPartition(all, nodes) : undefined) ??
    (exchanges.length === 0 || partition
      ? busiest(all)
      : all.find(({ name }) => name === named[0]?.scope.name));
  return {
    scope,
    contradiction: best?.contradiction,
    confirmation: best?.confirmation,
    checked: decoded && checkedEvent(decoded, named, scope),
  };
}

/**
 * Finds a partition of the case in the last Metadata responses that lacks a running leader, or else an
 * in-sync replica. It finds none if another request came last.
 */
function awaitedPartition(
  journal: Journal,
  exchangesDecoded: readonly (DecodedExchange | undefined)[],
): string | undefined {
  const other = exchangesDecoded.findIndex((each) => each?.api !== 'Metadata');
  const last = exchangesDecoded.slice(0, other < 0 ? undefined : other) as DecodedExchange[];
  const { topics } = journal.scopes();
  const rows = last.flatMap(({ request, response, atMs }) => {
    const isOwn = ({ name }: Tree): boolean =>
      asList(request.topics).some((asked) => asked.name === name) ||
      topics.partitionsOf(String(name)).some(({ events }) => events.some(({ kind }) => kind === 'write'));
    const isAway = (node: unknown): boolean =>
      /^node\.(stop|pause)$/.test(
        journal.calls.findLast((call) => call.args.node === node && call.atMs <= atMs)?.operation ?? '',
      );
    return asList(response?.topics)
      .filter(isOwn)
      .flatMap(({ name, partitions }) =>
        asList(partitions).map(({ partitionIndex, leaderId, isrNodes, replicaNodes }) => ({
          name: `${name}-${partitionIndex}`,
          isLed: leaderId !== -1 && !isAway(leaderId),
          isInSync: asList(isrNodes).length >= asList(replicaNodes).length,
        })),
      );
  });
  const newest = rows.filter((row, at) => rows.findIndex(({ name }) => name === row.name) === at);
  return (newest.find(({ isLed }) => !isLed) ?? newest.find(({ isInSync }) => !isInSync))?.name;
}

/**
 * Returns a partition with writes that lacks a leader or a replica at the end: the one with the most facts.
 */
function stalledPartition(scopes: readonly Scope[], nodes: NodeStates): Scope | undefined {
  const counted = scopes
    .filter((scope) => scope instanceof PartitionScope)
    .filter(({ log, topic }) => log.sent.bytes > 0 && !topic.mayBeDeleted)
    .map((scope) => ({
      scope,
      count: Object.values(stallFacts(scope, Number.MAX_VALUE, nodes)).filter(Boolean).length,
    }));
  return counted.filter(({ count }) => count > 0).sort((a, b) => b.count - a.count)[0]?.scope;
}

/** Sorts the parts of a response. Those with an error come first if the check has found an error. */
function likeliestFirst(
  events: DecodedExchange['events'],
  difference: Difference | undefined,
): DecodedExchange['events'] {
  const isRefused = difference === undefined || (difference.kind === 'error' && difference.actual !== 'NONE');
  const rank = ({ kind }: TimelineEvent): number => Number((kind === 'refusal') !== isRefused);
  return events.toSorted((a, b) => rank(a.event) - rank(b.event));
}

function checkedEvent(
  decoded: DecodedExchange,
  named: DecodedExchange['events'],
  scope: Scope | undefined,
): TimelineEvent | undefined {
  const { atMs, node, frames, response, events } = decoded;
  if (events.length === 0) return { atMs, node, frames, ...outcomeEventOf(decoded, firstError(response)) };
  return named.find((each) => each.scope.name === scope?.name)?.event;
}

function busiest(scopes: readonly Scope[]): Scope | undefined {
  const counted = scopes.map((scope) => ({ scope, count: scope.events.length }));
  return counted.sort((a, b) => b.count - a.count)[0]?.scope;
}
