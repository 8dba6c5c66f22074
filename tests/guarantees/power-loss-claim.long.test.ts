/**
 * Goal    the report says that records have survived a power loss only if the broker had to keep them, and a
 *         broker that claims to sync every write is held to that.
 * Method  the simulated reference refuses flush.messages. It syncs every write, or none.
 */
import { expect, test } from 'vitest';
import { limitedAdapter } from '../../adapters/reference/limited-adapter.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { durabilityOf } from '../../conformance/reports/durability.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { lineOf, seed, simRun } from '../support/sim-run.ts';

const suite = await loadSuite();

interface Broker {
  readonly claims: boolean;
  readonly syncs: boolean;
  readonly isAlone?: boolean;
}

async function run(ids: readonly string[], { claims, syncs, isAlone }: Broker) {
  const opening = { seed, allowRemote: [], workDirectory: '', progress: () => undefined };
  const limited = await limitedAdapter.open(
    `builtin:limited/refuses:flush.messages?brokers=${isAlone ? 1 : 3}`,
    opening,
  );
  const config = syncs ? { 'log.flush.interval.messages': '1' } : {};
  const subject: Subject = {
    ...limited,
    syncsEveryWrite: claims,
    capabilities: new Set(
      [...limited.capabilities, 'powerLoss'].filter((each) => !isAlone || each !== 'nodes'),
    ),
    call: (name, args) =>
      limited.call(
        name,
        name === 'cluster.start' ? { ...args, config: { ...args.config, ...config } } : args,
      ),
  };
  const { results } = await simRun(
    subject,
    suite.filter(({ id }) => ids.includes(id)),
  );
  return { results, durability: durabilityOf({ cases: results }) };
}

test('without the claim, a power loss that may take all records is not tested', async () => {
  const ids = ['log/killed', 'log/written-after-recovery', 'guarantees/lost-power'];
  const broker = { claims: false, syncs: false, isAlone: true };
  expect((await run(ids, broker)).durability?.state).toBe('not tested');

  const { durability } = await run([...ids, 'idempotence/restart'], broker);
  expect(durability?.text).toMatch(
    /^Acknowledged records survived\. After kill and restart: .* Whether records survive a power loss was not tested\.$/,
  );
}, 120_000);

test.for([
  ['log/killed', true],
  ['guarantees/lost-power', true],
  ['guarantees/lost-power', false],
] as const)(
  '%s holds the broker to its claim; on one node: %s',
  { timeout: 120_000 },
  async ([id, isAlone]) => {
    const syncing = await run([id], { claims: true, syncs: true, isAlone });
    expect(syncing.results.map(lineOf)).toEqual([`${id}: pass: undefined`]);
    expect(syncing.durability?.text).toMatch(/^Acknowledged records survived\. After .*power loss: /);

    const faulty = await run([id], { claims: true, syncs: false, isAlone });
    expect(faulty.results.map(({ verdict }) => verdict)).toEqual(['fail']);
    expect(faulty.durability?.state).toBe('lost');
  },
);
