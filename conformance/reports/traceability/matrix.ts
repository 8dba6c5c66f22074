/**
 * Writes the page that compares the published results of products: features against products, what clients
 * can do on each, and a table of requirements for each feature. A requirement that a run left out is never
 * counted as checked. `npm run verdicts` stores the page in `docs/generated`. The *ledger* has the
 * requirements, the cases and the published verdicts (`model.ts`).
 */
import type { Feature } from '../../../spec/features/index.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { type Claims, isEnforced } from '../../judging/claims.ts';
import type { ClientCell } from '../../judging/report.ts';
import type { CaseEntry, Ledger, Product } from './model.ts';
import {
  anchorOf,
  brokerFeatures,
  clientFeatureTable,
  datesOf,
  idsOf,
  idsWithBrokerCase,
  productName,
  productPath,
} from './product-page.ts';
import { setupOf } from './product-setups.ts';
import { cell, flowed, type Page, requirementLink, table } from './render.ts';
import { hasResult, staleMark } from './stale-results.ts';

const symbol: Readonly<Record<string, string>> = {
  'covered-pass': '✓',
  'covered-fail': '✗',
  'known-fault': 'K',
  'covered-warn': '!',
  undecided: '?',
  untestable: '○',
  excluded: '·',
  'not-selected': '·',
};
const NOT_RUN = 'not run';
/** The marks of requirements that were checked, the worst first. */
const verdictMarks = ['✗', 'K', '!', '✓'];

export const symbolOf = (state = ''): string => symbol[state] ?? state;

export const legend = `✓ met; ✗ a MUST is violated; K a [known bug](faults.md) of the release; ! a SHOULD is violated;
? undecided, for the reason on the page of the product; ○ skipped on this product; \`·\` does not apply, or has no case for brokers; *${NOT_RUN}*: the run left it out, used a weaker form of its case, or is older than the requirement;
${staleMark} stale: one of its cases was changed, added or removed since the run, or has to run again.`;

export const isApacheKafka = ({ file }: Pick<Product, 'file'>): boolean => file.startsWith('apache-kafka');
export const isReference = ({ file }: Product): boolean => file.startsWith('reference');

const isTestDouble = (product: Product): boolean => setupOf(product).kind === 'test double';

/** Whether it is the release of Apache Kafka that the specification follows. Each table begins with it. */
const isSpecifiedRelease = ({ file }: Product): boolean => file === `apache-kafka-${newestRelease}`;

/**
 * The specified release comes first, then other brokers and proxies, the reference, test doubles and other
 * releases.
 */
const inColumnOrder = ({ products }: Ledger): Product[] => [
  ...products.filter(isSpecifiedRelease),
  ...products.filter((product) => !isApacheKafka(product) && !isReference(product) && !isTestDouble(product)),
  ...products.filter(isReference).sort((a, b) => a.file.localeCompare(b.file)),
  ...products.filter(isTestDouble),
  ...products.filter((product) => isApacheKafka(product) && !isSpecifiedRelease(product)),
];

/** Returns the symbol of a product for one requirement. `legend` explains the symbols. */
function markOf(ledger: Ledger, product: Product, id: string): string {
  const state = product.verdicts.requirements[id] ?? 'not-selected';
  if (state !== 'not-selected') return symbolOf(state);
  const requirement = ledger.requirements.get(id);
  const applies = requirement !== undefined && isEnforced(requirement, product.verdicts.claims as Claims);
  return applies && ledger.cases.some(({ checks }) => checks.includes(id)) ? NOT_RUN : '·';
}

const isStale = ({ verdicts, stale }: Product, id: string): boolean =>
  hasResult(verdicts.requirements[id] ?? 'not-selected') && stale?.requirements.has(id) === true;

/** Counts the symbols of a product for the requirements of some features. */
function tally(ledger: Ledger, product: Product, some: readonly Feature[]) {
  const ids = some.flatMap((feature) => idsOf(ledger, feature));
  const marks = ids.map((id) => markOf(ledger, product, id));
  const count = (...wanted: string[]): number => marks.filter((mark) => wanted.includes(mark)).length;
  return {
    count,
    worst: verdictMarks.find((mark) => marks.includes(mark)),
    checked: count(...verdictMarks),
    stale: ids.filter((id) => isStale(product, id)).length,
  };
}

