/** The script of every page: the search, the filter of the matrix, the versions of an API, and scenarios. */
import { h, render } from 'preact';
import { addVersionChooser } from './api-version.ts';
import { addMatrixFilter } from './matrix-filter.ts';
import { Search } from './search.ts';
import { Player } from './simulator/player.ts';

const toolbar = document.querySelector('.tsd-toolbar-contents, .listing header');
if (toolbar) {
  const place = document.createElement('div');
  place.className = 'site-search';
  toolbar.querySelector('.title')!.after(place);
  render(h(Search, {}), place);
  // These keys would open the search of TypeDoc.
  const focusSearch = (event: KeyboardEvent): void => {
    const isShortcut = event.key === '/' || (event.key === 'k' && (event.ctrlKey || event.metaKey));
    if (!isShortcut || event.target instanceof HTMLInputElement) return;
    event.preventDefault();
    event.stopPropagation();
    place.querySelector('input')!.focus();
  };
  addEventListener('keydown', focusSearch, { capture: true });
}

function showPlayer(place: HTMLElement): void {
  place.replaceChildren();
  render(
    h(Player, { fixed: place.dataset.scenario || undefined, isPreview: 'preview' in place.dataset }),
    place,
  );
}

for (const place of document.querySelectorAll<HTMLElement>('[data-scenario]')) {
  const folded = place.closest('details');
  if (folded) folded.addEventListener('toggle', () => showPlayer(place), { once: true });
  else showPlayer(place);
}

const matrix = document.querySelector<HTMLElement>('.matrix[data-filter]');
if (matrix) addMatrixFilter(matrix);

const chooser = document.querySelector<HTMLElement>('.version-chooser');
if (chooser) addVersionChooser(chooser);

// What scrolls sideways must be reachable by keyboard.
const resized = new ResizeObserver((entries) => {
  for (const { target } of entries) {
    const fits = target.scrollWidth <= target.clientWidth;
    if (!fits) target.setAttribute('tabindex', '0');
    // In the next frame, because it changes the size that is being observed.
    if (target.matches('.matrix')) requestAnimationFrame(() => target.classList.toggle('fits', fits));
  }
});
for (const each of document.querySelectorAll('.tsd-typography :is(pre, table, .matrix)'))
  resized.observe(each);
