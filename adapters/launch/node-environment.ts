/**
 * The environment of the commands of a subject file. Its secrets are hidden in whatever the commands print.
 */
import { existsSync } from 'node:fs';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { ownCommand } from '../common/own-command.ts';

const secretName = /(SECRET|PASSWORD|PASSWD|PASSPHRASE|TOKEN|CREDENTIALS?|APIKEY|_PASS|_KEY)$/i;
/** In a URL, a JAAS configuration or a connection string. */
const innerSecret = /(?<=:\/\/[^\s:/@]*:)[^\s/@]+(?=@)|(?<=password=")[^"]+|(?<=password=)[^\s"';&]+/gi;
/** Shorter values, such as `true` or `test`, are also ordinary words of a report. */
const shortestSecret = 6;

/**
 * Builds the environment of a command, and registers its secrets so that they are hidden in all output.
 * `stated` are the variables of the subject file, `contract` those of the runner.
 */
export function nodeEnvironment(
  stated: Readonly<Record<string, string>> = {},
  contract: Readonly<Record<string, string>> = {},
): NodeJS.ProcessEnv {
  const own = { ...process.env, ...stated };
  for (const [name, value = ''] of Object.entries(own)) {
    const secrets = secretName.test(name) && !existsSync(value) ? [value] : (value.match(innerSecret) ?? []);
    for (const secret of secrets) if (secret.length >= shortestSecret) keepSecret(secret);
  }
  // Python writes each line at once to a terminal, but not to a pipe.
  return { PYTHONUNBUFFERED: '1', ...own, KTCK_NODEJS: process.execPath, KTCK_CLI: ownCommand, ...contract };
}
