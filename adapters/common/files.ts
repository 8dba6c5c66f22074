/**
 * Implements the `disk.*` operations on real directories.
 *
 * Errors  `BAD_PATH` for a path outside the directory, `NODE_RUNS` for a change under a running node,
 *         otherwise the code of the system.
 */
import {
  closeSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, normalize, sep } from 'node:path';
import type { DiskPath } from '../../conformance/driver/subject/operations.ts';
import { type Handlers, Refused } from './subject.ts';

/** The path to which a directory is moved while its disk failure is simulated. */
const LOST = '.lost';

/** The names in the `log.dirs` of a case; the subject creates them below its own directory. */
export const directoryNames = (config: Readonly<Record<string, string>>): string[] =>
  (config['log.dirs'] ?? 'data').split(',').map((name) => name.trim());

/** Creates the handlers; `directoryOf` returns the path of a log directory. */
export function fileHandlers(
  directoryOf: (node: number, directory: number) => string,
  isRunning: (node: number) => boolean,
): Handlers {
  const at = ({ node, path, directory = 0 }: DiskPath): string => {
    const inside = normalize(path);
    if (inside.startsWith('..') || inside.startsWith(sep))
      throw new Refused('BAD_PATH', `${path} is outside the log directory`);
    return join(directoryOf(node, directory), inside);
  };
  const onlyStopped = (node: number): void => {
    if (isRunning(node))
      throw new Refused('NODE_RUNS', `the files of node ${node} may be changed only while it is stopped`);
  };
  return {
    'disk.list': async (args) => withSystemCode(() => ({ entries: entriesOf(at(args)) })),
    'disk.read': async ({ position = 0, length, ...args }) =>
      withSystemCode(() => {
        const bytes = readFileSync(at(args));
        return {
          bytes: bytes
            .subarray(position, length === undefined ? undefined : position + length)
            .toString('base64'),
        };
      }),
    'disk.write': async ({ bytes, ...args }) => {
      onlyStopped(args.node);
      return withSystemCode(() => {
        mkdirSync(dirname(at(args)), { recursive: true });
        writeFileSync(at(args), Buffer.from(bytes, 'base64'));
        return {};
      });
    },
    'disk.truncate': async ({ sizeBytes, ...args }) => {
      onlyStopped(args.node);
      return withSystemCode(() => {
        const file = openSync(at(args), 'r+');
        ftruncateSync(file, sizeBytes);
        closeSync(file);
        return {};
      });
    },
    'disk.remove': async (args) => {
      onlyStopped(args.node);
      return withSystemCode(() => {
        rmSync(at(args), { recursive: true });
        return {};
      });
    },
    'disk.fail': async ({ node, directory = 0 }) =>
      withSystemCode(() => {
        const path = directoryOf(node, directory);
        renameSync(path, `${path}${LOST}`);
        // Brokers create missing directories; an empty file at the path prevents that.
        writeFileSync(path, '');
        return {};
      }),
    'disk.mend': async ({ node, directory = 0 }) =>
      withSystemCode(() => {
        const path = directoryOf(node, directory);
        rmSync(path);
        renameSync(`${path}${LOST}`, path);
        return {};
      }),
  };
}

/** Runs a file operation, and turns an error of the system into a refusal with its code, such as ENOENT. */
export function withSystemCode<Result>(act: () => Result): Result {
  try {
    return act();
  } catch (error) {
    if (error instanceof Refused) throw error;
    const { code, message } = error as NodeJS.ErrnoException;
    throw new Refused(code ?? 'DISK', message);
  }
}

interface Entry {
  readonly name: string;
  readonly directory: boolean;
  readonly sizeBytes: number;
}

/**
 * Lists a folder with the sizes of its files. If a running broker renames or removes one meanwhile, it lists
 * the folder again.
 */
function entriesOf(folder: string, attempts = 5): Entry[] {
  const listed = readdirSync(folder, { withFileTypes: true });
  const entries = listed.flatMap((entry) => {
    const { name } = entry;
    const directory = entry.isDirectory();
    const found = statSync(join(folder, name), { throwIfNoEntry: false });
    return found ? [{ name, directory, sizeBytes: directory ? 0 : found.size }] : [];
  });
  return entries.length === listed.length || attempts === 1 ? entries : entriesOf(folder, attempts - 1);
}
