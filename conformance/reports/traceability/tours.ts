/**
 * The tours of the core mechanisms in "Read the reference broker", as data for `ktck explain` and for their
 * check.
 */
import { anchorOf, plainText } from './glossary.ts';

export const toursPath = 'docs/guides/read-the-reference.md';

/**
 * A paragraph that links to its chapters and names a case, a paragraph with the state, and the numbered
 * steps.
 */
export interface Tour {
  readonly anchor: string;
  /** Paths from the root, as those of the steps. */
  readonly chapters: readonly string[];
  readonly caseId: string | undefined;
  readonly state: string;
  readonly steps: readonly { readonly path: string; readonly text: string; readonly code: string }[];
}

const tourPattern = /((?:^.+\n)+)\n\*\*State\.\*\* (.+)\n\n((?:^.+\n)+)/gm;

export function toursIn(guide: string): Tour[] {
  const all = guide.split(/^## /m).find((section) => section.startsWith('The core mechanisms')) ?? '';
  return all.split(/^### /m).flatMap((section) =>
    [...section.matchAll(tourPattern)].map(([, lead, state, list]) => ({
      anchor: anchorOf(section.split('\n')[0]!),
      chapters: lead!.match(/spec\/text\/[\w-]+\.md/g) ?? [],
      caseId: /`ktck repro (\S+)`/.exec(lead!)?.[1],
      state: plainText(state!),
      steps: list!.split(/^(?=\d)/m).map(stepOf),
    })),
  );
}

/** Reads an item of a list: a line with a link and a text, and a block with one line of code. */
function stepOf(item: string): Tour['steps'][number] {
  const [step = '', , code = ''] = item.split('\n');
  return {
    path: /\(\.\.\/\.\.\/(.+?)\)/.exec(step)?.[1] ?? '',
    text: plainText(step.slice(step.indexOf('): ') + 3)),
    code: code.trim(),
  };
}