/** Returns the name above a column. It has a version only if the matrix has several of this product. */
function shortName({ products }: Ledger, { verdicts: { subject, claims } }: Product): string {
  const name = subject.name.replace(/^(Apache|kafka-tck) |'s| broker$/g, '');
  const hasSiblings = products.some(
    ({ verdicts }) => verdicts.subject.name === subject.name && verdicts.subject.version !== subject.version,
  );
  return `${name}${hasSiblings ? ` ${subject.version}` : ''}${claims.mode === 'zk' ? ' ZK' : ''}`;
}

/** Writes a table with a column for each product, after the one with the title `first`. */
function productTable(
  ledger: Ledger,
  first: string,
  products: readonly Product[],
  rows: readonly string[][],
): string {
  const headOf = (product: Product): string =>
    `[${shortName(ledger, product)}](${productPath(product)})<br><small>${datesOf(product).join('<br>to ')}</small>`;
  return table([[first, ...products.map(headOf)], ...rows], ['', ...products.map(() => 'c')]);
}

/** The address of the requirements of a feature, for one product or for all. */
type Address = (feature: Feature, product?: Product) => string;

function overviewCell(ledger: Ledger, product: Product, feature: Feature, address: Address): string {
  const { count, worst, checked, stale } = tally(ledger, product, [feature]);
  const notRun = count(NOT_RUN);
  const result = worst
    ? `${worst} ${count('✓')}/${checked}`
    : ([NOT_RUN, '?', '○'].find((mark) => count(mark) > 0) ?? '·');
  const notes = [worst && notRun > 0 && `${notRun} ${NOT_RUN}`, stale > 0 && `${stale}${staleMark}`].filter(
    Boolean,
  );
  return `[${result}${notes.length > 0 ? ` <small>${notes.join(', ')}</small>` : ''}](${address(feature, product)})`;
}

function runTable(ledger: Ledger): string {
  const rows = inColumnOrder(ledger).map((product) => {
    const { count, checked, stale } = tally(ledger, product, brokerFeatures);
    const name = `[${productName(product.verdicts)}](${productPath(product)})`;
    const others = ['✗', 'K', '!', '?', '○', NOT_RUN].map((mark) => count(mark) || '');
    return [name, `${count('✓')}&nbsp;of&nbsp;${checked}`, ...others, stale || ''];
  });
  const heads = [
    'met of checked',
    'MUST violated',
    'known bugs',
    'SHOULD violated',
    'undecided',
    'skipped',
    NOT_RUN,
    `stale (${staleMark})`,
  ];
  return table([['product', ...heads], ...rows], ['', ...heads.map(() => 'r')]);
}

/**
 * Lists the requirements whose cases have no verdict from any release of Apache Kafka, each with the reason.
 */
function apacheCoverage(ledger: Ledger): string {
  const releases = ledger.products.filter(isApacheKafka);
  const casesOf = (id: string): CaseEntry[] => ledger.cases.filter(({ checks }) => checks.includes(id));
  const ids = idsWithBrokerCase(ledger);
  const reasonOf = (id: string, marks: readonly string[]): string => {
    if (casesOf(id).every(({ mayCrash }) => mayCrash)) return 'its cases run only with `--allow-crash`';
    if (marks.includes(NOT_RUN)) return NOT_RUN;
    if (marks.includes('?')) return 'undecided';
    return marks.includes('○') ? 'skipped on these releases' : 'applies to none of these releases';
  };
  const exceptions = ids.flatMap((id) => {
    const marks = releases.map((product) => markOf(ledger, product, id));
    const hasVerdict = marks.some((mark) => verdictMarks.includes(mark));
    return hasVerdict ? [] : [`- ${requirementLink(ledger, id)} has none: ${reasonOf(id, marks)}.`];
  });
  const lead = `Of the ${ids.length} requirements with a case for brokers, ${ids.length - exceptions.length} have a verdict from a release of Apache Kafka.`;
  return [lead, ...exceptions].join('\n');
}

/** Says for how many of the tested clients a feature works. */
function clientSummaryCell(cells: readonly ClientCell[]): string {
  const tested = cells.filter(({ state }) => state !== 'not tested');
  if (tested.length === 0) return 'not tested';
  if (tested.every(({ state }) => state === 'not offered')) return 'not offered';

  const working = tested.filter(({ state }) => state === 'works').length;
  const inPart = tested.filter(({ worksInPart }) => worksInPart).length;
  const share = `${working === tested.length ? '✓ ' : ''}${working}/${tested.length}`;
  return inPart === 0 ? share : `${share}<br><small>+${inPart} in part</small>`;
}

/** Returns the mark of stale results if the case of one of these cells has changed since its run. */
const staleMarkOf = ({ stale }: Product, cells: readonly ClientCell[]): string =>
  cells.some((each) => each.case && stale?.cases.has(each.case.split('[')[0]!)) ? staleMark : '';

/** Returns a table with a row for each product, and a column for each thing that clients do. */
function clientSummary(products: readonly Product[]): string {
  const cellsOf = ({ verdicts }: Product): readonly ClientCell[] => verdicts.clients ?? [];
  const uses = [...new Set(products.flatMap(cellsOf).map(({ feature }) => feature))];
  const rows = products.map((product) => [
    `[${productName(product.verdicts)}](${productPath(product)})`,
    setupOf(product).storage,
    ...uses
      .map((use) => cellsOf(product).filter(({ feature }) => feature === use))
      .map((cells) => clientSummaryCell(cells) + staleMarkOf(product, cells)),
  ]);
  return table([['product', 'storage', ...uses], ...rows], ['', '', ...uses.map(() => 'c')]);
}

function clientTables(ledger: Ledger): string[] {
  const tables = inColumnOrder(ledger).flatMap((product) => {
    const { clients } = product.verdicts;
    if (!clients) return [];
    const name = flowed(productName(product.verdicts)) + staleMarkOf(product, clients);
    return [`<details><summary>${name}</summary>\n\n${clientFeatureTable(clients)}\n\n</details>`];
  });
  const lead =
    'The runner replays the requests of known clients against each product; see [Reports and verdicts](../verdicts.md#what-works-for-which-client).';
  return tables.length === 0 ? [] : ['## What works for which client', lead, ...tables];
}

function overviewTable(ledger: Ledger, products: readonly Product[], address: Address): string {
  const rows = brokerFeatures.map((feature) => [
    `[${cell(feature.title)}](${address(feature)})`,
    ...products.map((product) => overviewCell(ledger, product, feature, address)),
  ]);
  const factRow = (name: string, factOf: (product: Product) => string | number): string[] => [
    `*${name}*`,
    ...products.map((product) => `<small>${factOf(product)}</small>`),
  ];
  return productTable(ledger, 'feature', products, [
    factRow('version', ({ verdicts }) => cell(verdicts.subject.version)),
    factRow('storage', (product) => setupOf(product).storage),
    factRow('requirements checked', (product) => tally(ledger, product, brokerFeatures).checked),
    ...rows,
  ]);
}

/** Writes the page without its tables of requirements. */
export function matrixOverview(ledger: Ledger, address: Address): string {
  const products = inColumnOrder(ledger);
  const specified = products.filter(isSpecifiedRelease);
  const brokers = products.filter((product) => !isApacheKafka(product) && !isTestDouble(product));
  const doubles = products.filter(isTestDouble);

  return [
    '# Matrix',
    '## Brokers and proxies',
    'A cell shows how many requirements of a feature the product **met, of those that were checked**. Each column has the dates of its results.',
    overviewTable(ledger, [...specified, ...brokers], address),
    legend,
    'A cell opens its requirements. They include errors and rare sequences, and one bug can violate many of them, so a feature can [work for clients](#what-clients-can-do) and still have a low count. [Client libraries](clients.md) have their own page.',
    'ZK marks a whole run in ZooKeeper mode. The column "reference" runs each case in KRaft mode, or in ZooKeeper mode if the case needs it.',
    '## Test doubles',
    'A test double is a fake broker for the tests of clients. It may omit a behaviour on purpose.',
    overviewTable(ledger, [...specified, ...doubles], address),
    '## Apache Kafka',
    overviewTable(ledger, products.filter(isApacheKafka), address),
    '## What clients can do',
    'A cell says for how many of the tested client libraries a feature works. The runner replays their recorded requests, and counts a library only if all its uses of the feature work. [The tables below](#what-works-for-which-client) name each library and cause.',
    clientSummary([...specified, ...brokers]),
    'A feature works **in part** if its simplest use works, and a further one breaks. The simplest uses are acknowledged writes (`produce`), one member that reads and commits (`groups`), and creating and deleting a topic (`admin`). The further ones are acks=0, a second member in both orders of SyncGroup, and the other requests of admin clients.',
    'The results hold for this version and storage engine only. These are the test doubles:',
    clientSummary(doubles),
    ...clientTables(ledger),
    '## Runs',
    '`npm run verdicts -- --all` repeats these runs. Each verdict is a measurement at one commit of this project, which the page of the product names; the runner and the helpers of a case may have changed since without a mark. A run of some cases keeps the verdicts of the others. Compare two products only where both were checked.',
    runTable(ledger),
    apacheCoverage(ledger),
    '## Known bugs of Apache Kafka',
    '[Bugs found in released software](faults.md) describes the bug behind each K.',
  ].join('\n\n');
}

/** Writes the table of one feature. A violation links to its evidence on the page of the product. */
export function requirementTable(ledger: Ledger, feature: Feature): string {
  const verdict = (product: Product, id: string): string => {
    const mark = markOf(ledger, product, id);
    const text = isStale(product, id) ? mark + staleMark : mark;
    if (mark === '?') return `[${text}](${productPath(product)}#undecided)`;
    const hasEvidence =
      mark !== '✓' &&
      verdictMarks.includes(mark) &&
      product.verdicts.failures.some(({ requirement }) => requirement === id);
    return hasEvidence ? `[${text}](${productPath(product)}#${id})` : text;
  };
  const products = inColumnOrder(ledger);
  const rows = idsOf(ledger, feature).map((id) => {
    const title = `${requirementLink(ledger, id)} ${cell(flowed(ledger.requirements.get(id)?.title ?? ''))}`;
    return [title, ...products.map((product) => verdict(product, id))];
  });
  return productTable(ledger, 'requirement', products, rows);
}

/** `docs/generated/matrix.md`. */
export function matrixPage(ledger: Ledger): Page {
  const tables = brokerFeatures.flatMap((feature) => [
    `## ${feature.title}`,
    requirementTable(ledger, feature),
  ]);
  const overview = matrixOverview(ledger, ({ title }) => `#${anchorOf(title)}`);
  return { path: 'docs/generated/matrix.md', text: `${[overview, ...tables].join('\n\n')}\n` };
}
