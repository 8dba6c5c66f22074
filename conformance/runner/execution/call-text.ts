/** An operation of a library as a report shows it. A decision has the state before and after it. */
import { batchFields, type LibraryArgs, type LibraryOk } from '../../driver/library/operations.ts';
import { withReadableRecords } from '../../properties/library/record-text.ts';
import type { LibraryCall } from '../../result.ts';
import { batchLines, eventLines, type Line } from './call-lines.ts';
import type { Exchange } from './perform-case.ts';

interface Decision {
  readonly config?: object;
  readonly state?: { readonly partition?: object };
  readonly input?: object;
  readonly response?: object;
}

/** The evidence of the result has the whole request. */
const mostCharacters = 600;

/** Formats a value as JSON with unquoted keys, cut off after `mostCharacters`. */
function textOf(value: unknown): string {
  const text = JSON.stringify(value ?? null).replace(
    /(,?)"(\w+)":/g,
    (_, comma, name) => `${comma && ', '}${name}: `,
  );
  return text.length > mostCharacters ? `${text.slice(0, mostCharacters)}…` : text;
}

/**
 * Formats a state with its partition first, because a terminal cuts long lines, and most checks are about the
 * partition.
 */
const stateText = (state: Decision['state']): string => textOf({ partition: state?.partition, ...state });

/** Formats a message as one line of its ordinary fields, followed by a line for each batch in `fields`. */
function recordLines(label: string, lead: string, message: object, fields: readonly string[]): Line[] {
  const entries = Object.entries(message);
  const others = entries.filter(([name]) => !fields.includes(name));
  const text =
    `${lead} ${others.length > 0 ? textOf(withReadableRecords(Object.fromEntries(others))) : ''}`.trim();
  const batches = entries
    .filter(([name]) => fields.includes(name))
    .flatMap(([, value]: [string, string | LibraryArgs<'log.compact'>['segments']]) =>
      typeof value === 'string'
        ? batchLines(text ? 'Batch' : label, value)
        : value.flatMap(({ log }, at) => batchLines(`${at < 9 ? 'Segment' : 'Seg.'} ${at + 1}`, log)),
    );
  return text ? [{ label, text }, ...batches] : batches;
}

/**
 * Returns the detailed lines of an operation with events of a leader or with batches, and `undefined` for
 * others.
 */
function linesOf({ operation, args, answer, field }: Exchange): Line[] | undefined {
  const { ok } = (answer ?? {}) as { ok?: object };
  if (operation === 'leader.replicate' && ok)
    return eventLines(args as LibraryArgs<typeof operation>, ok as LibraryOk<typeof operation>, field);
  const fields = batchFields[operation];
  return (
    fields && [
      ...recordLines('Sent', operation, args, fields),
      ...recordLines('Received', '', ok ?? answer ?? {}, fields),
    ]
  );
}

/** Formats an operation of a library and its answer for the report. */
export function callOf(exchange: Exchange): LibraryCall {
  const lines = linesOf(exchange);
  return { ...textsOf(exchange), ...(lines && { lines }) };
}

/** Formats request and response as one text each, and for a decision also the state before and after it. */
function textsOf({ operation, args, answer }: Exchange): LibraryCall {
  const { config, state, input } = args as Decision;
  const { ok } = (answer ?? {}) as { ok?: Decision };
  if (state === undefined || ok === undefined)
    return { request: `${operation} ${textOf(args)}`, response: textOf(ok ?? answer) };
  return {
    before: `${stateText(state)} with ${textOf(config)}`,
    request: `${operation} ${textOf(input)}`,
    response: textOf(ok.response),
    after: stateText(ok.state),
  };
}
