/**
 * Chooses the adapter for a subject by its address and by the flags `--adapter` and `--subject`.
 *
 * Shape   the command line wins over the subject file; a note names the settings of the file that it leaves
 *         without effect. Only the chosen adapter is loaded.
 * Errors  `BadAdapter` for a file that is no adapter; `CommandError` 64 if nothing names the subject.
 */
import { fullAddress } from '../../conformance/driver/security/public-address.ts';
import type { Adapter, AddressMapping } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { withAccess } from '../login/with-access.ts';
import { withMappings } from './connect-to.ts';
import { fileScheme } from './file-scheme.ts';
import { withStatedFacts } from './stated-facts.ts';
import type { SubjectFile } from './subject-keys.ts';
import { execOptionsOf, launchOf } from './subject-settings.ts';
import { type AnySubject, anyAdapterFor, isLibraryAddress } from './subjects.ts';

export interface Described {
  readonly path: string;
  readonly file: SubjectFile;
  /** Whether ktck has found the file itself, in the working directory or beside the program. */
  readonly isFound?: boolean;
}

/** The address and the flags with which the command line names the subject. */
export interface Choice {
  readonly address: string | undefined;
  /** The file of `--adapter`. */
  readonly adapter?: string | undefined;
  readonly described?: Described | undefined;
  /** The file of `--command-config`. */
  readonly commandConfig?: string | undefined;
  readonly connectTo?: readonly AddressMapping[] | undefined;
}

interface Chosen {
  readonly address: string;
  readonly adapter: Adapter<AnySubject>;
}

/**
 * Returns the adapter and the address that it opens. The user need name no address for a plug-in, or for a
 * subject file that starts the broker.
 */
export async function chosenAdapter(choice: Choice): Promise<Chosen> {
  const { described } = choice;
  const { address, adapter: plain, unused } = await plainAdapter(choice);
  const adapter = withAccess(withMappings(plain, choice.connectTo), choice);
  if (described === undefined) return { address, adapter };
  const { path, file, isFound } = described;
  const without = unused.filter((key) => file[key] !== undefined);
  const notes = [
    ...(isFound ? [`Using the subject file ${path}.`] : []),
    ...(without.length > 0
      ? [`Not used from ${path} for the subject ${address}: ${without.join(', ')}.`]
      : []),
  ];
  const { scheme, open } = withStatedFacts(adapter, file);
  const noting: Adapter<AnySubject>['open'] = async (opened, options) => {
    for (const note of notes) options.progress(note);
    return await open(opened, options);
  };
  return { address, adapter: { scheme, open: noting } };
}

/** The settings that have an effect only where the runner starts the nodes by the file. */
const keysForStartedNodes = [
  'launch',
  'commands',
  'services',
  'zookeeper',
  'upstream',
  'control',
  'config',
] as const;
const keysForBrokers = [...keysForStartedNodes, 'topology', 'limits', 'waits', 'derivedFrom'] as const;

/** Chooses the adapter and the address, and names the keys of the subject file that they do not use. */
async function plainAdapter(choice: Choice): Promise<Chosen & { unused: readonly (keyof SubjectFile)[] }> {
  const { adapter: plugIn, described } = choice;
  if (plugIn !== undefined) {
    const { loadAdapter } = await import('../../adapters/plug-in/load-adapter.ts');
    const { scheme, open } = await loadAdapter(plugIn);
    const adapter: Adapter<AnySubject> = {
      scheme,
      open: async (address, options) => await open(fullAddress(address), options),
    };
    return { address: choice.address ?? scheme, adapter, unused: keysForStartedNodes };
  }
  const address = choice.address ?? (described && `${fileScheme}${described.path}`);
  if (address === undefined) {
    const next = 'name an address, a subject file with --subject, or an adapter with --adapter';
    throw new CommandError(exitCodes.usage, `The subject is missing: ${next}.`);
  }
  if (described && address.startsWith(fileScheme)) {
    const { startingAdapter } = await import('./file-adapter.ts');
    return { address, adapter: startingAdapter(described.path, described.file), unused: [] };
  }
  const launch = described && launchOf(described.path, described.file);
  const adapter = await anyAdapterFor(address);
  if (described && address.startsWith('exec:')) {
    const { execAdapter } = await import('../../adapters/exec/exec-adapter.ts');
    return {
      address,
      adapter: execAdapter(execOptionsOf(described.path, described.file)),
      unused: ['commands', 'upstream'],
    };
  }
  if (launch && address.startsWith('tcp:')) {
    const { launchAdapter } = await import('../../adapters/launch/launch-adapter.ts');
    return { address, adapter: launchAdapter(launch), unused: [] };
  }
  if (isLibraryAddress(address)) return { address, adapter, unused: keysForBrokers };
  return {
    address,
    adapter,
    unused: address.startsWith('tcp:') ? [...keysForStartedNodes, 'topology'] : keysForStartedNodes,
  };
}

/** Wraps an adapter, so that it refuses a library, for a command that needs a broker. */
export const ofBroker = ({ scheme, open }: Adapter<AnySubject>): Adapter => ({
  scheme,
  open: async (address, options) => {
    const subject = await open(address, options);
    if (!('operations' in subject)) return subject;
    await subject.stop();
    throw new CommandError(exitCodes.usage, `${address} is not a broker, and this command needs one.`);
  },
});
