/**
 * The table "Where each chapter is implemented". Its rows, titles and prefixes are generated; the folders are
 * kept as they are written there.
 *
 * Errors  throws if a chapter with code has no row, or if a row names a folder that does not exist.
 */
import { basename } from 'node:path';
import type { Chapter, Ledger } from '../conformance/reports/traceability/model.ts';
import { toursPath } from '../conformance/reports/traceability/tours.ts';

const tableBody = /(?<=^\| chapter \| folder .*\n\|[-|]+\n)(\|.*\n)+/m;

function rowOf(ledger: Ledger, { path, title, splices }: Chapter, rows: readonly string[]): string {
  const folders = rows.find((row) => row.includes(path))?.split(' | ')[1];
  if (folders === undefined) throw new Error(`Add a row with the folders of ${path} to ${toursPath}.`);
  for (const [, folder] of folders.matchAll(/`(.+?)`/g))
    if (!ledger.exists(`reference/${folder}`))
      throw new Error(`${toursPath} names reference/${folder}, which does not exist.`);
  const prefixes = new Set(splices.map(({ id }) => id.split('-')[0]));
  return `| [${basename(path).slice(0, 2)} ${title}](../../${path}) | ${folders} | ${[...prefixes].join(', ')} |\n`;
}

export function withChapterTable(guide: string, ledger: Ledger): string {
  const implemented = new Set(
    ledger.marks.filter(({ path }) => path.startsWith('reference/')).map(({ id }) => id),
  );
  const chapters = ledger.chapters.filter(({ splices }) => splices.some(({ id }) => implemented.has(id)));
  return guide.replace(tableBody, (body) =>
    chapters.map((chapter) => rowOf(ledger, chapter, body.split('\n'))).join(''),
  );
}
