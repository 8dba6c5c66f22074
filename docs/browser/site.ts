/** The script of every page: the search, the filter of the matrix, and scenarios. */
import { h, render } from 'preact';
import { addMatrixFilter } from './matrix-filter.ts';
import { Search } from './search.ts';
import { Player } from './simulator/player.ts';

const toolbar = document.querySelector('.tsd-toolbar-contents');
if (toolbar) {
  const place = document.createElement('div');
  place.className = 'site-search';
  toolbar.querySelector('.title')!.after(place);
  render(h(Search, {}), place);
  toolbar.querySelector('#tsd-search-trigger')?.setAttribute('aria-label', 'Search the code');
  toolbar.querySelector('#tsd-search-trigger')?.setAttribute('title', 'Search the code');
}

for (const place of document.querySelectorAll<HTMLElement>('[data-scenario]')) {
  place.replaceChildren();
  render(h(Player, { fixed: place.dataset.scenario || undefined }), place);
}

const matrix = document.querySelector<HTMLElement>('.matrix');
if (matrix) addMatrixFilter(matrix);

// What scrolls sideways must be reachable by keyboard.
const resized = new ResizeObserver((entries) => {
  for (const { target } of entries)
    if (target.scrollWidth > target.clientWidth) target.setAttribute('tabindex', '0');
});
for (const each of document.querySelectorAll('.tsd-typography :is(pre, table)')) resized.observe(each);
