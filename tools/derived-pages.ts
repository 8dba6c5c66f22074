/**
 * The pages in `docs/generated` that follow from committed data.
 *
 * Shape   `npm run update` writes them, except the pages of the products, which are built only for the site
 *         and the package.
 */

import { matrixPage } from '../conformance/reports/traceability/matrix.ts';
import type { Ledger } from '../conformance/reports/traceability/model.ts';
import { ambiguitiesPage, type Page } from '../conformance/reports/traceability/render.ts';
import {
  readRecordings,
  recordingsPage,
  zkRecordingsFolder,
} from '../conformance/runner/node-traffic/page.ts';
import { clientsPage } from './clients/clients-page.ts';
import { readFields } from './mutants/score/field-record.ts';
import { fieldsPage } from './mutants/score/fields-page.ts';
import { operationsPage } from './operations-page.ts';
import { faultsPage } from './products/faults-page.ts';

const page = (name: string, text: string): Page => ({ path: `docs/generated/${name}.md`, text });

export async function derivedPages(root: string, ledger: Ledger): Promise<Page[]> {
  return [
    page('clients', clientsPage(ledger)),
    ambiguitiesPage(ledger),
    page('adapter-operations', await operationsPage(root)),
    page('response-fields', fieldsPage(readFields())),
    page('recordings', recordingsPage(readRecordings(root), readRecordings(root, zkRecordingsFolder))),
  ];
}

/**
 * The two summaries of the verdicts as they are committed: without links to the pages of the products, which
 * a clone lacks.
 */
export const committedResults = (ledger: Ledger): Page[] =>
  [matrixPage(ledger), page('faults', faultsPage(ledger))].map(({ path, text }) => ({
    path,
    text: text.replace(/\[([^\]]*)\]\(products\/[^)]*\)/g, '$1'),
  }));
