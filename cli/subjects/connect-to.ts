/**
 * The flag `--connect-to`, which maps advertised addresses to reachable ones.
 *
 * Errors  exit code 64 for a malformed value, and for a subject whose connections ktck does not open.
 */
import { InvalidArgumentError, Option } from 'commander';
import { parseMapping } from '../../adapters/tcp/address-mapping.ts';
import type { Adapter, AddressMapping } from '../../conformance/driver/subject/subject.ts';
import { CommandError, exitCodes } from '../exit.ts';

/** Defines the flag `--connect-to`, or another one with the same syntax. */
export const connectToOption = (
  flag = '--connect-to',
  description = 'reach an advertised address at another one, like kafka:9092:127.0.0.1:19092',
): Option => new Option(`${flag} <from:to>`, `${description} (repeatable)`).argParser(addMapping);

/** Parses a mapping of addresses, and adds it to the earlier ones. */
function addMapping(text: string, earlier: readonly AddressMapping[] = []): AddressMapping[] {
  const mapping = parseMapping(text);
  if (mapping) return [...earlier, mapping];
  throw new InvalidArgumentError(
    'Write the advertised host and port, and then the reachable ones, like kafka:9092:127.0.0.1:19092.',
  );
}

/** Throws if there are mappings, and the subject would not use them. */
export function refuseMappingsFor(
  address: string | undefined,
  { adapter, connectTo }: { readonly adapter?: unknown; readonly connectTo?: unknown },
): void {
  const isMapped = adapter === undefined && (address === undefined || /^(tcp|exec|file):/.test(address));
  if (connectTo === undefined || isMapped) return;
  throw new CommandError(
    exitCodes.usage,
    '--connect-to is only for tcp:, exec: and the brokers that a subject file starts: leave it out.',
  );
}

/** Passes the mappings to the adapter whenever it opens a subject. */
export const withMappings = <Opened>(
  adapter: Adapter<Opened>,
  connectTo: readonly AddressMapping[] = [],
): Adapter<Opened> =>
  connectTo.length === 0
    ? adapter
    : {
        scheme: adapter.scheme,
        open: async (address, options) => await adapter.open(address, { ...options, connectTo }),
      };
