/** Tests that the seed alone decides what concurrent clients of the simulator see. */
import { expect, test, vi } from 'vitest';
import { killsCase } from '../../conformance/soak/soak-cases.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { allProfiles, repeating, simRun } from '../../tests/support/sim-run.ts';
import { openSimulated } from './reference-adapter.ts';

/** The operations of a short soak, on a machine whose clock moves by this much whenever it is read. */
async function operationsOfSoak(tickMs) {
  let nowMs = performance.now();
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += tickMs));
  const inner = await openSimulated(allProfiles);
  const operations = [];
  const call = (name, args) => {
    operations.push(`${inner.virtualMs()} ${name} ${JSON.stringify(args)}`);
    return inner.call(name, args);
  };
  const capabilities = new Set(['wire', 'time', 'restart', 'kill']);
  const soak = killsCase(1, { faults: 1, records: 50 });
  const { results } = await simRun({ ...inner, capabilities, call }, [soak]);
  vi.restoreAllMocks();
  expect(results).toMatchObject([{ verdict: 'pass', readBack: { faults: ['kill'] } }]);
  return operations;
}

test.each([0.1, 1, 30])(
  'a machine with %s ms for each step runs a soak as the fastest one does',
  async (tickMs) => {
    const command = repeating('adapters/reference/sim-handlers.long.test.ts');
    expect(await operationsOfSoak(tickMs), command).toEqual(await operationsOfSoak(0));
  },
);

test('a client that keeps waiting lets timers run', async () => {
  const subject = await openSimulated(allProfiles);
  await subject.call('cluster.start', { config: {} });
  let hasFired = false;
  setTimeout(() => (hasFired = true));
  for (let left = 1_000_000; left > 0 && !hasFired; left--) await subject.call('time.advance', { ms: 0 });
  expect(hasFired).toBe(true);
});

test.each(['clean', 'kill'])('a paused node stops (%s) and starts again', async (how) => {
  const subject = await openSimulated({ release: newestRelease });
  await subject.call('cluster.start', { nodes: 1, config: {} });
  await subject.call('node.pause', { node: 1 });

  expect(await subject.call('node.stop', { node: 1, how })).toHaveProperty('ok');
  expect(await subject.call('node.start', { node: 1 })).toHaveProperty('ok');
  await subject.stop();
});
