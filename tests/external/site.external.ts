/**
 * The site in headless Chromium: search, scenarios, the matrix, the versions of an API, and accessibility.
 *
 *     node tests/external/site.external.ts --built --screenshots FOLDER
 *
 * Shape   `--built` takes the site as it is; `--screenshots` plays each scenario wide and narrow, light and
 *         dark, and keeps a picture of each.
 * Errors  exit 0 all is well, 1 with the faults, 69 without Chromium.
 */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium, type Page } from 'playwright-core';
import { exitCodes } from '../../cli/exit.ts';
import { serveSite } from '../../docs/builder/serve.ts';
import { scenarios } from '../../docs/simulator/scenarios/index.ts';
import { chromiumFlags, chromiumPath, faultsOfPage, type Look, openPage } from '../site/browser.ts';
import { faultsOfLinks } from '../site/links.ts';
import { faultsOfReport } from '../site/report.ts';
import { faultsOfAddress, faultsOfOwnRun, faultsOfSteps, type Played, play } from '../site/scenarios.ts';
import { faultsOfFailedSearch, faultsOfSearch, queryCount } from '../site/searches.ts';

const { values: asked } = parseArgs({
  options: { built: { type: 'boolean' }, screenshots: { type: 'string' } },
});
const root = join(import.meta.dirname, '../..');
const folder = join(root, 'docs/site');
const looks: readonly Look[] = [
  { width: 1280, scheme: 'light' },
  { width: 390, scheme: 'dark' },
];
const otherKinds = [
  'index',
  'faults',
  'matrix',
  'matrix/records',
  'simulator',
  'settings/retention.ms',
  'apis/Produce',
  'errors/NOT_COORDINATOR',
  'requirements/PRD-002',
  'glossary',
  'subject-file',
  'api',
  'api/startCluster',
  'tutorial',
  'products/tansu',
  'source/conformance/suites/index/index',
];

if (chromiumPath === undefined) {
  process.stderr.write('Chromium is not installed: put it on the PATH, or name it in CHROMIUM.\n');
  process.exit(exitCodes.unavailable);
}
if (!asked.built) execFileSync(process.execPath, ['docs/build.ts'], { cwd: root, stdio: 'inherit' });
const { url, server } = await serveSite(folder, 0);
const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumFlags });
const faults: string[] = [];
const played: Played[] = [];

async function playAll(page: Page, { width }: Look, isFirst: boolean): Promise<void> {
  for (const scenario of scenarios) {
    process.stdout.write(`${width} px: ${scenario.id}\n`);
    const [chapter] = globSync(`chapters/[0-9][0-9]-${scenario.chapter}.html`, { cwd: folder });
    for (const hasRule of scenario.rule && isFirst ? [true, false] : [true]) {
      await page.goto(chapter ?? 'why-no-record-is-lost.html');
      if (!chapter)
        await page.locator(`details:has([data-scenario="${scenario.id}"]) > summary`).press('Enter');
      played.push(await play(page, scenario, hasRule));
      if (hasRule) faults.push(...(await faultsOfPage(page)));
      if (asked.screenshots)
        await photograph(page, `${scenario.id}${hasRule ? '' : '-without-rule'}-${width}`);
    }
  }
}

async function photograph(page: Page, name: string): Promise<void> {
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme });
    const path = join(asked.screenshots!, `${name}-${colorScheme}.png`);
    await page.locator('.player').screenshot({ path, style: '.tsd-page-toolbar { display: none }' });
  }
  await page.emulateMedia({
    colorScheme: looks.find(({ width }) => width === page.viewportSize()!.width)!.scheme,
  });
}

async function faultsOfMatrix(page: Page): Promise<string[]> {
  await page.goto('matrix.html#records');
  const excess = await page
    .locator('.matrix')
    .evaluateAll((all) => Math.max(...all.map((matrix) => matrix.scrollWidth - matrix.clientWidth)));
  if (excess > 0) return [`${excess} px of the matrix are hidden in a wide window`];
  await page.locator('tr:has(#records) a[href$="#tansu"]').click();
  await page.getByRole('button', { name: 'Show all' }).waitFor();
  const columns = await page.locator('.matrix th:visible').count();
  const rows = async (): Promise<number> => await page.locator('.matrix tbody tr:visible').count();
  const all = await rows();
  await page.getByLabel('only where the verdicts differ').check();
  const alone = await rows();
  await page.getByRole('button', { name: 'Show all' }).click();
  const differing = await rows();
  await page.locator('.violated a[href*="tansu"]').first().click();
  await page.waitForURL(/products\/tansu\.html#[A-Z]+-\d+$/);
  await page.locator('p:has(:target) strong').waitFor();
  const isRight = columns === 2 && alone === 0 && differing > alone && differing < all;
  return isRight ? [] : [`the matrix shows ${columns} columns, and ${all}, ${alone} and ${differing} rows`];
}

async function faultsOfVersions(page: Page): Promise<string[]> {
  await page.goto('apis/Fetch.html');
  const topicIds = async (): Promise<number> =>
    await page.locator('.field:visible:has-text("TopicId")').count();
  const newest = await topicIds();
  await page.getByLabel('Show the fields of version').selectOption('12');
  const old = await topicIds();
  return newest === 3 && old === 0
    ? []
    : [`Fetch has ${newest} topic ids in its newest version, ${old} in version 12`];
}

try {
  for (const [at, look] of looks.entries()) {
    const page = await openPage(browser, url, look, faults);
    await playAll(page, look, at === 0);
    for (const name of otherKinds) {
      await page.goto(`${name}.html`);
      faults.push(...(await faultsOfPage(page)));
    }
    if (at === 0)
      for (const check of [
        faultsOfSearch,
        faultsOfOwnRun,
        faultsOfSteps,
        faultsOfMatrix,
        faultsOfVersions,
        faultsOfLinks,
        faultsOfAddress,
        faultsOfFailedSearch,
        faultsOfReport,
      ])
        faults.push(...(await check(page)));
    await page.close();
  }
} catch (error) {
  faults.push(String(error));
} finally {
  await browser.close();
  server.close();
}

faults.push(...played.flatMap((each) => each.faults));
const longest = (of: 'startMs' | 'stepMs'): number => Math.round(Math.max(...played.map((each) => each[of])));
const summary = `${queryCount} queries and ${scenarios.length} scenarios; the slowest was ready after ${longest('startMs')} ms, the slowest step took ${longest('stepMs')} ms`;
process.stderr.write(
  `${[...faults, faults.length === 0 ? summary : `${faults.length} faults`].join('\n')}\n`,
);
process.exitCode = faults.length === 0 ? 0 : 1;
