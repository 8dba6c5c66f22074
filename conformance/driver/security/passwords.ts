/**
 * Finds the passwords in the commands, addresses and settings that the user gives to ktck, and registers them
 * with secrets.ts. ktck shows no argument of a command (shown-commands.ts), so these are for what a node or
 * an adapter prints itself.
 *
 * Shape   a password is the value of a name such as `password` or `token`, or a part of a URL. Beside that
 *         name it is always hidden. On its own it is hidden from six characters on, because a shorter value
 *         such as `test` is also an ordinary word of a report.
 */
import { existsSync } from 'node:fs';
import { keepPhrase, keepSecret, withoutPhrases } from './secrets.ts';

const shortestAlone = 6;

/** The names whose values are passwords. `user_ann` is an account in a JAAS configuration. */
const name = String.raw`(?<![\w.-])(?:[\w.-]*(?:secret|password|passwd|passphrase|token|credentials?|apikey|[_.-]pass|[_.-]key)|pass)`;
const isSecretName = new RegExp(`^${name}$`, 'i');
const assignment = new RegExp(`^(${name}=)(.+)$`, 'is');

/** A value in quotes, which may be escaped, or else one word of a shell. */
const values = [
  String.raw`(?<lead>LEAD\\")(?<value>.+?)\\"`,
  String.raw`(?<lead>LEAD")(?<value>(?:[^"\\]|\\.)+)"`,
  `(?<lead>LEAD')(?<value>[^']+)'`,
  String.raw`(?<lead>LEAD)(?!\\")(?<value>(?:[^\s"';&|\\]|\\.)+)`,
];
/**
 * The texts that precede a password: `name=`, `name:` as in JSON or YAML, `--name`, `user_ann=` in JAAS or
 * `;pwd=`, and an Authorization header.
 */
const leads = [
  String.raw`${name}\s*=\s*`,
  String.raw`${name}\\?["']?:\s*(?=\\?["'])|${name}: +`,
  String.raw`(?=-)${name}\s+(?!-)`,
  String.raw`(?<=LoginModule\b.*\s)user_[^\s=]+\s*=\s*|;\s*pwd=`,
  String.raw`\bAuthorization: ?\w+ `,
];

const after = (lead: string): string[] => values.map((value) => value.replace('LEAD', () => `(?:${lead})`));
const compiled = (sources: readonly string[]): RegExp[] => sources.map((source) => new RegExp(source, 'gi'));

/** A URL, unless it is a list such as raft://a:9093,2@b:9093. */
const inUrl = String.raw`(?<lead>(?:://|\btcp:)[^\s:/@]*:)(?!\d+[,/])(?<value>[^\s"']+)@`;
/** Inherited variables also hold prose, such as the message of a commit. */
const inVariables = compiled([inUrl, ...after('password=')]);

/** Each finds a password as `value`, directly after its `lead`. */
const inCommands = compiled([
  inUrl,
  ...leads.flatMap(after),
  // A whole setting in quotes.
  String.raw`(?<quote>["'])(?<lead>${name}=)(?![\\"'])(?<value>.+?)\k<quote>`,
  // The address of a MySQL server in Go, and the login of curl.
  String.raw`(?<lead>(?<![\w.-])[\w.-]+:)(?<value>[^\s"']+)@(?:tcp|unix)\(`,
  String.raw`(?<lead>(?<!\S)(?:-u|--user)[ =]["']?[^\s:]+:)(?!\d+\b)(?<value>[^\s"']+)`,
]);

/** Matches values that are no password: a shell variable or substitution, a boolean, or asterisks. */
const isNoPassword = /^(\$\w+|\$\{\w+\}|\$\(.*|true|false|\*+)$/is;

/** Registers a password that directly follows `lead`. The path of a file is no password. */
function keep(lead: string, value: string): void {
  if (isNoPassword.test(value) && !lead.endsWith("'")) return;
  if (/[/.]/.test(value) && existsSync(value)) return;
  keepPhrase(lead + value, lead + '*'.repeat(value.length));

  // A program may print only its own part of a list, the default of a variable, or the decoded part of a URL.
  const parts = [value, value.split(/[,\]})]/)[0]!, /^\$\{\w+:?[-=](.*)\}$/.exec(value)?.[1] ?? ''];
  const decoded = [value.replace(/\\(.)/g, '$1'), new URLSearchParams(`v=${value}`).get('v')!];
  for (const form of [...parts, ...decoded].filter(({ length }) => length >= shortestAlone)) keepSecret(form);
}

/** Registers the passwords in a command, an address or another text. */
function keepPasswordsInText(text: string, isInherited = false): void {
  for (const pattern of isInherited ? inVariables : inCommands)
    for (const { groups } of text.matchAll(pattern)) keep(groups!.lead!, groups!.value!);
}

/**
 * Registers the passwords in a text, in a list of arguments, in a map of variables or settings, or in any
 * nesting of these.
 */
export function keepPasswordsIn(given: unknown): void {
  if (typeof given === 'string') keepPasswordsInText(given);
  else if (Array.isArray(given)) keepPasswordsInArguments(given.map(String));
  if (typeof given !== 'object' || given === null) return;

  for (const [key, value] of Object.entries(given)) {
    if (isSecretName.test(key) && typeof value === 'string' && value !== '') keep(`${key}=`, value);
    keepPasswordsIn(value);
  }
}

/** Registers the passwords that are a whole argument or its end, and so may have any characters. */
function keepPasswordsInArguments(words: readonly string[]): void {
  for (const [at, word] of words.entries()) {
    const [flag = '', setting] = [words[at - 1], assignment.exec(word)];
    if (setting) keep(setting[1]!, setting[2]!);
    else if (flag.startsWith('-') && isSecretName.test(flag) && /^[^-]/.test(word)) keep(`${flag} `, word);
    else if (flag === '-u' || flag === '--user') keepPasswordsInText(`${flag} ${word}`);
  }
}

/** Registers the passwords in the environment, which the commands that ktck starts inherit. */
export function keepInheritedPasswords(): void {
  for (const [key, value = ''] of Object.entries(process.env)) {
    if (isSecretName.test(key) && value !== '') keep(`${key}=`, value);
    keepPasswordsInText(value, true);
  }
}

/** Returns a text that a user's adapter has chosen as outputs may show it, and registers its passwords. */
export function withoutPasswords(text: string): string {
  keepPasswordsIn(text);
  return withoutPhrases(text);
}

/** Like `withoutPasswords`, for the words of a command line. */
export function argumentsWithoutPasswords(words: readonly string[]): string[] {
  keepPasswordsIn(words);
  return words.map(withoutPhrases);
}
