/**
 * Goal    an exit at a start is excused only if ZooKeeper has refused the broker's registration.
 * Method  the reference in ZooKeeper mode is killed and started again. A script lets it die before it runs.
 */
import { expect, onTestFinished, test } from 'vitest';
import { launchAdapter } from '../../adapters/launch/launch-adapter.ts';
import { providedZooKeeper } from '../../adapters/launch/zookeeper-server.ts';
import { defineCase } from '../../conformance/case.ts';
import { excusedCountText } from '../../conformance/reports/excused-events.ts';
import { simRun } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const cwd = folderOfFile('ktck-registration-');

const restart = defineCase({
  id: 'exits/restart',
  why: 'It starts a killed broker again.',
  checks: ['META-020'],
  destructive: true,
  async run({ cluster, expect }) {
    await cluster.restart(cluster.nodes[0], 'kill');
    expect('META-020', 0, 'a constant').equals(0);
  },
});

/** Runs the case on a broker whose script runs `atSecondStart` before the second start of each cluster. */
async function resultWith(atSecondStart: string, control: string[]) {
  const script = `
    echo >>"$KTCK_DATA_DIR.starts"
    if [ $(wc -l <"$KTCK_DATA_DIR.starts") = 2 ]; then ${atSecondStart}; fi
    exec "$KTCK_NODEJS" "$KTCK_CLI" reference --mode zk --zookeeper "$KTCK_ZOOKEEPER" --data "$KTCK_DATA_DIR" \\
      --port "$KTCK_PORT_CLIENT" --config zookeeper.session.timeout.ms=6000`;
  const adapter = launchAdapter({
    launch: { cwd, argv: ['sh', '-c', script] },
    zookeeper: { launch: { cwd, argv: providedZooKeeper } },
    control,
  });
  const opening = { seed: 1, allowRemote: [], workDirectory: cwd, progress: () => undefined };
  const subject = await adapter.open('file:ktck.subject.yaml', opening);
  onTestFinished(() => subject.stop());
  const claims = { profiles: ['protocol'], release: '3.9.2' };
  return (await simRun(subject, [restart], {}, { openReference: undefined, claims })).results[0];
}

test.each([
  ['kill -SEGV $$', ['kill']],
  ['kill -SEGV $$', ['kill', 'partition']],
  ['exit 1', ['kill', 'partition']],
])(
  'a broker that runs "%s" before it has reached ZooKeeper has crashed, with %j',
  async (death, control) => {
    const result = await resultWith(death, control);
    expect(result.verdict).toBe('crash');
    expect(result.excusedEvents).toBeUndefined();
  },
  120_000,
);

test('a broker that exits after a refusal is started again, and its exit is listed', async () => {
  const result = await resultWith(':', ['kill', 'partition']);
  expect(result).toMatchObject({
    verdict: 'pass',
    excusedEvents: [
      {
        event: expect.stringContaining('node 1 at its start ended'),
        cause: expect.stringContaining('ZooKeeper had refused to create /brokers/ids/1'),
      },
    ],
  });
  expect(excusedCountText([result])).toMatch(/^1 event /);
}, 120_000);
