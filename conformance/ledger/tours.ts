/**
 * The tours of the core mechanisms in "Read the reference broker", as data for `ktck explain` and for their
 * check.
 */
import { anchorOf, plainText } from './glossary.ts';

export const toursPath = 'docs/guides/read-the-reference.md';

/** A paragraph that links to its chapters and names a case, and the numbered list below it. */
export interface Tour {
  readonly anchor: string;
  /** Paths from the root, as those of the steps. */
  readonly chapters: readonly string[];
  readonly caseId: string | undefined;
  readonly steps: readonly { readonly path: string; readonly text: string }[];
}

export function toursIn(guide: string): Tour[] {
  const all = guide.split(/^## /m).find((section) => section.startsWith('The core mechanisms')) ?? '';
  return all.split(/^### /m).flatMap((section) =>
    [...section.matchAll(/((?:^.+\n)+)\n((?:^\d\. .+\n)+)/gm)].map(([, lead, list]) => ({
      anchor: anchorOf(section.split('\n')[0]!),
      chapters: lead!.match(/spec\/text\/[\w-]+\.md/g) ?? [],
      caseId: /`ktck repro (\S+)`/.exec(lead!)?.[1],
      steps: list!
        .trimEnd()
        .split('\n')
        .map((step) => ({
          path: /\(\.\.\/\.\.\/(.+?)\)/.exec(step)?.[1] ?? '',
          text: plainText(step.slice(step.indexOf('): ') + 3)),
        })),
    })),
  );
}
