/**
 * Shortens a user's command to its program before it is shown. Any argument or variable may be a password, so
 * all are left out.
 *
 * Shape   pure functions. A command that does not plainly begin with its program is shown as `sh`.
 */

/** One variable before the program. A value with a substitution could end anywhere, so it does not match. */
const assignment = String.raw`\w+=(?:[^\s'"\\\x60(){};&|<>]|'[^']*'|"[^"\\\x60({]*")*`;
/** A name or a path as a whole word, in quotes or not. */
const word = (name: string, end = ''): string =>
  String.raw`(?<${name}Quote>["']?)(?<${name}>(?!-)[\w./~@+-]+${end})\k<${name}Quote>(?=[\s;&|]|$)`;
/** The program of `python3 adapter.py` includes the script. */
const script = word('script', String.raw`\.(?:[cm]?[jt]s|py|rb|pl|php|exs|java|sh)`);
const beginning = new RegExp(
  String.raw`^\s*(?:(?:${assignment}|env|exec|cd [\w./~-]+ ?(?:&&|;))[ \t]+)*${word('program')}(?:[ \t]+${script})?`,
);

/** Returns the program of a shell command. */
export function programOf(command: string): string {
  const { program = 'sh', script: file } = beginning.exec(command)?.groups ?? {};
  return file === undefined ? program : `${program} ${file}`;
}

/** Returns a shell command, or the words of one, as its program with `…` in place of all else. */
export function shownCommand(given: string | readonly string[]): string {
  const command = (typeof given === 'string' ? given : commandOf(given)).trim();
  const program = programOf(command);
  return program === command ? program : `${program} …`;
}

/** Joins the words of a command. Of `sh -c COMMAND` it returns what follows the flag. */
const commandOf = (argv: readonly string[]): string =>
  argv.slice(argv[1] === '-c' && /sh$/.test(argv[0]!) ? 2 : 0).join(' ');
