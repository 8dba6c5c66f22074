/** `ktck check`: checks a data directory without a broker. It opens files for reading only. */

import { existsSync, readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Command, Option } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import type { Inspection } from '../../conformance/inspect/check-directory.ts';
import type { Severity } from '../../conformance/inspect/finding.ts';
import type { Stop } from '../../conformance/inspect/partition.ts';
import { inspectionText } from '../../conformance/inspect/report-text.ts';
import { inspectionSarif } from '../../conformance/inspect/sarif.ts';
import { exitCodeOfData } from '../../conformance/judging/verdict/data-rule.ts';
import { runCommand } from '../../conformance/runner/command-line.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { inspected, refuseInside } from '../inspect.ts';
import { writeOutputFile } from '../io/output-file.ts';
import { toolVersion } from '../tool.ts';

type Format = 'text' | 'json' | 'sarif';

interface CheckFlags {
  format: Format;
  out?: string;
  strict?: boolean;
  stopped?: Stop;
  remote?: string;
}

const help = `
The directory is a log.dirs entry, a folder with several entries of one broker, or one partition directory. In a cluster, check each node.
With tiered storage, --remote also finds offsets that are in neither tier, and objects that are missing, shortened or damaged.
A remote directory can be checked alone, too.
A finding has one of three levels:
  error    a requirement is violated, and the next start rejects the directory or loses data
  warning  no requirement is violated, but neither a running broker nor a crash leaves this state
  note     a normal state worth knowing: an unclean shutdown, an incomplete batch that recovery truncates

A finding that follows from another one is counted with that one; --format json lists all of them.

Exit codes: 0 valid (notes only), 1 errors or warnings, 2 undecided: a check could not finish, or after a kill a log
ends below its high watermark, 64 wrong usage, 65 unreadable, or no Kafka files found.

Examples:
  ktck check /var/lib/kafka/data
  ktck check /var/lib/kafka/data/orders-0 --stopped clean
  ktck check /var/lib/kafka/data --remote /mnt/remote
  ktck check copy-of-data --format sarif --out findings.sarif
  ktck check copy-of-data --strict        exit code 1 for notes too`;

export function checkCommand(): Command {
  return new Command('check')
    .description('check a data directory of any Kafka broker, without writing to it')
    .argument(
      '<directory>',
      'a log directory, a folder of several, a partition directory, or a remote directory',
    )
    .option(
      '--remote <directory>',
      'the remote tier of the broker, which has the folder kafka-tiered-storage',
    )
    .addOption(
      new Option('--format <format>', 'format of the findings')
        .choices(['text', 'json', 'sarif'])
        .default('text'),
    )
    .option('--out <file>', 'write the findings to a file instead of standard output')
    .option('--strict', 'exit with 1 for notes too')
    .addOption(
      new Option('--stopped <how>', 'how the broker stopped; only for a partition directory').choices([
        'clean',
        'unclean',
        'unknown',
      ]),
    )
    .addHelpText('after', commandsAsTyped(help))
    .action((directory: string, flags: CheckFlags) => {
      if (flags.out !== undefined) refuseInside(flags.out, directory, '--out');
      if (flags.remote !== undefined) checkRemoteFlag(flags.remote, flags.out);
      refuseCluster(directory);
      const inspection = inspected(directory, flags.stopped, flags.remote);
      write(rendered(inspection, directory, flags), flags.out);
      const counting: readonly Severity[] = flags.strict
        ? ['error', 'warning', 'note']
        : ['error', 'warning'];
      process.exitCode = exitCodeOfData({
        harmed: inspection.findings.some(
          ({ severity, unchecked }) => !unchecked && counting.includes(severity),
        ),
        unread: inspection.findings.some(({ isUndecided }) => isUndecided),
      });
    });
}

/** Refuses a `--remote` that is a URL, or that contains the file of `--out`. */
function checkRemoteFlag(remote: string, out: string | undefined): void {
  if (/^\w+:\/\//.test(remote))
    throw new CommandError(
      exitCodes.usage,
      `--remote reads a directory, not ${remote.split(':')[0]}. Copy or mount the objects, and name that directory.`,
    );
  if (out !== undefined) refuseInside(out, remote, '--out');
}

/**
 * Refuses a folder that holds several nodes of a cluster. The log directories in one folder are taken for the
 * disks of one broker, so those of several nodes would contradict each other.
 */
function refuseCluster(directory: string): void {
  const isNode = (name: string): boolean =>
    /^(node|broker|controller)[-_]?\d+$/.test(name) && existsSync(join(directory, name, 'meta.properties'));
  const nodes = namesIn(directory).filter(isNode);
  if (nodes.length < 2) return;
  const commands = nodes.map((name) => `\n  ${runCommand(['check', join(directory, name)])}`).join('');
  throw new CommandError(
    exitCodes.usage,
    `${directory} holds ${nodes.length} nodes of a cluster. Check each of them:${commands}`,
  );
}

/** Lists a directory, sorted; nothing if it cannot be read. */
function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).sort();
  } catch {
    return []; // The inspection says why it cannot be read.
  }
}

/** Formats an inspection as text, JSON or SARIF. */
function rendered(inspection: Inspection, directory: string, { format, out }: CheckFlags): string {
  if (format === 'text') {
    const colour = out === undefined && process.stdout.isTTY === true && process.env.NO_COLOR === undefined;
    return inspectionText(inspection, { colour });
  }
  if (format === 'json') return `${JSON.stringify({ schemaVersion: 1, ...inspection }, null, 2)}\n`;
  const rootUri = `${pathToFileURL(resolve(directory)).href.replace(/\/$/, '')}/`;
  return `${JSON.stringify(inspectionSarif(inspection, { toolVersion: toolVersion(), rootUri }), null, 2)}\n`;
}

/** Writes the text to the file `out`, or else to standard output. */
function write(text: string, out: string | undefined): void {
  if (out === undefined) process.stdout.write(text);
  else writeOutputFile(out, text);
}
