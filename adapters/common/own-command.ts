/**
 * Finds the file that Node.js runs as the command `ktck`, with which start scripts and the built-in ZooKeeper
 * run the reference.
 */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const source = fileURLToPath(new URL('../../cli/ktck.ts', import.meta.url));

/** The package has no sources; there this process is the command. */
export const ownCommand: string = existsSync(source) ? source : process.argv[1]!;
