/**
 * Goal    each command that ktck prints begins with the words by which it was called, so that it can be
 *         copied.
 * Method  the help is printed under another name. The sources are searched for all other texts with a
 *         command.
 */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { afterEach, expect, test, vi } from 'vitest';
import { asTyped } from '../conformance/driver/as-typed.ts';
import { program } from './ktck.ts';
import { packageFolder } from './tool.ts';

const names = (await program(['--all'])).commands.map((command) => command.name());
const plainCommand = new RegExp(`(?<![\\w./-])ktck (${names.join('|')}|--help)\\b`);

/** Texts that are the same in all installations, because they are stored or become pages of the manual. */
const fixedTexts = [
  // A result stores it, and `repeatCommand` prints it.
  /^ktck run \$\{quoted\(subject\.address\)\} --select /,
  /problems that ktck check finds/,
  /^The steps of a model/,
];
const pageWriters = /\/(bit-flips|page|tours|exchange\/report)\.ts$/;

afterEach(() => void vi.unstubAllEnvs());

/** Returns the short and the whole help of all commands. */
async function helpPages(): Promise<string> {
  let text = '';
  for (const root of [await program([]), await program(['--all'])])
    for (const command of [root, ...root.commands.flatMap((each) => [each, ...each.commands])])
      command
        .configureOutput({ writeOut: (part) => (text += part), getOutHelpWidth: () => 1_000 })
        .outputHelp();
  return text;
}

/** Lists the strings and templates below a node, except the arguments of `asTyped`. */
function textsIn(node: ts.Node): string[] {
  if (ts.isCallExpression(node) && node.expression.getText() === 'asTyped') return [];
  if (ts.isStringLiteralLike(node) || ts.isTemplateLiteralToken(node)) {
    const whole = ts.isTemplateHead(node) ? node.parent.getText().slice(1) : node.text;
    return fixedTexts.some((each) => each.test(whole)) ? [] : [node.text];
  }

  const texts: string[] = [];
  node.forEachChild((child) => void texts.push(...textsIn(child)));
  return texts;
}

test('the help names ktck as it was called', async () => {
  vi.stubEnv('KTCK_CALLED_AS', '/opt/my kit/tck');
  const lines = (await helpPages()).split('\n');
  expect(lines).toContain("Usage: '/opt/my kit/tck' baseline update [options] <report...>");
  expect(lines.filter((line) => plainCommand.test(line))).toEqual([]);
});

test('every other text with a command passes it through asTyped', async () => {
  vi.stubEnv('KTCK_CALLED_AS', 'ktck');
  const help = await helpPages();

  const files = globSync('{adapters,cli,conformance,reference}/**/*.ts', { cwd: packageFolder });
  const plain = files
    .filter((file) => !file.endsWith('.test.ts') && !pageWriters.test(file))
    .flatMap((file) => {
      const source = readFileSync(join(packageFolder, file), 'utf8');
      if (!plainCommand.test(source)) return [];
      const lines = textsIn(ts.createSourceFile(file, source, ts.ScriptTarget.Latest, true)).flatMap((text) =>
        text.split('\n'),
      );
      const isHelp = (line: string): boolean =>
        /^cli\/(commands\/|short-help)/.test(file) && /(?: {2}|`)ktck /.test(line) && help.includes(line);
      return lines
        .filter((line) => plainCommand.test(line) && !isHelp(line))
        .map((line) => `${file}: ${line}`);
    });
  expect(plain).toEqual([]);
});

test('asTyped changes no argument of a command', () => {
  vi.stubEnv('KTCK_CALLED_AS', '$&/tck');
  expect(asTyped("ktck run 'exec:ktck reference'")).toBe("'$&/tck' run 'exec:ktck reference'");
});
