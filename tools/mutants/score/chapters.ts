/**
 * The chapter to which a place in the reference belongs.
 *
 * Shape   the table in `docs/guides/read-the-reference.md` gives the chapters of a folder. Where it gives
 *         several or none, the nearest requirement in the file decides.
 */
import { readFileSync } from 'node:fs';

export interface Chapter {
  /** The name of its file without the ending: `34-quorum`. */
  readonly name: string;
  readonly folders: readonly string[];
  readonly areas: readonly string[];
}

const guide = readFileSync(new URL('../../../docs/guides/read-the-reference.md', import.meta.url), 'utf8');
const row = /^\| \[(.+)\]\(\.\.\/\.\.\/spec\/text\/(.+)\.md\) \| (`.+`) \| (.+) \|$/gm;

/** Those that have code of their own. */
const chapters: readonly Chapter[] = [...guide.matchAll(row)].map(([, , name, folders, areas]) => ({
  name: name!,
  folders: folders!.replaceAll('`', '').split(', '),
  areas: areas!.split(', '),
}));

export const isOfChapter = ({ areas }: Chapter, requirement: string): boolean =>
  areas.includes(requirement.split('-')[0]!);

/**
 * `requirements` are those of the file, the nearest first. `undefined` for code that only connects the parts
 * of a node.
 */
export function chapterOf(file: string, requirements: readonly string[]): Chapter | undefined {
  const ofFolder = chapters.filter(({ folders }) =>
    folders.some((folder) => file.startsWith(`reference/${folder}/`)),
  );
  const possible = ofFolder.length > 0 ? ofFolder : chapters;
  const named = requirements.flatMap((id) => possible.filter((chapter) => isOfChapter(chapter, id)));
  return named[0] ?? ofFolder[0];
}
