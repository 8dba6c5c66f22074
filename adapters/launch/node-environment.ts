/**
 * Builds the environment in which the commands of a subject file run. Its secrets are hidden in whatever the
 * commands print.
 */
import { keepInheritedPasswords, keepPasswordsIn } from '../../conformance/driver/security/passwords.ts';
import { ownCommand } from '../common/own-command.ts';

/**
 * Builds the environment of a command, and registers its secrets so that they are hidden in all output.
 * `stated` are the variables of the subject file, `contract` those of the runner.
 */
export function nodeEnvironment(
  stated: Readonly<Record<string, string>> = {},
  contract: Readonly<Record<string, string>> = {},
): NodeJS.ProcessEnv {
  keepInheritedPasswords();
  keepPasswordsIn(stated);
  const own = { ...process.env, ...stated };
  // Python writes each line at once to a terminal, but not to a pipe.
  return { PYTHONUNBUFFERED: '1', ...own, KTCK_NODEJS: process.execPath, KTCK_CLI: ownCommand, ...contract };
}
