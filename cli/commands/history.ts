/** `ktck history check <file>`: looks for anomalies in what clients of any broker did and saw. */

import { createReadStream } from 'node:fs';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { type AnomalyKind, anomalies } from '../../conformance/judging/history/anomalies.ts';
import { HistoryChecker, type HistoryVerdict } from '../../conformance/judging/history/check-history.ts';
import type { Operation } from '../../conformance/judging/history/operations.ts';
import { exitCodeOfData } from '../../conformance/judging/verdict/data-rule.ts';
import { counted } from '../../conformance/reports/phrases.ts';
import { canonicalPretty } from '../../conformance/runner/canonical.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import schema from '../../spec/schemas/history.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { textLines } from '../io/text-input.ts';

const widest = Math.max(...Object.keys(anomalies).map(({ length }) => length));

const examples = `
FILE has one JSON object per line, in the order in which the operations completed. spec/schemas/history.schema.json describes all of them:
  {"op":"send","process":"p1","topic":"orders","partition":0,"values":["a","b"],"result":"ok","offset":0}
  {"op":"poll","process":"c1","topic":"orders","partition":0,"records":[[0,"a"],[1,"b"]],"final":true}
"result" is "failed" only if nothing was written, and "unknown" after a timeout. "final" says that the process has read to the end after
all faults; without it, lost records at the end of the log cannot be told from late ones. \`ktck soak --history FILE\` writes such a file.

Anomalies:
${Object.entries(anomalies)
  .map(([kind, text]) => `  ${kind.padEnd(widest)}  ${text}`)
  .join('\n')}

Examples:
  ktck history check history.ndjson
  ktck history check --json - < history.ndjson

Exit codes:
  0    no anomaly was found
  1    an anomaly was found
  2    undecided: an acknowledged record or commit was neither read nor shown to be lost, no record was read,
       or the history is beyond a limit
  64   wrong usage
  65   unreadable input
  70   a bug in ktck`;

export function historyCommand(): Command {
  const check = new Command('check')
    .description('look for lost, duplicated, changed and reordered records')
    .argument('<file>', 'JSON lines; - is standard input')
    .option('--json', 'print the verdict as JSON')
    .addHelpText('after', commandsAsTyped(examples))
    .action(checkAction);
  return new Command('history')
    .description('check recordings of what clients did and saw, from any broker')
    .addHelpText('after', commandsAsTyped('\nExample:\n  ktck history check history.ndjson'))
    .addCommand(check);
}

/** Performs `ktck history check`, and sets the exit code. */
async function checkAction(path: string, { json }: { json?: boolean }): Promise<void> {
  const verdict = await checkFile(path);
  process.stdout.write(json ? canonicalPretty({ schemaVersion: 1, ...verdict }) : textOf(verdict));
  process.exitCode = exitCodeOfData({
    harmed: verdict.anomalies.length > 0,
    unread: verdict.unread.length + verdict.unreadCommits.length > 0 || verdict.limit !== undefined,
    untested: verdict.records.read === 0,
  });
}

