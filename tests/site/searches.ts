/** Asks the search of the site, and compares the first hit. */
import type { Page } from 'playwright-core';

/** Query → the page that comes first, or with `~` one of the first five. */
const expected: Readonly<Record<string, string>> = {
  leader: 'chapters/21-election',
  controller: 'chapters/30-controller-election',
  election: 'chapters/21-election',
  compaction: 'chapters/17-compaction',
  purgatory: 'chapters/03-purgatory',
  LeaderAndIsr: 'chapters/31-leader-and-isr',
  ISR: 'chapters/24-isr',
  'high watermark': 'chapters/24-isr',
  'epoch fencing': 'chapters/40-fencing',
  'split brain': 'chapters/40-fencing',
  KRaft: 'chapters/34-quorum',
  transaction: 'chapters/35-transactions',
  'PRD-002': 'requirements/PRD-002',
  'ctl-011': 'requirements/CTL-011',
  JoinGroup: 'apis/JoinGroup',
  NOT_ENOUGH_REPLICAS: 'errors/NOT_ENOUGH_REPLICAS',
  'error 74': 'errors/FENCED_LEADER_EPOCH',
  'Docker Compose': '~guides/test-your-cluster',
  'known failures baseline': '~guides/run-in-ci',
  'mutant meaning glossary': '~glossary',
  'delete horizon': '~chapters/17-compaction',
  murmur2: '~requirements/PRD-032',
};

export async function faultsOfSearch(page: Page): Promise<string[]> {
  const faults: string[] = [];
  await page.goto('chapters/07-produce.html');
  const box = page.getByRole('searchbox', { name: 'Search the documentation' });
  for (const [query, wanted] of Object.entries(expected)) {
    await box.fill(query);
    const hits = page.locator(`.hits[data-query="${query}"]`);
    await hits.waitFor({ state: 'attached' });
    const urls = await Promise.all((await hits.locator('a').all()).map((link) => link.getAttribute('href')));
    const candidates = urls.slice(0, wanted.startsWith('~') ? 5 : 1);
    if (!candidates.some((url) => url?.endsWith(`/${wanted.replace('~', '')}.html`)))
      faults.push(`"${query}" finds ${candidates.join(', ') || 'nothing'}, not ${wanted}`);
  }
  await box.fill('QUO-055');
  await box.press('Enter');
  await page.waitForURL('**/requirements/QUO-055.html');
  // The search of the code is TypeDoc's.
  await page.getByRole('button', { name: 'Search the code' }).click();
  await page.locator('#tsd-search-input').fill('leader');
  await page.locator('#tsd-search-results li, #tsd-search-status:has-text("No results")').first().waitFor();
  return faults;
}

export const queryCount = Object.keys(expected).length;
