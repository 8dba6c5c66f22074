/**
 * The chapters as pages of the site: in their parts, with their scenarios, and with links to the previous and
 * the next one.
 *
 * Shape   a scenario stands before the section that has the first requirement.
 */
import { basename } from 'node:path';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { inReadingOrder } from '../../conformance/reports/traceability/parts.ts';
import { scenarios } from '../simulator/scenarios/index.ts';
import { chapterSlug } from './links.ts';
import { requirementPath, type SitePage } from './site-page.ts';

export function chapterPages(ledger: Ledger): SitePage[] {
  const chapters = inReadingOrder(ledger.chapters);
  return chapters.map(({ path, slug, title, part, otherNames, splices }, at) => {
    const link = (neighbour: number, word: string): string[] => {
      const chapter = chapters[neighbour];
      return chapter ? [`[${word}: ${chapter.title}](${basename(chapter.path)})`] : [];
    };
    const neighbours = [...link(at - 1, 'Previous'), ...link(at + 1, 'Next')].join('\n\n');
    return {
      path,
      slug: chapterSlug(path),
      entry: 'Specification',
      folder: part,
      title,
      names: [title, slug, ...otherNames],
      text: `${withScenarios(withQuestionHeadings(ledger.source(path)!), slug)}\n<nav class="neighbours" aria-label="Chapters">\n\n${neighbours}\n\n</nav>\n`,
      children: splices.map(({ id }) => requirementPath(id)),
    };
  });
}

/** A question in bold at the start of a paragraph becomes a heading, so that the search can link to it. */
const withQuestionHeadings = (text: string): string => text.replace(/^\*\*([^*\n]+\?)\*\*\s/gm, '### $1\n');

/** Below the picture of a counterexample the reader can open its scenario. Its cluster starts only then. */
export const withCounterexamples = (text: string): string =>
  text.replace(
    /^!\[.*\/counterexamples\/([\w-]+)\.svg\)$/gm,
    '$&\n\n<details class="counterexample"><summary>Step through this run, with and without the rule</summary><div data-scenario="$1">The example needs JavaScript.</div></details>',
  );

function withScenarios(text: string, chapter: string): string {
  const own = scenarios.filter((scenario) => scenario.chapter === chapter);
  if (own.length === 0) return text;
  const firstRule = text.indexOf('{{');
  const heading = text.lastIndexOf('\n## ', firstRule === -1 ? text.length : firstRule) + 1;
  // An anchor above the heading belongs to that section.
  const at = text.slice(0, heading).replace(/<a id="[^"]+"><\/a>\s*$/, '').length;
  const players = own.map(({ id }) => `<div data-scenario="${id}">The example needs JavaScript.</div>`);
  const lead =
    'This is the reference broker, running in the page. [How to read the picture](../../docs/simulator.md#what-you-see).';
  return `${text.slice(0, at)}## Try it\n${lead}\n\n${players.join('\n\n')}\n\n${text.slice(at)}`;
}
