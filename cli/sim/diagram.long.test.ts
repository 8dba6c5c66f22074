import { expect, test } from 'vitest';
import { spaceTimeDiagram } from './diagram.ts';

const message = {
  from: 1,
  to: 2,
  sentMs: 120,
  arrivesMs: 122,
  api: 'Fetch',
  isRequest: false,
  sizeBytes: 500,
};
const svg = spaceTimeDiagram({
  plan: { brokers: 3, mode: 'kraft' },
  title: 'records <up to> 3 & more',
  fromMs: 100,
  untilMs: 1_100,
  entries: [
    { atMs: 50, event: 'too early' },
    { atMs: 130, event: 'node 2 is paused' },
  ],
  faults: [{ kind: 'pause', node: 2, fromMs: 130, untilMs: 5_000 }],
  messages: [message, { ...message, sentMs: 140, arrivesMs: Number.POSITIVE_INFINITY }],
});

test('shows each node, messages, faults and events of the time', () => {
  for (const name of ['broker 1', 'broker 3', 'controller', 'clients'])
    expect(svg).toContain(`>${name}</text>`);
  expect(svg.match(/class="response"/g)).toHaveLength(1);
  expect(svg.match(/class="lost"/g)).toHaveLength(1);
  expect(svg).toContain('<title>pause from 130 to 5000 ms</title>');
  expect(svg).toContain('130 ms  node 2 is paused');
  expect(svg).not.toContain('too early');
  expect(svg).toContain('records &lt;up to&gt; 3 &amp; more');
  expect(svg).not.toMatch(/NaN|undefined|Infinity/);
});
