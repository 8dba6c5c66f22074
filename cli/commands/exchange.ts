/**
 * `ktck exchange`: checks that brokers can read each other's files. Each product writes directories, and each
 * product then starts on those of the others.
 */

import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command, InvalidArgumentError } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { exitCodeOfData } from '../../conformance/judging/verdict/data-rule.ts';
import { withCommit } from '../../conformance/reports/traceability/measured-commit.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { Exchange, type ExchangeOptions } from '../exchange/exchange.ts';
import type { Stop } from '../exchange/partner.ts';
import { type Exchanged, exchangePage, findingsOf, tableOf } from '../exchange/report.ts';
import { exchangeWhole } from '../exchange/whole-directories.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { writeOutputFile } from '../io/output-file.ts';
import { requireTemporarySpace } from '../run/machine-watch.ts';

interface ExchangeFlags {
  writers: string[];
  readers: string[];
  stop?: Stop;
  only?: 'partitions' | 'whole';
  json?: string;
  write?: boolean;
}

const products = ['reference', `apache-kafka@${newestRelease}`, 'apache-kafka@3.9.2'];
const generated = join(fileURLToPath(new URL('../..', import.meta.url)), 'docs/generated');

const examples = `
Products: reference (a process of its own), builtin:reference (simulated), apache-kafka@<release>.

Examples:
  ktck exchange
  ktck exchange --writers reference --readers apache-kafka@4.3.1 --stop kill
  ktck exchange --json exchange.json

Exit codes: 0 no difference, 1 a difference, 2 nothing was compared, 64 wrong usage, 69 Java, Maven or a release is missing, 70 a bug in ktck.`;

export function exchangeCommand(): Command {
  return new Command('exchange')
    .description('let each product open directories that another has written')
    .option('--writers <list>', 'products that write', list, products)
    .option('--readers <list>', 'products that read', list, products)
    .option('--stop <how>', 'clean or kill (default: both)', stopOf)
    .option('--only <what>', 'partitions or whole (log directories) (default: both)', onlyOf)
    .option('--json <file>', 'write the results as JSON')
    .option('--write', 'regenerate docs/generated/exchange.md (in a clone)')
    .addHelpText('after', commandsAsTyped(examples))
    .action(exchangeAction);
}

async function exchangeAction(flags: ExchangeFlags): Promise<void> {
  requireTemporarySpace();
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  const options: ExchangeOptions = {
    writers: flags.writers.map(addressOf),
    readers: flags.readers.map(addressOf),
    stops: flags.stop === undefined ? ['clean', 'kill'] : [flags.stop],
    progress,
  };
  const partitions = flags.only === 'whole' ? [] : await new Exchange(options).run();
  const wholes = flags.only === 'partitions' ? [] : await exchangeWhole(options);
  for (const cells of [partitions, wholes])
    if (cells.length > 0) process.stdout.write(`${tableOf(cells).join('\n')}\n\n`);
  const findings = [...findingsOf(partitions), ...findingsOf(wholes)];
  for (const finding of findings) process.stdout.write(`${finding}\n`);
  if (flags.json !== undefined)
    writeOutputFile(flags.json, `${JSON.stringify({ partitions, wholes }, null, 1)}\n`);
  if (flags.write) writeResults({ partitions, wholes });
  process.exitCode = exitCodeOfData({
    harmed: findings.length > 0,
    untested: [...partitions, ...wholes].every(({ looks }) => looks === 0),
  });
}

/**
 * Writes the results into `docs/generated`. If only one kind of exchange has run, the other keeps its
 * results.
 */
function writeResults({ partitions, wholes }: Exchanged): void {
  mkdirSync(generated, { recursive: true });
  const data = join(generated, 'exchange.json');
  const before: Exchanged = existsSync(data)
    ? JSON.parse(readFileSync(data, 'utf8'))
    : { partitions: [], wholes: [] };
  const after: Exchanged = {
    partitions: partitions.length > 0 ? partitions : before.partitions,
    wholes: wholes.length > 0 ? wholes : before.wholes,
  };
  writeOutputFile(data, `${JSON.stringify(after, null, 1)}\n`);
  writeOutputFile(join(generated, 'exchange.md'), withCommit(exchangePage(after)));
}

/** Parses a list of products with commas between them. */
function list(text: string): string[] {
  const words = text.split(',').filter((word) => word !== '');
  if (words.length === 0) throw new InvalidArgumentError('Name at least one product.');
  return words;
}

function stopOf(text: string): Stop {
  if (text === 'clean' || text === 'kill') return text;
  throw new CommandError(exitCodes.usage, `--stop is clean or kill, not "${text}".`);
}

function onlyOf(text: string): 'partitions' | 'whole' {
  if (text === 'partitions' || text === 'whole') return text;
  throw new CommandError(exitCodes.usage, `--only is partitions or whole, not "${text}".`);
}

/** Converts the name of a product into its address, or refuses it. */
function addressOf(word: string): string {
  if (word === 'reference') return 'reference-process';
  if (word === 'builtin:reference' || /^apache-kafka@\d+\.\d+\.\d+$/.test(word)) return word;
  throw new CommandError(
    exitCodes.usage,
    `"${word}" cannot take part. Known products: ${products.join(', ')}.`,
  );
}
