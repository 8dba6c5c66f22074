/**
 * The style and the script of timelines. A click on a step opens its frames; one on a time opens a node's
 * output there.
 */
export const timelineStyle = `
.timeline { margin:.4rem 0 1rem; --tone:var(--soft); } .timeline > summary { overflow-wrap:anywhere; }
.timeline .write, .timeline .state { --tone:var(--good); } .timeline .role { --tone:var(--link); }
.timeline .fault, .timeline .exit, .timeline .down { --tone:var(--ink); }
.timeline .refusal, .timeline .disturbed { --tone:var(--warn); } .timeline .contradiction { --tone:var(--bad); }
.lanes { display:block; width:100%; min-width:52rem; font-size:12px; }
.lanes text { fill:var(--ink); } .lanes .name { font-size:13px; font-weight:600; }
.lanes .time { fill:var(--soft); text-anchor:middle; }
.lanes .rule { stroke:var(--line); } .lanes .tick { stroke-dasharray:2 3; } .lanes .life { stroke:var(--bar-calm); stroke-width:2; }
.band rect { fill:color-mix(in srgb, var(--tone) 18%, var(--card)); } .band text { fill:var(--tone); font-weight:600; }
.band.disturbed rect { fill:color-mix(in srgb, var(--bar-warn) 35%, var(--card)); }
.lanes .link, .lanes .window { fill:none; stroke:var(--bad); stroke-width:1.6; stroke-linejoin:round; } .lanes .link { stroke-dasharray:5 4; }
.step { cursor:pointer; text-anchor:middle; } .step circle, .point { fill:var(--tone); }
.step .ordinal { fill:var(--card); font-weight:700; }
.step .ring { fill:var(--card); stroke:var(--bad); stroke-width:2; } .step.noticed .ring { stroke:var(--soft); }
.legend { display:flex; flex-wrap:wrap; gap:.1rem 1.1rem; margin:.4rem 0 .8rem; color:var(--soft); font-size:.8rem; }
.legend i { display:inline-block; width:1.3rem; height:.7rem; margin-right:.35rem; border-radius:3px; background:color-mix(in srgb, var(--tone) 18%, var(--card)); }
.legend i.disturbed { background:color-mix(in srgb, var(--bar-warn) 35%, var(--card)); }
.legend i.contradiction { height:.35rem; background:none; border-top:2px dashed var(--bad); border-radius:0; }
.account { list-style:none; padding:0; margin:0 0 .8rem; font-size:.94rem; }
.account > li > details > summary { display:grid; grid-template-columns:1.4rem 4.2rem 1fr; gap:.7rem; align-items:baseline; padding:.12rem .3rem; border-radius:6px; overflow-wrap:anywhere; }
.account > li > details > summary:hover, .account > li > details[open] > summary { background:var(--calm-back); }
.account > li > details > :not(summary) { margin:.3rem 0 .3rem 2.4rem; align-items:baseline; }
.account summary i { background:var(--tone); color:var(--card); border-radius:50%; text-align:center; font:700 .75rem/1.4rem system-ui, sans-serif; }
.account .times { text-align:right; font-variant-numeric:tabular-nums; }
.records { font-size:.88rem; } .records td, .records tbody th { padding-block:.2rem; }
.records .wrong code { color:var(--bad); background:var(--bad-back); font-weight:700; padding:.1rem .3rem; margin-left:-.3rem; border-radius:4px; }
pre.events { max-height:none; white-space:pre-wrap; overflow-wrap:anywhere; } pre.events span { display:block; padding-left:3ch; text-indent:-3ch; }
pre.output { position:relative; }
`;

export const timelineScript = `
function showOutput(source) {
  const outputs = [...source.closest('.failure').querySelectorAll('[data-output]')];
  const output = outputs.find((each) => each.dataset.output === source.dataset.lane);
  if (!output) return;
  const pre = output.querySelector('pre'), lines = pre.textContent.split(/(?<=\\n)/);
  const at = Math.max(0, lines.findLastIndex((line) => Math.round(parseFloat(line) * 1000) <= source.dataset.ms));
  const mark = document.createElement('mark');
  mark.textContent = lines[at];
  pre.replaceChildren(lines.slice(0, at).join(''), mark, lines.slice(at + 1).join(''));
  output.open = true;
  pre.scrollTop = mark.offsetTop - pre.clientHeight / 2;
  output.scrollIntoView({ block: 'nearest' });
  pre.focus({ preventScroll: true });
}
function showStep(step) {
  const item = step.closest('.timeline').querySelector('.account').children[step.dataset.step];
  const all = [...item.querySelectorAll('details')];
  all[0].open = all.at(-1).open = true;
  item.scrollIntoView({ block: 'nearest' });
}
document.addEventListener('click', ({ target }) => {
  if (target.closest('[data-step]')) showStep(target.closest('[data-step]'));
  if (target.closest('[data-ms]')) showOutput(target.closest('[data-ms]'));
});
`;