/** Matches the first line of a history that was written as one JSON array. */
const beginsArray = /^\s*\[\s*($|[{\]])/;

/** Reads a history line by line, and returns its verdict. */
async function checkFile(path: string): Promise<HistoryVerdict> {
  const name = path === '-' ? 'The input' : `The history ${path}`;
  const refuse = (why: string): CommandError => new CommandError(exitCodes.badData, `${name} ${why}.`);
  const validators = validatorsOfOperations();
  const checker = new HistoryChecker();
  let lineNumber = 0;
  try {
    for await (const line of textLines(path === '-' ? process.stdin : createReadStream(path), name)) {
      lineNumber++;
      if (line.trim() === '') continue;
      const cutShort = checker.endIfFull(lineNumber);
      if (cutShort) return cutShort;
      if (beginsArray.test(line))
        throw refuse(
          `has a JSON array on line ${lineNumber}: write one object on each line, as jq -c '.[]' does`,
        );
      const operation = operationIn(line, validators, (why) =>
        refuse(`has no valid operation on line ${lineNumber}: ${why}`),
      );
      checker.take(operation, lineNumber);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') throw refuse('does not exist');
    if (code?.startsWith('E')) throw refuse(`cannot be read: ${message}`);
    throw error;
  }
  return checker.end();
}

/** Compiles one validator for each kind of operation, so that an error names the wrong field. */
function validatorsOfOperations(): ReadonlyMap<unknown, ValidateFunction> {
  const ajv = new Ajv2020({ strict: true }).addSchema(schema);
  return new Map(Object.keys(schema.$defs).map((op) => [op, ajv.getSchema(`${schema.$id}#/$defs/${op}`)!]));
}

/** Parses and validates one line of a history. */
function operationIn(
  line: string,
  validators: ReadonlyMap<unknown, ValidateFunction>,
  refuse: (why: string) => CommandError,
): Operation {
  let content: unknown;
  try {
    content = JSON.parse(line);
  } catch (error) {
    throw refuse((error as Error).message);
  }
  const validate = validators.get((content as { op?: unknown } | null)?.op);
  if (!validate) throw refuse(`"op" is not one of ${[...validators.keys()].join(', ')}`);
  const isValid = validate(content);
  if (isValid && hasRoundedNumber(content))
    throw refuse(
      `numbers above ${largestNumber} are not supported; subtract the first offset from all offsets`,
    );
  if (isValid) return content as Operation;
  const { instancePath, message, params } = validate.errors![0]!;
  const { additionalProperty, allowedValues } = params as Readonly<Record<string, unknown>>;
  const detail = additionalProperty ?? (allowedValues as readonly string[] | undefined)?.join(', ');
  throw refuse(`${instancePath.slice(1) || 'it'} ${message}${detail === undefined ? '' : `: ${detail}`}`);
}

/** Leaves room for the offsets that follow the first one of a batch. */
const largestNumber = 2 ** 53 - 2 ** 32;

/** Whether a value contains a number that is too large for JSON to keep exactly. */
const hasRoundedNumber = (value: unknown): boolean =>
  typeof value === 'object' && value !== null
    ? Object.values(value).some(hasRoundedNumber)
    : typeof value === 'number' && value > largestNumber;

const withSeparators = (value: number): string => value.toLocaleString('en-US');

/** Formats the verdict on a history with its anomalies. */
function textOf(verdict: HistoryVerdict): string {
  const { operations, records, anomalies: found, counts, unread, unreadCommits, limit } = verdict;
  const { sent, acknowledged, read } = records;
  const lines = found.map(({ kind, line, message }) => `line ${line}  ${kind}: ${harmless(message)}`);
  for (const [kind, count] of Object.entries(counts) as [AnomalyKind, number][]) {
    const shown = found.filter((anomaly) => anomaly.kind === kind).length;
    if (count > shown) lines.push(`${withSeparators(count - shown)} more of ${kind}`);
  }
  for (const { partition, records: count, line } of unread)
    lines.push(`line ${line}  not read: ${counted(count, 'acknowledged record')} of ${harmless(partition)}`);
  for (const { group, partition, line } of unreadCommits)
    lines.push(
      `line ${line}  not read: the offset of ${harmless(partition)} that ${harmless(group)} has committed`,
    );
  if (lines.length > 0) lines.push('');
  lines.push(
    `${withSeparators(operations)} operations: ${withSeparators(sent)} records sent, ${withSeparators(acknowledged)} acknowledged, ${withSeparators(read)} read`,
  );
  if (limit) lines.push(`${found.length === 0 ? 'Undecided: at' : 'At'} line ${limit.line} ${limit.text}.`);
  else if (found.length === 0) lines.push(conclusionOf(verdict));
  return `${lines.join('\n')}\n`;
}

/** Concludes a history without anomalies. */
function conclusionOf({ unread, unreadCommits, records }: HistoryVerdict): string {
  if (unread.length > 0)
    return 'Undecided: some acknowledged records were not read. Read each partition from a seek to its end, and mark the last poll as "final".';
  if (unreadCommits.length > 0)
    return 'Undecided: some acknowledged commits were not read. Fetch the offset after the last commit, and record it as "committed".';
  return records.read > 0 ? 'No anomaly was found.' : 'Undecided: no record was read.';
}
