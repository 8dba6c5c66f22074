/**
 * Keeps the addresses that may contain a password on the user's machine, outside every folder that CI uploads
 * or caches.
 *
 * Shape   one file for each address, which only the user can read. Its name is an id, made with a random key
 *         of this machine, so that nobody can test a guessed password against a published id.
 * Errors  none. Where the folder cannot be written, an id lasts as long as the process.
 */
import { createHmac, randomBytes } from 'node:crypto';
import { existsSync, linkSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const savedInMemory = new Map<string, string>();
const keyOfProcess = randomBytes(32).toString('hex');

const folder = (): string =>
  join(process.env.XDG_STATE_HOME || join(homedir(), '.local', 'state'), 'kafka-tck', 'addresses');

/** Returns the text of a file in the folder, or `undefined` if it cannot be read. */
function read(name: string): string | undefined {
  try {
    return readFileSync(join(folder(), name), 'utf8');
  } catch {
    return undefined;
  }
}

/** Creates a file unless it exists. Other runs see all of it or nothing. */
function create(name: string, text: string): void {
  try {
    const path = join(folder(), name);
    if (existsSync(path)) return;
    mkdirSync(folder(), { recursive: true, mode: 0o700 });
    const draft = `${path}.${randomBytes(8).toString('hex')}`;
    writeFileSync(draft, text, { mode: 0o600 });
    try {
      linkSync(draft, path);
    } finally {
      rmSync(draft);
    }
  } catch {
    // Another run was quicker, or the folder cannot be written.
  }
}

/** Saves an address, and returns its id. The same address has the same id in each run on this machine. */
export function saveAddress(address: string): string {
  create('key', keyOfProcess);
  const id = createHmac('sha256', read('key') ?? keyOfProcess)
    .update(address)
    .digest('hex')
    .slice(0, 10);
  create(id, address);
  savedInMemory.set(id, address);
  return id;
}

/** Returns the address with this id, or `undefined` if this machine has not saved it. */
export const savedAddress = (id: string): string | undefined => savedInMemory.get(id) ?? read(id);
