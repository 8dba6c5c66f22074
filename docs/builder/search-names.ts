/** Collects the names that the search knows, in the order in which it lists pages of the same name. */
import { descriptionOf, plainText } from './head.ts';
import type { NamedPage } from './page-names.ts';
import type { SitePage } from './site-page.ts';

/** By slug: queries whose best answer does not have them as its title. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  'requirements/ISR-020': ['acks=all', 'acks=-1'],
  'guides/embed-the-broker': ['Testcontainers', 'startCluster', 'embedded broker'],
};

export function searchNames(pages: readonly SitePage[]): NamedPage[] {
  const named = pages.map(({ slug, title, text, names = [title] }) => ({
    url: `${slug}.html`,
    title,
    names: [...names, ...(otherNames[slug] ?? [])],
    summary: slug.startsWith('requirements/') ? undefined : descriptionOf(text),
  }));
  return [...named, ...termsOf(pages.find(({ slug }) => slug === 'glossary')!.text)];
}

/** A row of the glossary has one or more terms in its first cell. */
function termsOf(glossary: string): NamedPage[] {
  return glossary.split(/^## /m).flatMap((section) => {
    const anchor = section
      .split('\n')[0]!
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-');
    return [...section.matchAll(/^\| (.+?) \| (.+?) \|.*$(?!\n\|--)/gm)].map(([, terms, meaning]) => ({
      url: `glossary.html#${anchor}`,
      title: `Glossary: ${plainText(terms!)}`,
      names: plainText(terms!).split(', '),
      summary: plainText(meaning!),
    }));
  });
}
