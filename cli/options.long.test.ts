/** Checks the flags of all commands: what a repeated one means, and that a name means the same everywhere. */
import { join } from 'node:path';
import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { program } from './ktck.ts';
import { withCasesFlags } from './options.ts';

const commandsOf = async (): Promise<Command[]> =>
  (await program([])).commands.flatMap((command) => [command, ...command.commands]);

async function parsed(at: number, words: string[]) {
  const command = (await commandsOf())[at];
  let warnings = '';
  command.configureOutput({
    writeErr: (text) => {
      warnings += text;
    },
  });
  expect(command.parseOptions(words).unknown).toEqual([]);
  return { values: command.opts(), warnings };
}

/** Two valid values, by the flag or by the name of its value. */
const samples = {
  '<time>': ['3s', '4m'],
  '<name=file>': ['tap=a', 'junit=b'],
  '<from:to>': ['a:1:b:2', 'a:2:b:3'],
  '<how>': ['clean', 'kill'],
  '--crashes': ['1', '2'],
  '--level': ['must', 'may'],
  '--profile': ['protocol', 'isr'],
  '--release': ['3.9', '4.3'],
  '--derived-from': ['4.3.1', 'none'],
  '--shard': ['1/2', '2/2'],
  '--only': ['whole', 'partitions'],
  '--faults': ['cut', 'crash'],
  '--cluster-id': ['bXktY2x1c3Rlci1pbi10Yw', 'cXktY2x1c3Rlci1pbi10Yw'],
  '--controller': ['1@127.0.0.1:1', '2@127.0.0.1:2'],
  '--config': ['num.partitions=2', 'log.retention.ms=5'],
};

const commands = await commandsOf();
const flags = commands.flatMap((command, at) =>
  command.options
    .filter(({ required, argChoices }) => required && argChoices?.length !== 1)
    .map((option) => [command.name(), option.long, option, at] as const),
);

test.each(flags)(
  '%s %s twice: a list adds up, or the last value wins with a warning',
  async (_, flag, option, at) => {
    const [first, second] = option.argChoices ??
      samples[flag] ??
      samples[option.flags.split(' ').at(-1)] ?? ['3', '4'];
    const [one, other, both] = await Promise.all(
      [
        [flag, first],
        [flag, second],
        [flag, first, flag, second],
      ].map(async (words) => {
        const { values, warnings } = await parsed(at, words);
        return { value: values[option.attributeName()], warnings };
      }),
    );
    expect(one.warnings).toBe('');
    if (Array.isArray(one.value))
      expect(both).toEqual({ value: [...one.value, ...other.value], warnings: '' });
    else if (flag === '--config')
      expect(both).toEqual({ value: { ...one.value, ...other.value }, warnings: '' });
    else
      expect(both).toEqual({
        value: other.value,
        warnings: expect.stringContaining(`${flag} takes one value`),
      });
  },
);

test.each([
  ['run verify fuzz soak sim', '--budget 2m', { budget: 120_000 }],
  ['fuzz', '--time 2m', { budget: 120_000 }],
  ['fuzz', '--time=2m', { budget: 120_000 }],
  ['sim', '--for 2m --time 1s', { budget: 120_000, time: 1_000 }],
  [
    'run fuzz soak repro',
    '--profile isr --release 3.9 --timeout-scale 2',
    { profile: ['isr'], release: '3.9' },
  ],
  ['run fuzz compare list', '--select a --skip b --req PRD-002 --level must', { select: ['a'], skip: ['b'] }],
])('%s take %s', async (names, words, values) => {
  for (const name of names.split(' ')) {
    const at = commands.findIndex((command) => command.name() === name);
    expect((await parsed(at, words.split(' '))).values).toMatchObject(values);
  }
});

test('the help has six commands, and that of run fits a screen and names only flags that exist', async () => {
  const root = await program([]);
  const names = root.helpInformation().match(/(?<=^ {2})[a-z]+(?= {2})/gm);
  expect(names.join(' ')).toBe('init doctor run verify explain list');
  const run = root.commands.find((command) => command.name() === 'run');
  const lines = run.helpInformation().split('\n');
  expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines.filter((line) => line.length > 100)).toEqual([]);
  const flags = lines.flatMap((line) => /^ {2}(--\S+)/.exec(line)?.[1] ?? []);
  expect(run.options.map(({ long }) => long)).toEqual(expect.arrayContaining(flags));
});

test('with --all the help has every command, and groups the flags of run', async () => {
  const root = await program(['--help', '--all']);
  for (const command of root.commands) expect(root.helpInformation()).toContain(`\n  ${command.name()} `);
  const help = root.commands.find((command) => command.name() === 'run').helpInformation();
  expect(help).toMatch(
    /\nSubject:\n +--subject.*\nSelection:\n +--quick.*\nOptions:\n +-h, --help[^\n]*\n$/s,
  );
  expect(help).not.toMatch(/\(default:\s+(none|\[\])\)/);
});

test('the help of every command has an example', async () => {
  for (const command of (await program(['--all'])).commands.flatMap((each) => [each, ...each.commands])) {
    let help = '';
    command.configureOutput({ writeOut: (text) => (help += text) }).outputHelp();
    expect(help, command.name()).toContain(`  npm run ktck -- `);
  }
});

test('each file of an expanded pattern gets --cases, and the subject after them does not', () => {
  const [a, b, c] = ['exit.ts', 'duration.ts', 'tool.ts'].map((name) => join(import.meta.dirname, name));
  expect(withCasesFlags(['--cases', a, b, c, `exec:${a}`])).toEqual([
    '--cases',
    a,
    '--cases',
    b,
    '--cases',
    c,
    `exec:${a}`,
  ]);
});
