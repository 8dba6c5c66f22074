/**
 * The page of a requirement, as the site shows it: it also links to its scenarios, and has the verdict of
 * each product.
 *
 * Shape   Markdown in, Markdown out; any other page passes unchanged.
 */
import { basename } from 'node:path';
import { requirementsOfLines } from '../../conformance/reports/traceability/case-line.ts';
import type { Ledger, Product } from '../../conformance/reports/traceability/model.ts';
import { productName, productPath } from '../../conformance/reports/traceability/product-page.ts';
import { flowed } from '../../conformance/reports/traceability/render.ts';
import { scenarios } from '../simulator/scenarios/index.ts';

const stateTexts: Readonly<Record<string, string>> = {
  'covered-pass': 'met',
  'covered-fail': 'violated',
  'covered-warn': 'SHOULD violated',
  'known-fault': 'known bug',
  untestable: 'skipped',
  excluded: 'does not apply',
  'not-selected': 'not run',
};

/** The state of a requirement in the words of the matrix. */
export const stateText = (state: string): string => stateTexts[state] ?? state;

/** Links to the scenarios in which the reader can switch the requirement off. */
export const scenarioLinks = (id: string): string[] =>
  scenarios
    .filter(({ rule }) => rule?.mutant.startsWith(`${id}-`))
    .map((scenario) => `[${scenario.title}](page:simulator#scenario=${scenario.id})`);

const reasons = new WeakMap<Product, ReadonlyMap<string, string | undefined>>();

/** Says why a product has no verdict on a requirement, if its results have a reason. */
function reasonOf(product: Product, id: string): string | undefined {
  const read = (): Map<string, string | undefined> =>
    new Map(requirementsOfLines(product.verdicts.cases ?? {}).map((each) => [each.id, each.reason]));
  return reasons.getOrInsertComputed(product, read).get(id);
}

/** Formats the verdict of one product, with a link to its evidence. */
function verdictLine(product: Product, id: string, page: string): string {
  const { verdicts, stale } = product;
  const state = verdicts.requirements[id]!;
  const anchor = verdicts.failures.some(({ requirement }) => requirement === id) ? `#${id}` : '';
  const reason = ['untestable', 'undecided'].includes(state) && reasonOf(product, id);
  const age = state !== 'not-selected' && stale?.requirements.has(id) ? ', older than a case' : '';
  const link = page === 'clients' ? 'page:clients' : `../${productPath(product)}${anchor}`;
  return `- [${productName(verdicts)}](${link}): **${stateText(state)}**${age}${reason ? ` (${flowed(reason)})` : ''}`;
}

function verdictsText({ products, clients, cases, libraryStates }: Ledger, id: string): string {
  const ofLibrary = libraryStates?.get(id);
  if (ofLibrary !== undefined)
    return `- The reference: **${stateText(ofLibrary)}**, in \`ktck run builtin:library --req ${id}\` when this site was built

Only cases without a broker check it, so no other product has a verdict.`;
  if (!cases.some(({ checks }) => checks.includes(id)))
    return 'No case checks it, so no product has a verdict.';
  const linesOf = (some: readonly Product[], page: string): string[] =>
    some.filter(({ verdicts }) => id in verdicts.requirements).map((each) => verdictLine(each, id, page));
  const lines = [...linesOf(products, 'products'), ...linesOf(clients, 'clients')];
  return lines.join('\n') || 'It is newer than the published results.';
}

/** The page for the site; `path` is its path in the clone. */
export function requirementPageForSite(ledger: Ledger, path: string, text: string): string {
  if (!path.startsWith('docs/generated/requirements/')) return text;
  const id = basename(path, '.md');
  const examples = scenarioLinks(id).map((link) => `- Example: ${link}\n`);
  const page = text.replace('\n## Cases\n', (heading) => `${examples.join('')}${heading}`);
  return `${page}\n## Last verdicts\n${verdictsText(ledger, id)}\n`;
}
