/**
 * Builds the timeline that a report shows for a failed client case: the client's requests, the calls and
 * events of its application, and the changes of the cluster, in one order. A `Focus` names the partition and
 * the requests that show the violation, the deciding request last.
 *
 * Units   milliseconds since the first line. An event has the time at which the runner collected it.
 */

import { show } from '../../driver/checks/values.ts';
import type { ClientEvent } from '../../driver/subject/client-adapter.ts';
import type { AccountLine } from '../../judging/timeline/account.ts';
import { lastOffset, type ParsedBatch } from '../../wire/batch.ts';
import type { Tree } from '../../wire/tree.ts';
import { batchesOf } from './invariants/told.ts';
import { errorsIn, partitionsIn, textOf } from './proxy/answers.ts';
import type { Exchange } from './proxy/proxy-connection.ts';
import type { Focus, RunningClient } from './running-client.ts';

export interface TimelineLine extends Pick<AccountLine, 'mark' | 'isFault'> {
  readonly atMs: number;
  readonly who: 'application' | 'client' | 'cluster';
  readonly text: string;
  /** A shortened timeline leaves this line out. */
  readonly isRoutine?: boolean;
  /** A shortened timeline always has this line. */
  readonly isKept?: boolean;
  /** It is later than the violation. */
  readonly isAfter?: boolean;
}

/** The APIs whose responses can move the position of a consumer. */
const positionApis: readonly string[] = ['SyncGroup', 'OffsetFetch', 'ListOffsets', 'OffsetForLeaderEpoch'];
const offsetFields: readonly string[] = [
  'fetchOffset',
  'committedOffset',
  'offset',
  'endOffset',
  'baseOffset',
];
const namedFields: Readonly<Record<string, string>> = {
  currentLeaderEpoch: 'current epoch',
  lastFetchedEpoch: 'last epoch',
  leaderEpoch: 'epoch',
  committedLeaderEpoch: 'epoch',
  generationId: 'generation',
  generationIdOrMemberEpoch: 'generation',
  producerEpoch: 'producer epoch',
  committed: 'commit:',
};

/**
 * The time from which a timeline begins: usually the last fault that the client was given. Invariants are
 * checked only at the end of a case, so their deciding request may be earlier, and then the timeline has
 * everything.
 */
const startOf = ({ shownFromMs }: RunningClient, focus?: Focus): number =>
  (focus?.atMs ?? focus?.exchanges.at(-1)?.arrivedMs ?? shownFromMs) < shownFromMs ? 0 : shownFromMs;

/** Lists the exchanges that a report is about, by their arrival. */
export const shownExchanges = (client: RunningClient, focus?: Focus): Exchange[] =>
  [...client.proxy.exchanges, ...client.proxy.ignored]
    .filter(
      (each) =>
        focus?.exchanges.includes(each) ||
        (client.maySend(each) && (each.answeredMs ?? each.arrivedMs) >= startOf(client, focus)),
    )
    .sort((one, other) => one.arrivedMs - other.arrivedMs);

/** Whether the proxy has left a request without a response. */
export const isUnanswered = ({ proxy }: RunningClient, exchange: Exchange): boolean =>
  exchange.outcome === 'silence' || (exchange.outcome === undefined && proxy.ignored.includes(exchange));

/** Builds the timeline of a client from its calls, its exchanges, its events and the notes of the case. */
export function timelineOf(client: RunningClient, focus?: Focus): TimelineLine[] {
  const others: TimelineLine[] = [
    ...client.proxy.notes.map((note) => ({ ...note, who: 'cluster' as const })),
    ...client.calls.map(callLine),
    ...eventLines(client, focus),
  ];
  const lines = [
    ...others.filter(({ atMs, isKept }) => isKept || atMs >= startOf(client, focus)),
    ...shownExchanges(client, focus).flatMap((each) =>
      exchangeLines(each, isUnanswered(client, each), focus),
    ),
  ].sort((one, other) => one.atMs - other.atMs);
  const violatedMs = focus?.atMs ?? focus?.exchanges.at(-1)?.arrivedMs ?? Number.POSITIVE_INFINITY;
  return lines.map((line) => ({
    ...line,
    isAfter: line.atMs > violatedMs,
    atMs: Math.round(line.atMs - lines[0]!.atMs),
  }));
}

/** Describes a call of the application. Settings may have been drawn, so a timeline always has them. */
function callLine({ operation, args, atMs }: RunningClient['calls'][number]): TimelineLine {
  if (!operation.endsWith('.open')) {
    const { topic: _, ...details } = args as { topic?: string };
    return { atMs, who: 'application', text: `calls ${operation} ${show(details)}` };
  }
  const { isolation, metadataMaxAgeMs, settings } = args as Tree;
  const all = Object.entries({ isolation, metadataMaxAgeMs, ...(settings as Tree) });
  const texts = all.flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  return { atMs, who: 'application', text: `calls ${operation} with ${texts.join(', ')}`, isKept: true };
}

