/**
 * The tours of the core mechanisms in "Read the reference broker", as data for `ktck explain` and for their
 * check.
 */
import { anchorOf, plainText } from './glossary.ts';

export const toursPath = 'docs/guides/read-the-reference.md';

/** A paragraph that links to its chapters and names a case, and the steps after it. */
export interface Tour {
  readonly anchor: string;
  /** Paths from the root, as those of the steps. */
  readonly chapters: readonly string[];
  readonly caseId: string;
  readonly steps: readonly { readonly path: string; readonly text: string; readonly code: string }[];
}

/**
 * A step is a paragraph on one line, and a block of code. The block has the declaration to which the
 * paragraph links first. The groups are the paragraph, the name of the declaration, its file and the code.
 */
export const stepPattern =
  /^(.*?\[`([\w.]+)`\]\(\.\.\/\.\.\/(reference\/[\w/-]+\.ts)\).*\n)\n```ts\n((?:(?!```).*\n)*)```\n/gm;

export function toursIn(guide: string): Tour[] {
  const all = guide.split(/^## /m).find((section) => section.startsWith('The core mechanisms')) ?? '';
  const [, ...sections] = all.split(/^### /m);
  return sections.flatMap((section) => {
    const [heading, ...tours] = section.split(/^(?=.*`ktck repro )/m);
    return tours.map((tour) => tourOf(anchorOf(heading!.split('\n')[0]!), tour));
  });
}

function tourOf(anchor: string, tour: string): Tour {
  const lead = tour.slice(0, tour.indexOf('\n'));
  return {
    anchor,
    chapters: lead.match(/spec\/text\/[\w-]+\.md/g) ?? [],
    caseId: /`ktck repro (\S+)`/.exec(lead)![1]!,
    steps: [...tour.matchAll(stepPattern)].map(([, paragraph, , path, code]) => ({
      path: path!,
      text: plainText(paragraph!),
      code: code!,
    })),
  };
}
