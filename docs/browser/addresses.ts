/** Addresses on the site. They follow from that of this script, so that the site works in any folder. */
const base = new URL('..', (document.currentScript as HTMLScriptElement).src);

export const siteUrl = (path: string): string => new URL(path, base).href;
export const requirementUrl = (id: string): string => siteUrl(`requirements/${id}.html`);
