/** Includes sections of the README in the start page of the site, so that their text has one place. */

/** Makes the relative links of the README relative to `docs`. */
const withLinksFromDocs = (text: string): string =>
  text.replace(/\]\((?![a-z]+:|#)(docs\/)?/g, (_, inDocs) => (inDocs ? '](' : '](../'));

/** Replaces each line `<!-- README: HEADING -->` by that section. It throws if the README lacks one. */
export function withReadmeSections(page: string, readme: string): string {
  const sections = readme.split(/^(?=## )/m);
  return page.replace(/^<!-- README: (.+) -->$/gm, (_, heading: string) => {
    const section = sections.find((each) => each.startsWith(`## ${heading}\n`));
    if (section === undefined) throw new Error(`README.md lacks the section "${heading}".`);
    return withLinksFromDocs(section.trim());
  });
}
