import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { requirementIds } from '../../../spec/requirements/index.ts';
import { ScriptedCluster } from '../../acknowledged/scripted-cluster.ts';
import type { Subject } from '../../driver/subject/operations.ts';
import type { Suspicion } from '../../timeline/focus.ts';
import { factsOfWait, timelineOf } from '../../timeline/timeline.ts';
import { parts } from './parts.ts';
import { rules } from './rules.ts';
import { suggestionFor } from './suggestion.ts';

const loss = { requirement: 'ACK-002', consequence: 'lost' } as const;
const stall = { requirement: 'GUA-064', consequence: 'stall', exchanges: [[]] } as const;

function entryOf(cluster: ScriptedCluster, suspicion: Suspicion) {
  const { facts } = timelineOf(cluster, [suspicion], true).accounts[0]!.account;
  return { facts, ...suggestionFor({ ...suspicion, facts }, { profiles: ['isr'] }) };
}

/** Node 1 leads, is cut off with a write, and returns after node 2 has acknowledged offset 0. */
async function afterFailover(subject: Partial<Subject> = {}): Promise<ScriptedCluster> {
  const cluster = new ScriptedCluster(subject);
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.receives(1, 't', 'unreplicated');
  cluster.leads(2, 't', 1, [2, 3]);
  cluster.acknowledges(2, 't', 0, 'a');
  await cluster.call('node.isolate', { node: 1, isCut: false });
  return cluster;
}

test('a leader that acknowledges while it is cut off suggests its ISR', async () => {
  const cluster = new ScriptedCluster();
  cluster.leads(1, 't', 0, [1, 2, 3]);
  await cluster.call('node.isolate', { node: 1, isCut: true });
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.acknowledges(2, 't', 0, 'b');
  expect(entryOf(cluster, loss).chapter).toBe('spec/text/24-isr.md');
});

test.each([
  ['fencing', 'its successor still runs', false],
  ['controllers', 'its successor was killed', true],
])(
  'a former leader that is elected from outside the ISR suggests %s if %s',
  async (mechanism, _, isKilled) => {
    const cluster = await afterFailover();
    if (isKilled) await cluster.call('node.stop', { node: 2, how: 'kill' });
    cluster.leads(1, 't', 2, [1]);
    cluster.acknowledges(1, 't', 0, 'b');
    expect(entryOf(cluster, loss)).toMatchObject({
      mechanism,
      facts: { leaderOutsideIsr: expect.stringContaining('[2, 3]') },
    });
  },
);

test('a former leader that serves its unreplicated record suggests truncation', async () => {
  const cluster = await afterFailover();
  cluster.serves(1, 't', 0, 'unreplicated');
  expect(entryOf(cluster, loss).check).toContain('truncation');
});

test('a stall takes its facts from the partition that lacks a replica', async () => {
  const cluster = await afterFailover();
  cluster.leads(2, 't', 1, [2, 3]);
  cluster.leads(2, 'busy', 1, [1, 2, 3]);
  for (let offset = 0; offset < 9; offset++) cluster.acknowledges(2, 'busy', offset, 'a');
  expect(entryOf(cluster, stall).check).toContain('truncation');
});

test('a stall after an exit names the exit, and suggests nothing', async () => {
  const lines = [];
  const cluster = await afterFailover({ clock: 'real', outputs: () => [{ node: 1, lines }] });
  lines.push({ atMs: performance.now(), text: 'ended with code 1', isExit: true });
  cluster.leads(2, 't', 1, [2, 3]);

  const { facts, mechanism } = entryOf(cluster, stall);
  expect(facts.exited).toBe('The process of node 1 has exited by itself: it ended with code 1.');
  expect(factsOfWait(cluster).exited).toBe(facts.exited);
  expect([facts.notRejoined, mechanism]).toEqual([undefined, undefined]);
});

test('a loss without telling facts suggests nothing', () => {
  const cluster = new ScriptedCluster();
  cluster.acknowledges(1, 't', 0, 'a');
  cluster.acknowledges(2, 't', 0, 'b');
  expect(entryOf(cluster, loss).mechanism).toBeUndefined();
});

test('no rule suggests an ISR to a design without one', () => {
  for (const { facts = [], violates = [''] } of rules) {
    const suspect = {
      ...loss,
      requirement: violates[0],
      facts: Object.fromEntries(facts.map((name) => [name, name])),
    };
    const { check, chapter } = suggestionFor(suspect, { profiles: ['protocol'] }) ?? {};
    expect(`${check} ${chapter}`).not.toMatch(/\bISR\b|24-isr/);
  }
});

test('the chapters, files and requirements of the tables exist', () => {
  const paths = Object.values(parts).flatMap(([, , chapter, code]) => [
    `spec/text/${chapter}`,
    `reference/${code}`,
  ]);
  expect(paths.filter((path) => !existsSync(new URL(`../../../${path}`, import.meta.url)))).toEqual([]);

  const named = rules.flatMap(({ violates = [] }) => violates);
  expect(named.filter((name) => !requirementIds.some((id) => id.startsWith(name)))).toEqual([]);
});
