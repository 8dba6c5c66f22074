/** A page of the site before it is written for TypeDoc. */
export interface SitePage {
  /** Its path in the clone, which its links are relative to. */
  readonly path: string;
  /** Its address on the site, without `.html`. */
  readonly slug: string;
  /** Its heading in the navigation. */
  readonly group: string;
  readonly title: string;
  readonly text: string;
  /** Paths of the pages below it. */
  readonly children: readonly string[];
  /** Queries for which the search lists it first. */
  readonly names?: readonly string[];
}

export const requirementPath = (id: string): string => `docs/generated/requirements/${id}.md`;
