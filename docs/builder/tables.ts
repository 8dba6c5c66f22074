/** Prepares the tables of a finished page for narrow screens. `style.css` has their layout. */

/** About this number of characters fits across a phone. */
const WIDEST_NARROW_ROW = 40;

/** The matrix and the fields of a message have layouts of their own, and are matched with their `div`. */
const tablePattern = /(<div class="(?:matrix|fields)"[^>]*>\s*)?<table>.*?<\/table>/gs;
const rowPattern = /<tr>.*?<\/tr>/gs;

const textOf = (html: string): string => html.replace(/<[^>]+>|\n/g, '');

/** Gives each cell of a row except the first the heading of its column. */
function withLabels(row: string, headings: readonly string[]): string {
  let column = 0;
  return row.replace(/<td\b/g, (tag) => {
    const heading = headings[column++]!.replaceAll('"', '&quot;');
    return column === 1 || heading === '' ? tag : `${tag} data-label="${heading}"`;
  });
}

/**
 * Marks the tables that a narrow screen shows as lists: those that are too wide for it. A table that compares
 * figures in several right-aligned columns stays a table, and scrolls.
 */
export const withListTables = (html: string): string =>
  html.replace(tablePattern, (table, ownLayout: string | undefined) => {
    const heads = table.match(/<th\b.*?<\/th>/gs) ?? [];
    const hasFigures = heads.filter((head) => /^<th[^>]*right/.test(head)).length > 1;
    const isWide = table.match(rowPattern)?.some((row) => textOf(row).length > WIDEST_NARROW_ROW);
    if (ownLayout || hasFigures || !isWide) return table;

    const headings = heads.map(textOf);
    const labelled = heads.length > 2 ? table.replace(rowPattern, (row) => withLabels(row, headings)) : table;
    return `<div class="list-table">${labelled}</div>`;
  });
