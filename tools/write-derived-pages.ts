/**
 * Writes the pages of the products into `docs/generated/products`, where git ignores them. The build of the
 * package runs it.
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { productPages } from '../conformance/reports/traceability/product-page.ts';
import { publishedLedger } from './products/published-ledger.ts';

const root = join(import.meta.dirname, '..');
const pages = productPages(await publishedLedger(root));
const products = join(root, 'docs/generated/products');
rmSync(products, { recursive: true, force: true });
mkdirSync(products);
for (const { path, text } of pages) writeFileSync(join(root, path), text);
