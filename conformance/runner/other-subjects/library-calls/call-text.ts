/**
 * Formats a failed call of a library for the report: the steps that led to it, its arguments, and its answer
 * with a mark at the wrong part. A call that decides something, such as an election, also shows the state
 * before and after it.
 */
import { batchFields, type LibraryArgs } from '../../../driver/library/operations.ts';
import type { LibraryCall } from '../../../judging/result.ts';
import { withReadableRecords } from '../../../properties/library/record-text.ts';
import type { CheckedExchange, Exchange } from '../library-attempt.ts';
import { type Decision, decisionLines } from './decision-lines.ts';
import { eventLines } from './leader-lines.ts';
import { around, fieldsText, type Line, markedAt, messageLines } from './lines.ts';
import { batchLines, cleaningLines, indexLines, segmentLines, sizeText } from './storage-lines.ts';

/** A longer text is cut off, because the evidence of the result has the whole request. */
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
const stateText = (state: Decision['state']): string => textOf({ partition: state.partition, ...state });

/** Formats a message as the lines of its ordinary fields, followed by a line for each batch in `fields`. */
function recordLines(label: string, lead: string, message: object, fields: readonly string[]): Line[] {
  const entries = Object.entries(message);
  const others = Object.fromEntries(entries.filter(([name]) => !fields.includes(name)));
  const lines = messageLines(label, lead, withReadableRecords(others) as object, indexOfTarget(others));
  const batches = entries
    .filter(([name]) => fields.includes(name))
    .flatMap(([, value]: [string, string | LibraryArgs<'log.compact'>['segments']]) =>
      typeof value === 'string' ? batchLines(lines.length > 0 ? 'Batch' : label, value) : segmentLines(value),
    );
  return [...lines, ...batches];
}

/** Returns the index of the entry that a lookup has to find, or 0 for any other message. */
function indexOfTarget(message: Partial<LibraryArgs<'timeIndex.lookup'> & { offset: string }>): number {
  const key = 'timestamp' in message ? 'timestamp' : 'offset';
  return message.entries?.findLastIndex((entry) => BigInt(entry[key]) <= BigInt(message[key] ?? -1)) ?? 0;
}

/** Shows a request and its answer, with a mark at the wrong part. */
function linesOf({ operation, args, answer, field }: CheckedExchange): Line[] {
  const { ok } = (answer ?? {}) as { ok?: object };
  if (ok && operation === 'leader.replicate') return eventLines(args as never, ok as never, field);
  if (ok && operation === 'log.compact') return cleaningLines(args as never, ok as never, field);
  if (ok && operation === 'index.build') return indexLines(args as never, ok as never, field);
  if (ok && 'state' in args) return decisionLines(operation, args as Decision, ok as Decision, field);

  const fields = batchFields[operation] ?? [];
  const sent = recordLines('Sent', operation, withoutDirectory(args), fields);
  const received = recordLines('Received', '', ok ?? answer ?? {}, fields);
  // The check says which entry of a longer answer is wrong, so the mark stands at the operation.
  return markedAt([...sent, ...received], received.length === 1 ? sent.length : 0);
}

/** The directory of a log is removed before the report is read. */
const withoutDirectory = ({ directory: _directory, ...others }: { directory?: string }): object => others;

/** Formats an earlier operation on a log, with its answer, as one line. */
function operationText({ operation, args, answer }: Exchange): string {
  const { ok = answer ?? {} } = (answer ?? {}) as { ok?: object };
  const { batch } = args as Partial<LibraryArgs<'log.append'>>;
  const sent = batch === undefined ? fieldsText(withoutDirectory(args)) : sizeText(batch);
  return [`${operation} ${sent}`.trim(), fieldsText(ok)].filter(Boolean).join(' -> ');
}

/** Formats an operation of a library and its answer for the report, after the steps that led to it. */
export function callOf(exchange: CheckedExchange): LibraryCall & { readonly lines: readonly Line[] } {
  const { history, about, scenario } = exchange;
  const steps = history.map((step, at) => ({
    label: `Step ${at + 1}`,
    text: typeof step === 'string' ? step : operationText(step),
  }));
  const saved = scenario?.path
    ? [{ label: 'Scenario', text: `${scenario.path} (replay it with --cases FILE --select 'own/*')` }]
    : [];
  return {
    ...textsOf(exchange),
    lines: [...around(steps, steps.length), ...linesOf(exchange), ...saved],
    ...(about && { about }),
    ...(scenario && { steps: scenario.steps }),
  };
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
