/** Completes the head of a finished page: its description, and the script and style that all pages share. */
import { dirname, relative } from 'node:path';
import { escaped } from './listing.ts';

const LONGEST_DESCRIPTION = 300;

/** The first sentence of the first paragraph, without markup. */
export function descriptionOf(markdown: string): string | undefined {
  const paragraph = markdown
    .replace(/^#.*$/gm, '')
    .split(/\n\s*\n/)
    .map((block) => block.trim())
    .find((block) => /^(\w|<p class="lead">|> )/.test(block));
  const text = paragraph
    ?.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
    .replace(/<[^>]+>|[`*>]/g, '')
    .replace(/\s+/g, ' ')
    .trim();
  return text?.split(/(?<=\.) (?=[A-Z])/)[0]?.slice(0, LONGEST_DESCRIPTION);
}

export function withHead(html: string, url: string, description: string | undefined): string {
  const assets = relative(dirname(url), 'assets');
  const shared = `<link rel="icon" href="data:,"/><link rel="stylesheet" href="${assets}/player.css"/><script defer src="${assets}/site.js"></script>`;
  const described = description
    ? html.replace(
        /<meta name="description" content="[^"]*"/,
        () => `<meta name="description" content="${escaped(description).replaceAll('"', '&quot;')}"`,
      )
    : html;
  return described.replace('</head>', `${shared}</head>`);
}
