/**
 * A page for each setting in `meanings/settings.yaml`: its meaning, its definition in Apache Kafka, and the
 * requirements and chapters that name it.
 *
 * Shape   the broker setting that gives a topic setting its default shares the page of that setting.
 * Errors  throws for a setting that no release defines.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { cell, flowed } from '../../conformance/reports/traceability/render.ts';
import { type ConfigDefinition, configDefinition } from '../../spec/protocol/configs.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { indexPage, protocolPage, type SitePage } from './site-page.ts';

const meanings: Readonly<Record<string, string>> = parse(
  readFileSync(join(import.meta.dirname, 'meanings/settings.yaml'), 'utf8'),
);

interface Definition extends ConfigDefinition {
  readonly scope: string;
  readonly release: string;
}

/** Finds the definitions of a setting in the newest release that has it. */
function definitionsOf(name: string): Definition[] {
  for (const release of [newestRelease, '3.9.2'] as const) {
    const server = configDefinition(release, 'topic', name)?.server;
    const found = (['topic', 'broker', 'group', 'producer', 'consumer'] as const).flatMap((scope) => {
      const definition = configDefinition(release, scope, scope === 'broker' ? (server ?? name) : name);
      return definition ? [{ ...definition, scope, release }] : [];
    });
    if (found.length > 0) return found;
  }
  throw new Error(`docs/builder/meanings/settings.yaml has ${name}, which no release defines.`);
}

const code = (text: string | null | undefined): string => (text ? `\`${cell(text)}\`` : '');

function definitionRow({ name, scope, type, default: usual, valid, dynamic }: Definition): string {
  const change = scope === 'broker' ? (dynamic ?? 'no') : scope === 'topic' || scope === 'group' ? 'yes' : '';
  return `| ${scope} | \`${name}\` | ${type} | ${code(usual) || 'none'} | ${valid === 'custom' ? '' : code(valid)} | ${change} |`;
}

export function settingPages(ledger: Ledger): SitePage[] {
  const wordsOf = (text: string): Set<string> => new Set(text.match(/(?<![\w.])\w+(\.\w+)*/g));
  const rules = [...ledger.requirements]
    .filter(([, { status }]) => !status)
    .map(([id, { title, text }]) => ({ id, title, words: wordsOf(`${title} ${text}`) }));
  const chapters = ledger.chapters.map((chapter) => ({
    ...chapter,
    words: wordsOf(ledger.source(chapter.path)!),
  }));
  const pages = Object.entries(meanings).map(([name, meaning]) => {
    const definitions = definitionsOf(name);
    const names = definitions.map((definition) => definition.name);
    const hasName = ({ words }: { readonly words: Set<string> }): boolean =>
      names.some((each) => words.has(each));
    const section = (title: string, items: readonly string[]): string[] =>
      items.length === 0 ? [] : [`## ${title}`, items.map((item) => `- ${item}`).join('\n')];
    const body = [
      meaning,
      `As defined in Apache Kafka ${definitions[0]!.release}:`,
      [
        '| scope | name | type | default | valid values | dynamic |',
        '|---|---|---|---|---|---|',
        ...definitions.map(definitionRow),
      ].join('\n'),
      ...section(
        'Requirements',
        rules.filter(hasName).map(({ id, title }) => `${id} ${flowed(title)}`),
      ),
      ...section(
        'Chapters',
        chapters.filter(hasName).map(({ title, path }) => `[${title}](../../../${path})`),
      ),
    ];
    return protocolPage('settings', name, body.join('\n\n'), names);
  });
  const rows = Object.entries(meanings).map(
    ([name, meaning]) => `| [${name}](${name}.md) | ${cell(meaning)} |`,
  );
  return [
    indexPage('settings', 'Settings', ['| setting | meaning |', '|---|---|', ...rows.sort()], pages),
    ...pages,
  ];
}
