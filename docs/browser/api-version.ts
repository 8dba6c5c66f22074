/**
 * Lets the reader choose a version of an API, and hides the fields and remarks that belong to other versions.
 */
import { render } from 'preact';
import { h } from '../../conformance/reports/html/element.ts';

const versionsOf = (element: HTMLElement): string[] => element.dataset.versions!.split(' ');

export function addVersionChooser(place: HTMLElement): void {
  const show = (version: string): void => {
    for (const each of document.querySelectorAll<HTMLElement>('span[data-versions]')) {
      const target = each.matches('.field') ? each.closest('tr')! : each;
      target.hidden = version !== 'all' && !versionsOf(each).includes(version);
    }
  };
  const onChange = (event: Event): void => show((event.target as HTMLSelectElement).value);
  const value = place.dataset.chosen!;
  const options = [...versionsOf(place), 'all'].map((version) => h('option', { value: version }, version));
  place.replaceChildren();
  render(h('label', {}, ['Show the fields of version ', h('select', { value, onChange }, options)]), place);
  show(value);
}
