/** Collects the names that the search knows, in the order in which it lists pages of the same name. */

import { bugEntries } from '../../conformance/reports/bug-entries.ts';
import { bugTitle } from '../../conformance/reports/known-bugs.ts';
import { glossaryRows } from '../../conformance/reports/traceability/glossary.ts';
import { anchorOf } from '../../conformance/reports/traceability/product-page.ts';
import { descriptionOf } from './head.ts';
import type { NamedPage } from './page-names.ts';
import type { SitePage } from './site-page.ts';

/** By slug: queries whose best answer does not have them as its title. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  'requirements/ISR-020': ['acks=all', 'acks=-1'],
  'guides/embed-the-broker': ['Testcontainers', 'embedded broker'],
};

export function searchNames(pages: readonly SitePage[]): NamedPage[] {
  const named = pages.map(({ slug, title, text, names = [title] }) => ({
    url: `${slug}.html`,
    title,
    names: [...names, ...(otherNames[slug] ?? [])],
    summary: slug.startsWith('requirements/') ? undefined : descriptionOf(text),
  }));
  return [...named, ...termsOf(pages.find(({ slug }) => slug === 'glossary')!.text), ...knownBugs];
}

const knownBugs: readonly NamedPage[] = bugEntries.map((bug) => ({
  url: `faults.html#${anchorOf(bugTitle(bug))}`,
  title: bugTitle(bug),
  names: bug.upstream ? [bug.id, bug.upstream] : [bug.id],
  summary: bug.symptom.replaceAll('`', ''),
}));

const termsOf = (glossary: string): NamedPage[] =>
  glossaryRows(glossary).map(({ anchor, terms, meaning }) => ({
    url: `glossary.html#${anchor}`,
    title: `Glossary: ${terms.join(', ')}`,
    names: terms,
    summary: meaning,
  }));
