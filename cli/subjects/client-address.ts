/**
 * The addresses of client libraries: `client:COMMAND`, and `builtin:mutant/CLT-…` for the example client with
 * one deliberate bug.
 */
import { fileURLToPath } from 'node:url';
import { fullAddress } from '../../conformance/driver/security/public-address.ts';
import { quoted } from '../../spec/protocol/shell-word.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { isClone } from '../tool.ts';

const scheme = 'client:';
const mutantScheme = 'builtin:mutant/';

export const isClientAddress = (address = ''): boolean =>
  address.startsWith(scheme) || address.startsWith(`${mutantScheme}CLT-`);

/** Returns the command that starts the adapter of a client. */
export function clientCommand(address: string): string {
  if (address.startsWith(mutantScheme)) {
    const file = isClone ? '../../adapters/client/mutant-client.ts' : 'mutant-client.js';
    const program = fileURLToPath(new URL(file, import.meta.url));
    return [process.execPath, program, address.slice(mutantScheme.length)].map(quoted).join(' ');
  }
  const command = fullAddress(address).slice(scheme.length).trim();
  if (command === '')
    throw new CommandError(
      exitCodes.usage,
      "The command is missing: write it like 'client:python3 client_adapter.py'.",
    );
  return command;
}
