/** Filters the requirements of a chapter: by product, and to the rows in which the chosen products differ. */
import { render } from 'preact';
import { h } from '../../conformance/reports/html/element.ts';

/** Only these marks are compared; the others say that there is no verdict. */
const verdicts = ['✓', '✗', 'K', '!'];

/** The head of a column has a link to the product, and below it the dates of its results. */
const productOf = (head: HTMLElement): string => head.querySelector('a')!.textContent;

export function addMatrixFilter(matrix: HTMLElement): void {
  const table = matrix.querySelector('table')!;
  const heads = [...table.rows[0]!.cells].slice(1);
  const linked = heads.find((head) => `#${head.querySelector('[id]')?.id}` === location.hash);
  const form = document.createElement('form');
  const status = document.createElement('p');

  const apply = (): void => {
    const chosen = new FormData(form);
    const shown = filterRows(table, new Set(chosen.getAll('product').map(Number)), chosen.has('differences'));
    status.textContent = `Requirements shown: ${shown}`;
  };
  const showAll = (): void => {
    for (const each of form.querySelectorAll<HTMLInputElement>('[name=product]')) each.checked = true;
    apply();
  };

  const box = (name: string, value: number, label: string, checked: boolean) =>
    h('label', {}, [h('input', { type: 'checkbox', name, value, checked }), ` ${label}`]);
  render(
    [
      h('fieldset', {}, [
        h('legend', {}, 'Products'),
        heads.map((head) => box('product', head.cellIndex, productOf(head), (linked ?? head) === head)),
        h('button', { type: 'button', onClick: showAll }, 'Show all'),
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

/** Hides the other columns and rows, and returns how many requirements are left. */
function filterRows(table: HTMLTableElement, columns: ReadonlySet<number>, onlyDifferences: boolean): number {
  for (const row of table.rows) {
    const cells = [...row.cells].slice(1);
    for (const cell of cells) cell.hidden = !columns.has(cell.cellIndex);
    const shown = cells.filter((cell) => !cell.hidden);
    const marks = verdicts.filter((mark) => shown.some((cell) => cell.textContent.startsWith(mark)));
    row.hidden = onlyDifferences && row.rowIndex > 0 && marks.length < 2;
  }
  return [...table.rows].slice(1).filter((row) => !row.hidden).length;
}
