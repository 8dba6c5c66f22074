/** Asks the search of the site, and compares the first hit. */
import type { Page } from 'playwright-core';

/** Query → the page or section that comes first, or with `~` one of the first five. */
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
  'isr-4': 'requirements/ISR-004',
  'acks=all': 'requirements/ISR-020',
  compation: 'chapters/17-compaction',
  'min.insync.replicas': 'settings/min.insync.replicas',
  'log.retention.ms=1000': 'settings/retention.ms',
  'torn tail': 'glossary',
  testcontainers: 'guides/embed-the-broker',
  'error -1': 'errors/UNKNOWN_SERVER_ERROR',
  JoinGroup: 'apis/JoinGroup',
  NOT_ENOUGH_REPLICAS: 'errors/NOT_ENOUGH_REPLICAS',
  'error 74': 'errors/FENCED_LEADER_EPOCH',
  'Docker Compose': '~guides/cluster-setups',
  'known failures baseline': '~guides/run-in-ci',
  'mutant meaning glossary': '~glossary',
  'delete horizon': 'glossary',
  murmur2: '~requirements/PRD-032',
  'why KRaft replaced ZooKeeper': 'chapters/34-quorum#why-kraft-replaced-zookeeper',
  'why does a fetch wait': 'chapters/10-fetch#why-does-a-fetch-wait',
  'how does a client find the leader': '~chapters/05-metadata',
  'what happens when a zombie controller wakes up':
    'chapters/30-controller-election#fencing-a-zombie-controller',
  'when are old messages thrown away': 'chapters/15-retention#when-old-records-are-deleted',
  'what happens when a disk breaks': 'chapters/18-directories#what-happens-when-a-disk-fails',
  'how does a new server join': '~chapters/20-membership#how-a-broker-joins-the-cluster',
  'which APIs do I need to implement first': 'guides/build-a-broker#which-apis-to-implement-first',
  'format of the .index file': 'chapters/13-index#the-format-of-the-index-files',
  'when does the high watermark advance': 'chapters/24-isr#when-the-high-watermark-advances',
  'how does a broker find the record at an offset': 'chapters/13-index',
  'how compaction uses its offset map': 'chapters/17-compaction',
  'how to fix GUA-014': 'requirements/GUA-014',
  'guarantees/killed-leader': 'suites/guarantees/killed-leader.case.ts',
  defineCase: 'api/defineCase',
  checkModel: 'api/checkModel',
  startCluster: 'api/startCluster',
  'slow-follower': '~slow-follower.case.ts',
  'how is an offset looked up': 'chapters/13-index',
  'What is the purgatory?': 'chapters/03-purgatory',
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
    const address = `/${wanted.replace('~', '').replace(/#|$/, '.html$&')}`;
    if (!candidates.some((url) => url?.includes(address)))
      faults.push(`"${query}" finds ${candidates.join(', ') || 'nothing'}, not ${wanted}`);
  }
  await box.fill('QUO-055');
  await box.press('Enter');
  await page.waitForURL('**/requirements/QUO-055.html');
  await page.goBack();
  await box.press('Enter');
  await page.locator('.hits[data-query="QUO-055"] a').first().click();
  await page.waitForURL('**/requirements/QUO-055.html');
  // TypeDoc hides the page until its sidebar is built, and a hidden field cannot get the focus.
  await box.waitFor();
  await page.keyboard.press('/');
  await page.locator('.site-search input:focus').waitFor();
  if (await page.locator('#tsd-search-trigger').isVisible()) faults.push('the page has a second search');
  return faults;
}

/**
 * Lets the script of the search fail to load once. It takes a page of its own, whose console has that error.
 */
export async function faultsOfFailedSearch(other: Page): Promise<string[]> {
  const page = await other.context().browser()!.newPage();
  try {
    await page.route('**/pagefind.js*', (route) => route.abort(), { times: 1 });
    await page.goto(other.url());
    const box = page.getByRole('searchbox', { name: 'Search the documentation' });
    await box.fill('why does a fetch');
    await page.getByText('The search could not be loaded.').waitFor();
    await box.fill('why does a fetch wait');
    await page.locator('.hits a[href*="10-fetch"]').first().waitFor();
    return [];
  } finally {
    await page.close();
  }
}

export const queryCount = Object.keys(expected).length;
