/**
 * Fills in the part of a run's request that describes the subject, from its address, its flags and its
 * subject file.
 */
import type { RunRequest } from '../run/run-request.ts';
import { chosenAdapter } from './chosen-adapter.ts';
import { isClientAddress } from './client-address.ts';
import { choiceOf, type SubjectFlags } from './subject-flags.ts';

type Described = Pick<
  RunRequest,
  'address' | 'adapter' | 'profiles' | 'release' | 'features' | 'name' | 'version'
>;

/** Returns the address and the adapter of a subject, with the name and claims of its subject file. */
export async function describedRequest(named: string | undefined, flags: SubjectFlags): Promise<Described> {
  const choice = choiceOf(named, flags);
  if (isClientAddress(named) || named?.startsWith('dir:')) return { address: named! };
  const file = choice.described?.file;
  return {
    ...(await chosenAdapter(choice)),
    ...(file && { ...file.claims, name: file.name, version: file.version }),
  };
}