/** Describes a request and its response as lines of the timeline. */
function exchangeLines(exchange: Exchange, isSilent: boolean, focus: Focus | undefined): TimelineLine[] {
  const {
    api,
    version,
    node,
    request,
    outcome,
    arrivedMs,
    answeredMs = arrivedMs,
    isChanged,
    held,
  } = exchange;
  const partition = focus?.partition;
  const sent = [`${api} v${version} to broker ${node}`, ...fieldsOf(request, partition)].join(', ');
  const errors = [...new Set(errorsIn(outcome ?? null))].join(', ');
  const lacking = outcome === 'close' ? 'connection closed' : isSilent ? 'no response' : 'no response yet';
  const answered = typeof outcome === 'object' ? fieldsOf(outcome, partition).join(', ') : '';
  const response = typeof outcome === 'object' ? errors || answered || 'no error' : lacking;
  const result = isChanged ? `${response} (by the proxy)` : response;
  // Keep only the first and the last three requests of the focus: a producer may have repeated a batch very
  // often.
  const isKept = [focus?.exchanges[0], ...(focus?.exchanges.slice(-3) ?? [])].includes(exchange);
  const indexes = partitionsIn(request).map(({ index }) => index);
  const isElsewhere = partition !== undefined && indexes.length > 0 && !indexes.includes(partition);
  // With a focus, the steps before the deciding request tell more than earlier faults.
  const isFault = held !== undefined || (focus === undefined && (isChanged || isSilent));
  const common = { who: 'client', isKept, isRoutine: isElsewhere, ...(isFault && { isFault }) } as const;
  const last: Omit<TimelineLine, 'atMs' | 'text'> =
    exchange === focus?.exchanges.at(-1) ? { ...common, mark: 'noticed' } : common;
  if (held)
    return [
      { ...common, atMs: arrivedMs, text: `${sent}: the ${held} is held` },
      { ...last, atMs: answeredMs, text: `gets the late response to ${api}: ${result}` },
    ];
  const hasRecords = partition !== undefined && (api === 'Produce' || api === 'Fetch') && answered !== '';
  const isUsual = !isChanged && !isSilent && errors === '' && !hasRecords && !positionApis.includes(api);
  return [{ ...last, atMs: arrivedMs, text: `${sent} → ${result}`, isRoutine: isUsual || isElsewhere }];
}

/** Lists the noteworthy fields of a row that have a value, each with its name. */
const namedIn = (row: Tree): string[] =>
  Object.entries(namedFields).flatMap(([field, name]) =>
    Number(row[field] ?? -1) >= 0 ? `${name} ${row[field]}` : [],
  );

/** Describes a sent batch by its values and sequence, and a fetched one by its offsets and epoch. */
function batchText(batch: ParsedBatch, isSent: boolean): string {
  if (!isSent)
    return `${batch.control ? 'marker' : 'offsets'} ${batch.baseOffset} to ${lastOffset(batch)} of epoch ${batch.partitionLeaderEpoch}`;
  const values = show(batch.records.map(({ value }) => textOf(value?.subarray(0, 12) ?? null)));
  return batch.producerId < 0n
    ? values
    : `${values} with producer epoch ${batch.producerEpoch} and sequence ${batch.baseSequence}`;
}

/** Describes the noteworthy fields of a message, such as `partition 0 at 12 (current epoch 1)`. */
function fieldsOf(message: Tree, only: number | undefined): string[] {
  const ofPartitions = partitionsIn(message).flatMap(({ index, row }) => {
    const offsets = offsetFields.filter((name) => name in row).map((name) => `at ${row[name]}`);
    const batches = batchesOf(row).map((batch) => batchText(batch, 'topicData' in message));
    const leader = 'leaderId' in row ? [`led by ${row.leaderId}`] : [];
    const parts = [
      ...offsets,
      ...leader,
      ...(batches.length > 2 ? [batches[0], '…', batches.at(-1)] : batches),
    ];
    const epochs = namedIn(row).length > 0 ? [`(${namedIn(row).join(', ')})`] : [];
    return index !== (only ?? index) || parts.length + epochs.length === 0
      ? []
      : [`partition ${index}`, ...parts, ...epochs].join(' ');
  });
  return [...namedIn(message), ...ofPartitions];
}

/**
 * Describes the events that the client has reported. Consecutive records that were collected together have
 * one line.
 */
function eventLines({ events, seenMs }: RunningClient, focus: Focus | undefined): TimelineLine[] {
  const lines: TimelineLine[] = [];
  let first = 0;
  for (const [at, event] of events.entries()) {
    if (follows(event, events[at + 1]) && seenMs[at] === seenMs[at + 1]) continue;
    const isRoutine = event.event === 'record' && event.partition !== (focus?.partition ?? event.partition);
    lines.push({ atMs: seenMs[at]!, who: 'application', text: eventText(event, at - first), isRoutine });
    first = at + 1;
  }
  return lines;
}

/** Whether `next` delivers the record directly after `one`. */
const follows = (one: ClientEvent, next: ClientEvent | undefined): boolean =>
  one.event === 'record' &&
  next?.event === 'record' &&
  next.partition === one.partition &&
  next.offset === one.offset + 1;

/** Describes one event of the client. `earlier` counts the records before it that share its line. */
function eventText(each: ClientEvent, earlier: number): string {
  switch (each.event) {
    case 'record':
      return `gets ${earlier > 0 ? `offsets ${each.offset - earlier} to` : 'offset'} ${each.offset} of partition ${each.partition}`;
    case 'sent':
      return `sent: ${show(each.value)} at offset ${each.offset}`;
    case 'failed':
      return `failed: ${show(each.value)} with ${show(each.message)}`;
    case 'done':
      return 'the call has succeeded';
    default:
      return `${each.event}: ${show(each.message)}`;
  }
}
