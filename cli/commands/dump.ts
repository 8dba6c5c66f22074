/** `ktck dump`: prints a file of a data directory, or all its files, and decodes each of their fields. */

import { statSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { type DumpItem, type DumpOptions, dumpFile, filesBelow } from '../../conformance/inspect/dump.ts';
import { itemText } from '../../conformance/inspect/dump-text.ts';
import { partitionName } from '../../conformance/inspect/names.ts';
import { nodeTree } from '../../conformance/inspect/node-tree.ts';
import { CommandError, exitCodes } from '../exit.ts';

interface DumpFlags {
  records: boolean;
  hex?: boolean;
  json?: boolean;
  full?: boolean;
  topic?: string;
  offset?: { from: bigint; to: bigint };
}

const help = `
The suffix of a file says how it is read: .log, .index, .timeindex, .txnindex, .snapshot, .checkpoint, also followed by .deleted, .cleaned
or .swap. Other files are shown as text. Records of __cluster_metadata, __consumer_offsets, __transaction_state, __share_group_state
and __remote_log_metadata are decoded; the topic is the name of the directory, or --topic. Files of any size can be read, also those of a
remote directory.

Examples:
  ktck dump data/orders-0/00000000000000000000.log
  ktck dump data/orders-0 --no-records                      headers of batches, entries of indexes
  ktck dump data/orders-0/00000000000000000000.log --offset 120..140 --hex
  ktck dump data/__consumer_offsets-7 --json | jq 'select(.kind == "record").stored'
  ktck dump remote/kafka-tiered-storage --no-records
  ktck dump segment.log --topic __transaction_state`;

export function dumpCommand(): Command {
  return new Command('dump')
    .description('show what is in a file of a data directory, or in all of its files')
    .argument('<path>', 'a file, a partition directory, a log directory or a remote directory')
    .option('--no-records', 'show only the headers of batches')
    .option('--hex', 'show a tree of the fields with a hexdump')
    .option('--offset <range>', 'only these offsets: A..B, A.., ..B or A', offsetRange)
    .option('--topic <name>', 'decode records as those of this topic')
    .option('--full', 'do not shorten keys and values')
    .option('--json', 'write one line of JSON for each item')
    .addHelpText('after', commandsAsTyped(help))
    .action(async (path: string, flags: DumpFlags) => await dump(path, flags));
}

/** Parses a range of offsets such as `5..9`, `5..`, `..9` or `5`. */
function offsetRange(text: string): { from: bigint; to: bigint } {
  const parts = /^(\d*)\.\.(\d*)$/.exec(text) ?? /^(\d+)$/.exec(text);
  if (!parts || text === '..') throw new InvalidArgumentError('An offset range is A..B, A.., ..B or A.');
  const [, from = '', to = from] = parts;
  const range = { from: from === '' ? 0n : BigInt(from), to: to === '' ? (1n << 63n) - 1n : BigInt(to) };
  if (range.from > range.to) throw new InvalidArgumentError('The range ends before it begins.');
  return range;
}

/** Prints the items of a file, or of all files below a directory. */
async function dump(path: string, flags: DumpFlags): Promise<void> {
  const whole = resolve(path);
  const isDirectory = guarded(path, () => statSync(whole).isDirectory());
  const root = isDirectory ? whole : dirname(whole);
  const tree = nodeTree(root);
  const files = isDirectory ? filesBelow(tree, '') : [basename(whole)];
  let count = 0;
  for (const file of guardedItems(path, files)) {
    const folder = file.includes('/') ? (file.split('/').at(-2) as string) : basename(root);
    const topic = flags.topic ?? partitionName(folder)?.topic;
    const options: DumpOptions = {
      records: flags.records,
      bytes: flags.hex === true,
      ...(topic !== undefined && { topic }),
      ...(flags.offset !== undefined && { offsets: flags.offset }),
    };
    if (count > 0 && !flags.json) await write('\n');
    await print(guardedItems(file, dumpFile(tree, file, options)), (item) => textOf(item, file, flags));
    count += 1;
  }
  if (count === 0) throw new CommandError(exitCodes.badData, `${path} has no files.`);
}

/** Formats one item as text or as a line of JSON. */
function textOf(item: DumpItem, file: string, flags: DumpFlags): string {
  if (!flags.json)
    return itemText(item, {
      hex: flags.hex === true,
      ...(flags.full && { cutAfter: Number.MAX_SAFE_INTEGER }),
    });
  const { kind, start, end, fields, bytes } = item;
  const hex = bytes === undefined ? {} : { hex: bytes.toHex() };
  return `${JSON.stringify({ kind, file, start, end, ...fields, ...hex })}\n`;
}

/** Prints items in blocks, because one write for each line would take most of the time. */
async function print(items: Iterable<DumpItem>, format: (item: DumpItem) => string): Promise<void> {
  let block = '';
  try {
    for (const item of items) {
      block += format(item);
      if (block.length < 65_536) continue;
      await write(block);
      block = '';
    }
  } finally {
    await write(block);
  }
}

/** Writes to standard output, and waits for a reader that is slow. */
async function write(text: string): Promise<void> {
  if (!process.stdout.write(text)) await new Promise((ready) => process.stdout.once('drain', ready));
}

/** Runs `act`, and reports a file that cannot be read as bad data. */
function guarded<Result>(path: string, act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    const isInputError = error instanceof Error && (error.name === 'Unreadable' || 'code' in error);
    if (!isInputError) throw error;
    throw new CommandError(exitCodes.badData, `${path} cannot be read: ${error.message}`);
  }
}

/** Yields the items, and reports a file that cannot be read as bad data. */
function* guardedItems<Item>(path: string, items: Iterable<Item>): Generator<Item, void> {
  const iterator = items[Symbol.iterator]();
  for (
    let next = guarded(path, () => iterator.next());
    next.done !== true;
    next = guarded(path, () => iterator.next())
  )
    yield next.value;
}
