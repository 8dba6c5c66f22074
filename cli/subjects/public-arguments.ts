/**
 * An address such as `exec:COMMAND` may contain passwords, and reports repeat the command line. So this file
 * replaces each such address by a form without its arguments and variables, before any code of the command
 * sees it.
 */
import type { Command } from 'commander';
import { hasCommand, publicAddress } from '../../conformance/driver/security/public-address.ts';

/** Returns the words of the command line, in which no address of a subject has arguments or variables. */
export function withPublicAddresses(program: Command, argv: readonly string[]): string[] {
  const options = program.commands.find((command) => command.name() === argv[2])?.options ?? [];
  const takesSubject = options.some(({ long }) => long === '--allow-remote');
  if (!takesSubject) return [...argv];

  const hasAdapter = argv.some((word) => /^--adapter(=|$)/.test(word));
  return argv.map((word, at) => {
    const [, flag = '', value = ''] = /^(--[\w-]+=)?(.*)$/s.exec(word)!;
    const isOfFlag = flag !== '' || options.some(({ long, required }) => required && long === argv[at - 1]);
    // With `--adapter`, any positional argument is an address in that adapter's own syntax.
    const isAddress = hasCommand(value) || (hasAdapter && at > 2 && !isOfFlag);
    return isAddress ? flag + publicAddress(value) : word;
  });
}
