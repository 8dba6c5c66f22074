/**
 * Writes what runs in the reader's browser: the script of all pages, the reference for the scenarios, and the
 * index of the search.
 *
 * Errors  throws if a bundle or the index cannot be made.
 */
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import * as pagefind from 'pagefind';
import type { Ledger } from '../../conformance/reports/traceability/model.ts';
import { workerScript } from '../simulator/bundle.ts';
import { scenarios } from '../simulator/scenarios/index.ts';
import type { NamedPage } from './page-names.ts';
import { indexedHtml, sectionsOf } from './sections.ts';
import type { SitePage } from './site-page.ts';

const browser = join(import.meta.dirname, '../browser');

export async function writeScripts(out: string, ledger: Ledger, names: readonly NamedPage[]): Promise<void> {
  await build({
    entryPoints: { site: join(browser, 'site.ts'), player: join(browser, 'simulator/player.css') },
    outdir: join(out, 'assets'),
    bundle: true,
    minify: true,
    target: 'es2023',
  });
  writeFileSync(join(out, 'assets/names.js'), `window['ktck names']=${JSON.stringify(names)};`);
  rmSync(join(out, 'assets/search.js'), { force: true });
  const mutants = ledger.mutants.filter(({ id }) => scenarios.some(({ rule }) => rule?.mutant === id));
  mkdirSync(join(out, 'assets/simulator'), { recursive: true });
  for (const mutant of [undefined, ...mutants]) {
    const name = mutant?.id ?? 'reference';
    const script = `window[${JSON.stringify(`ktck ${name}`)}]=${JSON.stringify(await workerScript(mutant))};`;
    writeFileSync(join(out, `assets/simulator/${name}.js`), script);
  }
}

/** Tables of results repeat the titles of all requirements, and would be found for every query. */
const isSearched = ({ slug, entry }: SitePage): boolean => entry !== 'Results' && slug !== 'ledger';

export async function writeSearchIndex(out: string, pages: readonly SitePage[]): Promise<void> {
  const { index, errors } = await pagefind.createIndex({
    excludeSelectors: ['.neighbours', '[data-scenario]', '.requirement details', '.counterexample', '.tag'],
    forceLanguage: 'en',
  });
  if (index === undefined) throw new Error(`Pagefind did not start: ${errors.join('; ')}`);
  try {
    const sections = pages
      .filter(isSearched)
      .flatMap((page) => sectionsOf(page, readFileSync(join(out, `${page.slug}.html`), 'utf8')));
    for (const section of sections) {
      const added = await index.addHTMLFile({ url: `/${section.url}`, content: indexedHtml(section) });
      errors.push(...added.errors);
    }
    errors.push(...(await index.writeFiles({ outputPath: join(out, 'pagefind') })).errors);
  } finally {
    await pagefind.close();
  }
  if (errors.length > 0) throw new Error(`The index of the search is incomplete: ${errors.join('; ')}`);
}
