/** The rows of `docs/glossary.md`, for the search of the site and for `ktck explain`. */

export interface GlossaryRow {
  /** The anchor of its section. */
  readonly anchor: string;
  readonly terms: readonly string[];
  readonly meaning: string;
}

export const plainText = (markdown: string): string =>
  markdown
    .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/<[^>]+>|[`*>]/g, '')
    .replace(/\s+/g, ' ')
    .trim();

export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** A row has one or more terms in its first cell. */
export const glossaryRows = (glossary: string): GlossaryRow[] =>
  glossary.split(/^## /m).flatMap((section) =>
    [...section.matchAll(/^\| (.+?) \| (.+?) \|.*$(?!\n\|--)/gm)].map(([, terms, meaning]) => ({
      anchor: anchorOf(section.split('\n')[0]!),
      terms: plainText(terms!).split(', '),
      meaning: plainText(meaning!),
    })),
  );
