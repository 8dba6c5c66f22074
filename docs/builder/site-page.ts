/** The entries of the sidebar, in their order. */
export const entries = [
  'Start',
  'Guides',
  'Specification',
  'Reference broker',
  'Fixtures',
  'API',
  'Results',
  'Contributing',
] as const;

export type Entry = (typeof entries)[number];

/** The entry of a module or declaration that the package does not export, by its address. */
export const entryOfCode = (url: string): Entry =>
  url.startsWith('code/reference/') ? 'Reference broker' : 'Contributing';

/** A page of the site before it is written for TypeDoc. */
export interface SitePage {
  /** Its path in the clone, which its links are relative to. */
  readonly path: string;
  /** Its address on the site, without `.html`. */
  readonly slug: string;
  /** Its place in the sidebar and in the breadcrumb. */
  readonly entry: Entry;
  readonly folder?: string | undefined;
  readonly title: string;
  readonly text: string;
  /** Paths of the pages below it. */
  readonly children: readonly string[];
  /** Queries for which the search lists it first; by default its title. */
  readonly names?: readonly string[];
}

export const requirementPath = (id: string): string => `docs/generated/requirements/${id}.md`;

/** The page of an API, an error or a setting. */
export function protocolPage(
  folder: string,
  title: string,
  body: string,
  otherNames: readonly string[] = [],
): SitePage {
  const slug = `${folder}/${title}`;
  const text = `# ${title}\n\n${body}\n`;
  return {
    path: `docs/generated/${slug}.md`,
    slug,
    entry: 'Specification',
    folder: 'Protocol reference',
    title,
    text,
    children: [],
    names: [title, ...otherNames],
  };
}

export function indexPage(
  folder: string,
  title: string,
  rows: readonly string[],
  below: readonly SitePage[],
): SitePage {
  const text = `# ${title}\n\n${rows.join('\n')}\n`;
  return {
    ...protocolPage(folder, 'index', ''),
    title,
    text,
    names: [title],
    children: below.map(({ path }) => path),
  };
}
