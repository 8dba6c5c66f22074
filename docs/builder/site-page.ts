/** A page of the site before it is written for TypeDoc. */
export interface SitePage {
  /** Its path in the clone, which its links are relative to. */
  readonly path: string;
  /** Its address on the site, without `.html`. */
  readonly slug: string;
  /** Its heading in the navigation. */
  readonly group: string;
  /** In the breadcrumb, if it is not the heading. */
  readonly part?: string;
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
    group: 'Protocol',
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
