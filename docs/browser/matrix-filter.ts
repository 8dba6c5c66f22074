/** Filters the tables of the matrix: by product, by chapter, and to the rows in which the chosen products differ. */
import { render } from 'preact';
import { h } from '../../conformance/reports/html/element.ts';

/** Marks that are a verdict; the others say that there is none. */
const verdicts = ['✓', '✗', 'K', '!'];

export function addMatrixFilter(matrix: HTMLElement): void {
  const tables = [...matrix.querySelectorAll('table')];
  const headings = [...matrix.querySelectorAll('h2')];
  const products = [...tables[0]!.rows[0]!.cells].slice(1).map((cell) => cell.textContent);
  const form = document.createElement('form');
  const status = document.createElement('p');

  const apply = (): void => {
    const chosen = new FormData(form);
    const columns = new Set(chosen.getAll('product').map(Number));
    const counts = tables.map((table, at) => {
      const isChosen = ['', String(at)].includes(String(chosen.get('chapter')));
      const shown = isChosen ? filterRows(table, columns, chosen.has('differences')) : 0;
      table.hidden = shown === 0;
      headings[at]!.hidden = shown === 0;
      return shown;
    });
    status.textContent = `${counts.reduce((sum, count) => sum + count)} requirements`;
  };

  const box = (name: string, value: number, label: string, checked: boolean) =>
    h('label', {}, [h('input', { type: 'checkbox', name, value, checked }), ` ${label}`]);
  const options = headings.map((heading, value) => h('option', { value }, heading.textContent));
  render(
    [
      h('fieldset', {}, [
        h('legend', {}, 'Products'),
        products.map((name, at) => box('product', at + 1, name, true)),
      ]),
      h('label', {}, [
        'Chapter ',
        h('select', { name: 'chapter' }, [h('option', { value: '' }, 'all'), options]),
      ]),
      box('differences', 1, 'only where the verdicts differ', false),
    ],
    form,
  );
  form.className = 'matrix-filter';
  form.addEventListener('change', apply);
  status.setAttribute('role', 'status');
  matrix.before(form, status);
  apply();
}

/** Returns how many rows are left. */
function filterRows(table: HTMLTableElement, columns: ReadonlySet<number>, onlyDifferences: boolean): number {
  for (const row of table.rows) {
    const cells = [...row.cells].slice(1);
    for (const cell of cells) cell.hidden = !columns.has(cell.cellIndex);
    const marks = cells.filter((cell) => !cell.hidden && verdicts.includes(cell.textContent));
    row.hidden =
      onlyDifferences && row.rowIndex > 0 && new Set(marks.map((cell) => cell.textContent)).size < 2;
  }
  return [...table.tBodies[0]!.rows].filter((row) => !row.hidden).length;
}
