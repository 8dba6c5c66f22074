/**
 * The pages in `docs/generated` that follow from committed data. They are built for the site and the package, and are not committed.
 *
 * Shape   a committed page links to the section about such a page in `docs/generated/README.md`, so that no link of a clone is dead.
 *         On the site that link leads to the page itself.
 */
import {
  readRecordings,
  recordingsPage,
  zkRecordingsFolder,
} from '../conformance/campaigns/recording/page.ts';
import { matrixPage } from '../conformance/ledger/matrix.ts';
import type { Ledger } from '../conformance/ledger/model.ts';
import { productPages } from '../conformance/ledger/product-page.ts';
import { ambiguitiesPage, type Page } from '../conformance/ledger/render.ts';
import { clientsPage } from './clients/clients-page.ts';
import { readFields } from './mutants/score/field-record.ts';
import { fieldsPage } from './mutants/score/fields-page.ts';
import { operationsPage } from './operations-page.ts';
import { faultsPage } from './products/faults-page.ts';

const page = (name: string, text: string): Page => ({ path: `docs/generated/${name}.md`, text });

export async function derivedPages(root: string, ledger: Ledger): Promise<Page[]> {
  return [
    ...productPages(ledger),
    page('clients', clientsPage(ledger)),
    ambiguitiesPage(ledger),
    page('adapter-operations', await operationsPage(root)),
    page('response-fields', fieldsPage(readFields())),
    page('recordings', recordingsPage(readRecordings(root), readRecordings(root, zkRecordingsFolder))),
  ];
}

/** The two summaries of the verdicts that are committed, because the README links to them. */
export const committedResults = (ledger: Ledger): Page[] =>
  [matrixPage(ledger), page('faults', faultsPage(ledger))].map(({ path, text }) => ({
    path,
    text: text.replace(/\]\((products|clients)[/.][^)]*\)/g, '](README.md#$1)'),
  }));

/** Markdown for the site, whose links lead to the derived pages themselves. The matrix lists the pages of the products. */
export const withDirectLinks = (text: string): string =>
  text.replace(
    /(?<=generated\/)README\.md#([\w-]+)/g,
    (_, name) => `${name === 'products' ? 'matrix' : name}.md`,
  );
