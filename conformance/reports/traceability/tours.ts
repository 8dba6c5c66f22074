/**
 * Parses the tours in the guide "Read the reference broker", as data for `ktck explain` and for the check of
 * the guide. A *tour* leads through the main files of one mechanism.
 */
import { anchorOf, plainText } from './glossary.ts';

export const toursPath = 'docs/guides/read-the-reference.md';

/** A paragraph that links to the chapters and the main files of a mechanism, and names a case. */
export interface Tour {
  readonly anchor: string;
  /** Paths from the root, as those of the steps. */
  readonly chapters: readonly string[];
  readonly caseId: string;
  /** The main files in reading order, each with the sentence that links to it. */
  readonly steps: readonly { readonly path: string; readonly text: string }[];
}

export function toursIn(guide: string): Tour[] {
  const all = guide.split(/^## /m).find((section) => section.startsWith('The core mechanisms')) ?? '';
  const [, ...sections] = all.split(/^### /m);
  return sections.flatMap((section) => {
    const paragraphs = section.split('\n\n').filter((paragraph) => paragraph.includes('`ktck repro '));
    return paragraphs.map((paragraph) => tourOf(anchorOf(section.split('\n')[0]!), paragraph));
  });
}

const tourOf = (anchor: string, paragraph: string): Tour => ({
  anchor,
  chapters: paragraph.match(/spec\/text\/[\w-]+\.md/g) ?? [],
  caseId: /`ktck repro (\S+)`/.exec(paragraph)![1]!,
  steps: paragraph.split('\n').flatMap((sentence) => {
    const path = /reference\/[\w/-]+\.ts/.exec(sentence)?.[0];
    return path === undefined ? [] : { path, text: plainText(sentence) };
  }),
});
