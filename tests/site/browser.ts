/**
 * Opens pages of the built site in headless Chromium, and collects what no page may do.
 *
 * Errors  `chromiumPath` is `undefined` without a Chromium: in `$CHROMIUM`, or on the PATH.
 */
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, join } from 'node:path';
import type { AxeResults } from 'axe-core';
import type { Browser, Page } from 'playwright-core';

export const chromiumPath: string | undefined =
  process.env.CHROMIUM ??
  (process.env.PATH ?? '')
    .split(delimiter)
    .flatMap((folder) => ['chromium', 'chromium-browser', 'google-chrome'].map((name) => join(folder, name)))
    .find((path) => existsSync(path));

/** They keep Chromium from asking other hosts. */
export const chromiumFlags = [
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--disable-quic',
];

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

export interface Look {
  readonly width: number;
  readonly scheme: 'light' | 'dark';
}

/** Errors on the console and requests to other hosts go into `faults`. */
export async function openPage(
  browser: Browser,
  site: string,
  { width, scheme }: Look,
  faults: string[],
): Promise<Page> {
  const page = await browser.newPage({
    viewport: { width, height: 900 },
    colorScheme: scheme,
    baseURL: site,
  });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', (error) => faults.push(`${page.url()}: ${error.message}`));
  page.on('console', (message) => {
    if (message.type() === 'error') faults.push(`${page.url()}: ${message.text()}`);
  });
  await page.route(
    (url) => url.protocol.startsWith('http') && !url.href.startsWith(site),
    (route) => {
      faults.push(`${page.url()} loads ${route.request().url()}`);
      return route.abort();
    },
  );
  return page;
}

/**
 * The serious findings of axe, a page that is wider than its window, and a list that is cut off on a phone.
 */
export async function faultsOfPage(page: Page): Promise<string[]> {
  await page.evaluate(axe);
  const { violations } = await page.evaluate<AxeResults>("axe.run({ resultTypes: ['violations'] })");
  const serious = violations.filter(({ impact }) => impact === 'serious' || impact === 'critical');
  const excess = await page.evaluate<number>('document.documentElement.scrollWidth - innerWidth');
  const isCutOff = await page.evaluate<boolean>(
    "innerWidth <= 600 && [...document.querySelectorAll('.list-table table')].some((one) => one.scrollWidth > one.clientWidth)",
  );
  return [
    ...(isCutOff ? [`${page.url()} has a table of keys that is cut off`] : []),
    ...serious.map(
      ({ id, nodes }) =>
        `${page.url()}: ${id} at ${nodes
          .slice(0, 3)
          .map(({ target }) => target)
          .join(', ')}`,
    ),
    ...(excess > 0 ? [`${page.url()} is ${excess} px wider than its window`] : []),
  ];
}
