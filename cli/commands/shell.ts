/**
 * `ktck shell`: shows the metadata of a KRaft cluster as a tree of directories. It reads the files of one
 * node.
 */

import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { Directory, type Entry } from '../../conformance/inspect/metadata-directory.ts';
import { type FoundEntry, findEntries } from '../../conformance/inspect/metadata-paths.ts';
import { metadataTopic, partitionName } from '../../conformance/inspect/names.ts';
import { nodeTree } from '../../conformance/inspect/node-tree.ts';
import { type ReadMetadata, readMetadata } from '../../conformance/inspect/read-metadata.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import type { Json } from '../../conformance/wire/json.ts';
import { CommandError, exitCodes } from '../exit.ts';

interface ShellFlags {
  json?: boolean;
}

type Verb = 'tree' | 'ls' | 'cat' | 'find';

const help = `
The path is a log directory of a node in KRaft mode, its __cluster_metadata-0, or one snapshot or segment in there. The newest snapshot and the
log after it are read; records at the end of the log may not be committed yet. Nothing is written, and the node may be running.

  tree [path...]   everything below the paths; without a command, everything
  ls [path...]     names in a directory
  cat <path...>    values
  find [path...]   all paths below

Paths may contain * and ?. Those of kafka-metadata-shell, such as /image/topics/byName/orders, work too.

Examples:
  ktck shell /var/lib/kafka/data
  ktck shell /var/lib/kafka/data ls /topics
  ktck shell /var/lib/kafka/data cat /topics/orders/0
  ktck shell /var/lib/kafka/data find '/topics/*/0'
  ktck shell /var/lib/kafka/data cat '/topics/orders/*' --json | jq 'select(.leader? == 1)'
  ktck shell 00000000000000001287-0000000013.checkpoint cat /features/metadata.version`;

export function shellCommand(): Command {
  return new Command('shell')
    .description('show the metadata of a cluster, from the log and the snapshots of a KRaft node')
    .argument('<path>', 'a log directory, a metadata log, or one of its files')
    .argument('[command]', 'tree, ls, cat or find', 'tree')
    .argument('[paths...]', 'what to show; by default everything')
    .option('--json', 'write one line of JSON for each path')
    .addHelpText('after', commandsAsTyped(help))
    .action((path: string, command: string, paths: string[], flags: ShellFlags) => {
      const verb = verbOf(command, paths);
      const { root, unknown } = metadataIn(path);
      const wanted = paths.length === 0 ? ['/'] : paths;
      const found = wanted.flatMap((each) => foundAt(root, each));
      process.stdout.write(found.map((entry) => textOf(verb, entry, found.length > 1, flags)).join(''));
      for (const [why, count] of unknown)
        process.stderr.write(`${harmless(`${count} records were left out: ${why}`)}\n`);
    });
}

/** Checks the command of `ktck shell`, and that `cat` has a path. */
function verbOf(command: string, paths: readonly string[]): Verb {
  if (!['tree', 'ls', 'cat', 'find'].includes(command))
    throw new CommandError(exitCodes.usage, `${command} is not a command: choose tree, ls, cat or find.`);
  if (command === 'cat' && paths.length === 0)
    throw new CommandError(exitCodes.usage, 'cat needs a path, for example /features/metadata.version.');
  return command as Verb;
}

/** Reads the metadata of a cluster from a directory or a file, or reports it as bad data. */
function metadataIn(path: string): ReadMetadata {
  const whole = resolve(path);
  if (!existsSync(whole)) throw new CommandError(exitCodes.badData, `${path} does not exist.`);
  try {
    const isDirectory = statSync(whole).isDirectory();
    const directory = isDirectory ? whole : dirname(whole);
    // A log directory can have the name of a partition: node-1.
    const isLogDirectory = ['meta.properties', `${metadataTopic}-0`].some((name) =>
      existsSync(join(directory, name)),
    );
    const topic = partitionName(basename(directory))?.topic ?? metadataTopic;
    if (topic !== metadataTopic && !isLogDirectory)
      throw new CommandError(
        exitCodes.badData,
        `${path} belongs to the topic ${topic}; ${metadataTopic}-0 has the metadata.`,
      );
    return readMetadata(nodeTree(directory), isDirectory ? undefined : basename(whole));
  } catch (error) {
    const isInputError =
      error instanceof Error && (['NoMetadata', 'Unreadable'].includes(error.name) || 'code' in error);
    if (!isInputError) throw error;
    throw new CommandError(exitCodes.badData, `${path}: ${error.message}.`);
  }
}

/** Finds the entries at a path of the metadata, and refuses a path without any. */
function foundAt(root: Directory, path: string): readonly FoundEntry[] {
  const found = findEntries(root, path);
  if (found.length > 0) return found;
  throw new CommandError(exitCodes.badData, `There is no ${path} in the metadata; \`find\` lists all paths.`);
}

/** Formats an entry of the metadata for `tree`, `ls`, `cat` or `find`. */
function textOf(verb: Verb, found: FoundEntry, isOneOfMany: boolean, { json }: ShellFlags): string {
  const { path, entry } = found;
  if (verb === 'find')
    return pathsBelow(found)
      .map((each) => line(json ? JSON.stringify(each) : each))
      .join('');
  const names = entry instanceof Directory ? entry.names : [basename(path)];
  if (json) return line(JSON.stringify(verb === 'ls' ? names : entry));
  const heading = isOneOfMany && entry instanceof Directory ? `${path}:\n` : '';
  if (verb === 'ls') return `${heading}${names.map(line).join('')}`;
  if (entry instanceof Directory && verb === 'cat')
    throw new CommandError(exitCodes.badData, `${path} is a directory; \`tree\` shows what is in it.`);
  return `${heading}${treeText(entry, '')}`;
}

/** Makes a text a line that is safe to print. */
const line = (text: string): string => `${harmless(text)}\n`;

/** Lists the path of an entry and all paths below it. */
function pathsBelow({ path, entry }: FoundEntry): string[] {
  if (!(entry instanceof Directory)) return [path];
  const prefix = path === '/' ? '' : path;
  return [
    path,
    ...entry.names.flatMap((name) =>
      pathsBelow({ path: `${prefix}/${name}`, entry: entry.get(name) as Entry }),
    ),
  ];
}

/** Formats an entry and everything below it as an indented tree. */
function treeText(entry: Entry, indent: string): string {
  if (!(entry instanceof Directory)) return line(valueText(entry));
  return entry.names
    .map((name) => {
      const below = entry.get(name) as Entry;
      const isDirectory = below instanceof Directory;
      return `${indent}${harmless(name)}:${isDirectory ? '\n' : ' '}${treeText(below, `${indent}  `)}`;
    })
    .join('');
}

/** Formats a value: texts and numbers as they are, and the fields of a record as words. */
function valueText(value: Json): string {
  if (value === null || typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return JSON.stringify(value);
  return Object.entries(value)
    .map(([name, field]) => `${name} ${typeof field === 'object' ? JSON.stringify(field) : field}`)
    .join(', ');
}
