/**
 * `ktck init --lang LANGUAGE`: writes an adapter for a library into the current folder.
 *
 * Errors  `CommandError` 64 if the file exists already.
 */
import { constants, copyFileSync, existsSync, mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command, Option } from 'commander';
import { asTyped } from '../../conformance/reports/command-line.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { helpText } from '../help.ts';

/** The example, the name that it gets, and how ktck is told to use it. */
interface Template {
  readonly example: string;
  readonly file: string;
  readonly subject: string;
}

const languages = {
  python: { example: 'python/adapter.py', file: 'adapter.py', subject: "'stdio:python3 adapter.py'" },
  go: { example: 'go/adapter.go', file: 'adapter.go', subject: "'stdio:go run adapter.go'" },
  java: { example: 'java/Adapter.java', file: 'Adapter.java', subject: "'stdio:java Adapter.java'" },
  rust: {
    example: 'rust/adapter.rs',
    file: 'adapter.rs',
    subject: "'stdio:rustc -O adapter.rs && exec ./adapter'",
  },
  typescript: {
    example: 'typescript/library-adapter.ts',
    file: 'adapter.ts',
    subject: '--adapter ./adapter.ts',
  },
  javascript: {
    example: 'javascript/library-adapter.mjs',
    file: 'adapter.mjs',
    subject: '--adapter ./adapter.mjs',
  },
} as const satisfies Readonly<Record<string, Template>>;

/** In a Cargo project the adapter is an example, which can use the crate. */
const cargoExample: Template = {
  example: 'rust/adapter.rs',
  file: 'examples/ktck.rs',
  subject: "'stdio:cargo run -q --example ktck'",
};

const examples = `
The adapter tests a small library that is part of the file. Replace that by calls to yours.

Examples:
  ktck init --lang go
  ktck doctor 'stdio:go run adapter.go'`;

/** The command. */
export const initCommand = (): Command =>
  new Command('init')
    .description('write an adapter for a codec, an index or a log, to begin with')
    .addOption(
      new Option('--lang <language>', 'language of the adapter')
        .choices(Object.keys(languages))
        .makeOptionMandatory(),
    )
    .addHelpText('after', helpText(examples))
    .action(({ lang }: { lang: keyof typeof languages }) => write(templateOf(lang)));

function templateOf(lang: keyof typeof languages): Template {
  if (lang === 'rust' && existsSync('Cargo.toml')) return cargoExample;
  if (lang !== 'typescript' || process.features.typescript) return languages[lang];
  process.stdout.write(
    `Node.js ${process.versions.node} runs no TypeScript, so the adapter is JavaScript.\n`,
  );
  return languages.javascript;
}

function write({ example, file, subject }: Template): void {
  const folder = import.meta.url.endsWith('.ts') ? '../../examples/' : 'examples/';
  try {
    mkdirSync(dirname(file), { recursive: true });
    copyFileSync(
      fileURLToPath(new URL(`${folder}${example}`, import.meta.url)),
      file,
      constants.COPYFILE_EXCL,
    );
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const why = code === 'EEXIST' ? 'exists already' : `cannot be written: ${message}`;
    throw new CommandError(exitCodes.usage, `${file} ${why}.`);
  }
  process.stdout.write(`Wrote ${file}. It has a small library of its own, so that it works at once:

  ${asTyped(`ktck doctor ${subject}`)}
  ${asTyped(`ktck run ${subject}`)}

Then replace the first part of the file by calls to your library.
`);
}
