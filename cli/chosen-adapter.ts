/**
 * The adapter that the flags `--adapter` and `--subject` choose for an address.
 *
 * Errors  `BadAdapter` for a file that is no adapter.
 */
import { execAdapter } from '../adapters/exec/exec-adapter.ts';
import { launchAdapter } from '../adapters/launch/launch-adapter.ts';
import { loadAdapter } from '../adapters/plug-in/load-adapter.ts';
import type { Adapter } from '../conformance/driver/operations.ts';
import { CommandError, exitCodes } from './exit.ts';
import { withStatedFacts } from './stated-facts.ts';
import { controlOf, launchOf, type SubjectFile } from './subject-file.ts';
import { type AnySubject, anyAdapterFor } from './subjects.ts';

/** What the command line says about the subject. */
export interface Choice {
  readonly address: string | undefined;
  /** The file of `--adapter`. */
  readonly adapter?: string | undefined;
  /** The subject file, with its path. */
  readonly described?: { readonly path: string; readonly file: SubjectFile } | undefined;
}

/** The adapter with the address that it opens; an adapter from a file needs none. */
export async function chosenAdapter({
  address,
  adapter: file,
  described,
}: Choice): Promise<{ readonly address: string; readonly adapter: Adapter<AnySubject> }> {
  if (file !== undefined) {
    const adapter = await loadAdapter(file);
    return { address: address ?? adapter.scheme, adapter: withStatedFacts(adapter, described?.file) };
  }
  if (address === undefined)
    throw new CommandError(
      exitCodes.usage,
      'The subject is missing: name an address, or a file with --adapter.',
    );
  const adapter = described && describedAdapter(address, described.path, described.file);
  return { address, adapter: withStatedFacts(adapter ?? (await anyAdapterFor(address)), described?.file) };
}

/** A subject file can say how the broker is started, and what it supports. */
function describedAdapter(address: string, path: string, file: SubjectFile): Adapter | undefined {
  if (address.startsWith('exec:')) return execAdapter(controlOf(file));
  const launch = address.startsWith('tcp:') ? launchOf(path, file) : undefined;
  return launch && launchAdapter(launch);
}
