/**
 * `file:<path>`: the broker or cluster that a subject file starts.
 *
 * Errors  those of reading the file; `CommandError` 64 if it does not say how the broker starts.
 */
import { launchAdapter } from '../../adapters/launch/launch-adapter.ts';
import type { Adapter } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { withAccess } from '../login/with-access.ts';
import { fileScheme } from './file-scheme.ts';
import { withStatedFacts } from './stated-facts.ts';
import { readSubjectFile } from './subject-file.ts';
import type { SubjectFile } from './subject-keys.ts';
import { launchOf } from './subject-settings.ts';

/** Returns the adapter for a `file:` address, with the logins and facts that the file states. */
export function adapterOfFile(address: string): Adapter {
  const path = address.slice(fileScheme.length);
  const file = readSubjectFile(path);
  return withStatedFacts(withAccess(startingAdapter(path, file), { described: { path, file } }), file);
}

/** Returns the adapter that starts the nodes, without the logins and facts that the file also states. */
export function startingAdapter(path: string, file: SubjectFile): Adapter {
  const launch = launchOf(path, file);
  if (launch) return launchAdapter(launch);
  const next = 'add "launch" or "commands" to it, or name an address such as tcp:127.0.0.1:9092';
  throw new CommandError(exitCodes.usage, `${path} does not say how the broker starts: ${next}.`);
}
