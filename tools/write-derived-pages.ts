/** Writes the derived pages into `docs/generated`, where git ignores them. The build of the package runs it. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { collectLedger } from '../conformance/ledger/collect.ts';
import { derivedPages } from './derived-pages.ts';

const root = join(import.meta.dirname, '..');
const pages = await derivedPages(root, await collectLedger(root));
const products = join(root, 'docs/generated/products');
rmSync(products, { recursive: true, force: true });
mkdirSync(products);
for (const { path, text } of pages) writeFileSync(join(root, path), text);
