/**
 * Completes a page that TypeDoc has written: its description, its breadcrumb, and the script and style that
 * all pages share.
 */
import { dirname, relative } from 'node:path';
import { escapeUTF8 as escaped } from 'entities';
import { plainText } from '../../conformance/reports/traceability/glossary.ts';
import { codeFolder } from './navigation.ts';
import { apiHeading, isApiUrl } from './package-api.ts';
import { entryOfCode, type SitePage } from './site-page.ts';
import { withListTables } from './tables.ts';

const LONGEST_DESCRIPTION = 300;

/** The first sentence of the first paragraph, without markup. */
export function descriptionOf(markdown: string): string | undefined {
  const paragraph = markdown
    .replace(/^#.*$/gm, '')
    .split(/\n\s*\n/)
    .map((block) => block.trim())
    .find((block) => /^(\w|<p class="lead">|> )/.test(block));
  return (
    plainText(paragraph ?? '')
      .split(/(?<=\.) (?=[A-Z])/)[0]
      ?.slice(0, LONGEST_DESCRIPTION) || undefined
  );
}

/** The breadcrumb begins with the part of the site, and does not repeat the title. */
const withBreadcrumb = (html: string, part: string): string =>
  html.replace(
    /(<ul class="tsd-breadcrumb"[^>]*>)(.*?)<li><a href="" aria-current="page">.*?<\/li>/s,
    `$1<li>${part}</li>$2`,
  );

/**
 * TypeDoc's own search is replaced, a heading that folds has no link inside it, a picture opens in full size,
 * and neither names nor ids are broken across lines.
 */
const withSiteConventions = (html: string): string =>
  html
    .replace(/ async src="[^"]*assets\/search\.js"|<wbr\/>/g, '')
    .replace(
      /<a [^>]*class="tsd-anchor-icon"><svg[^>]*><use[^>]*><\/use><\/svg><\/a>(?=<\/h2><\/summary>)/g,
      '',
    )
    .replace(/<p>(<img src="([^"]+)"[^>]*>)<\/p>/g, '<p><a href="$2">$1</a></p>')
    .replace('<h3>Settings</h3>', '<h3>Appearance</h3>')
    .replace(/>([A-Z]{3,5}-\d{3})<\/a>/g, '><span class="id">$1</span></a>');

/** `page` is `undefined` for the documentation of the code. */
export function completed(written: string, url: string, page: SitePage | undefined): string {
  const ofCode = isApiUrl(url) ? [apiHeading] : [entryOfCode(url), codeFolder];
  const place = page ? [page.entry, page.folder] : ofCode;
  const html = withBreadcrumb(withListTables(withSiteConventions(written)), place.filter(Boolean).join(': '));
  const description = page && descriptionOf(page.text);
  const assets = relative(dirname(url), 'assets');
  const shared = `<link rel="icon" href="data:,"/><link rel="stylesheet" href="${assets}/player.css"/><script defer src="${assets}/site.js"></script>`;
  const described = description
    ? html.replace(
        /<meta name="description" content="[^"]*"/,
        () => `<meta name="description" content="${escaped(description)}"`,
      )
    : html;
  return described.replace('</head>', `${shared}</head>`);
}
