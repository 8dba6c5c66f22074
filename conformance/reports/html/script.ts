/**
 * The report's own script: routes by the hash, keeps the reader's place, filters lists, copies commands.
 * Without it every page is simply shown below the other.
 */
export const script = `
const main = document.querySelector('main');
const base = document.title;
function parsed(page) {
  if (page.tagName !== 'NOSCRIPT') return page;
  page.insertAdjacentHTML('afterend', page.textContent);
  const section = page.nextElementSibling;
  page.remove();
  section.hidden = true;
  for (const box of section.querySelectorAll('.filters')) addFilters(box);
  return section;
}
function route() {
  const [path, search] = decodeURI(location.hash.slice(1) || '/').split('?');
  const found = parsed([...main.children].find((page) => page.dataset.route === path) || main.children[0]);
  for (const page of main.querySelectorAll('.page')) page.hidden = page !== found;
  const top = '/' + (found.dataset.route.split('/')[1] || '');
  for (const link of document.querySelectorAll('nav a')) {
    if (link.getAttribute('href') === '#' + top) link.setAttribute('aria-current', 'page');
    else link.removeAttribute('aria-current');
  }
  const title = found.querySelector('h2');
  document.title = title.textContent + ' · ' + base;
  if (search !== undefined) { const field = found.querySelector('input'); if (field) { field.value = search; field.dispatchEvent(new Event('input')); } }
  if (routed) { title.focus({ preventScroll: true }); scrollTo(0, 0); }
  const runs = [...found.querySelectorAll('details[data-axes]')];
  const named = runs.find((run) => run.dataset.axes === search);
  if (named) { for (const run of runs) run.open = run === named; if (named !== runs[0]) named.scrollIntoView(); }
  if (history.state) scrollTo(0, history.state.top);
  routed = true;
}
// The browser would restore the place while another page is still shown, so each entry of the history keeps it.
history.scrollRestoration = 'manual';
const keepPlace = () => history.replaceState({ top: scrollY }, '');
addEventListener('scrollend', keepPlace);
addEventListener('click', (event) => { if (event.target.closest('a')) keepPlace(); });
let routed = false;
function addFilters(box) {
  const rows = [...box.parentElement.querySelectorAll('table.filtered tbody tr')];
  const field = box.querySelector('input'), found = box.querySelector('.found');
  const buttons = [...box.querySelectorAll('button')];
  let choice = '';
  const apply = () => {
    const words = field.value.toLowerCase().split(/\\s+/).filter(Boolean);
    let shown = 0;
    for (const row of rows) {
      const fits = (!choice || row.dataset.choice === choice) && words.every((word) => row.dataset.search.includes(word));
      row.hidden = !fits;
      if (fits) shown++;
    }
    found.textContent = shown === rows.length ? '' : shown + ' of ' + rows.length + ' shown';
  };
  field.addEventListener('input', apply);
  for (const button of buttons) button.addEventListener('click', () => {
    choice = button.dataset.choice;
    for (const other of buttons) other.setAttribute('aria-pressed', String(other === button));
    apply();
  });
}
document.addEventListener('click', async (event) => {
  const button = event.target.closest('.copy');
  if (!button) return;
  try { await navigator.clipboard.writeText(button.dataset.copy); button.textContent = 'Copied'; }
  catch { getSelection().selectAllChildren(button.previousElementSibling); button.textContent = 'Selected'; }
  setTimeout(() => { button.textContent = 'Copy'; }, 1500);
});
document.querySelector('.skip').addEventListener('click', (event) => {
  event.preventDefault();
  main.querySelector('.page:not([hidden]) h2').focus();
});
document.addEventListener('keydown', (event) => {
  if (event.key !== '/' || /INPUT|TEXTAREA/.test(event.target.tagName)) return;
  const field = main.querySelector('.page:not([hidden]) input');
  if (field) { event.preventDefault(); field.focus(); }
});
addEventListener('hashchange', route);
addEventListener('beforeprint', () => [...main.children].forEach(parsed));
route();
`;
