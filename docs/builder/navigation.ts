/** The sidebar of the site: its entries, their folders, and the code by folder. */
import type { NavigationElement } from 'typedoc';
import { entries, entryOfCode, type SitePage } from './site-page.ts';

/** The folder with the documentation of the modules. */
export const codeFolder = 'Code';

/** What TypeDoc has documented besides the pages. */
interface Code {
  readonly exports: readonly NavigationElement[];
  readonly modules: readonly NavigationElement[];
}

/** Adds the element below these folders, and creates those that are missing. */
function insert(top: NavigationElement[], folders: readonly string[], element: NavigationElement): void {
  let level = top;
  for (const text of folders) {
    const known = level.find((each) => each.text === text && each.children);
    const folder = known ?? { text, children: [] };
    if (!known) level.push(folder);
    level = folder.children!;
  }
  level.push(element);
}

/**
 * An element is a link or a folder, never both, because a screen reader cannot tell the two apart. A page
 * links to those below it.
 */
const asLinkOrFolder = ({ children, ...element }: NavigationElement): NavigationElement =>
  element.path === undefined && children ? { ...element, children: children.map(asLinkOrFolder) } : element;

/**
 * Pages and folders keep the order of `pages`. An empty entry is left out, as the API is in a site without
 * code.
 */
export function sidebar(pages: readonly SitePage[], { exports, modules }: Code): NavigationElement[] {
  const top: NavigationElement[] = entries.map((text) => ({ text, children: [] }));
  const below = new Set(pages.flatMap(({ children }) => children));
  for (const { entry, folder, title, slug } of pages.filter(({ path }) => !below.has(path)))
    insert(top, folder ? [entry, folder] : [entry], { text: title, path: `${slug}.html` });
  for (const exported of exports) insert(top, ['API'], asLinkOrFolder(exported));
  for (const module of modules) {
    const folders = module.text
      .replaceAll('\u200B', '')
      .replace(/^reference\//, '')
      .split('/');
    const text = folders.pop()!;
    insert(top, [entryOfCode(module.path!), codeFolder, ...folders], asLinkOrFolder({ ...module, text }));
  }
  return top.filter(({ children }) => children!.length > 0);
}
