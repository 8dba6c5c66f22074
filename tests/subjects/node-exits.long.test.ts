/**
 * Goal    each exit of a node gets an entry, also if no case asks for that node; an exit that the runner has
 *         caused or permitted gets none.
 * Method  cases that always pass run on two small nodes, of which the test lets one panic.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { launchAdapter } from '../../adapters/launch/launch-adapter.ts';
import { isListening } from '../../adapters/tcp/discover.ts';
import { defineCase } from '../../conformance/case.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import { simRun } from '../support/sim-run.ts';
import { smallNode, watchedCommands } from '../support/small-node.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const cwd = folderOfFile('ktck-exits-');
writeFileSync(join(cwd, 'node.cjs'), smallNode);

const exit = 'ended with code 2 (panic: planted)';
const envOf = (nodeId) => JSON.parse(readFileSync(join(cwd, `node-${nodeId}`), 'utf8'));

/** Lets the second broker panic, whose id is 1, and waits until its port is closed. */
async function panic(nodeId = 2) {
  const { pid, KTCK_PORT_CLIENT } = envOf(nodeId);
  const address = { host: '127.0.0.1', port: Number(KTCK_PORT_CLIENT) };
  process.kill(pid, 'SIGUSR2');
  await expect.poll(() => isListening(address), { timeout: 30_000 }).toBe(false);
}

const passing = (name, steps, more = {}) =>
  defineCase({
    id: `exits/${name}`,
    why: 'It asks for no node.',
    checks: ['META-020'],
    nodes: 2,
    destructive: true,
    ...more,
    async run(context) {
      await steps?.(context);
      context.expect('META-020', 0, 'a constant').equals(0);
    },
  });

async function open(options) {
  const adapter = launchAdapter({ control: ['restart', 'kill', 'dataDir'], sizes: [2], ...options });
  const opening = { seed: 1, allowRemote: [], workDirectory: cwd, progress: () => undefined };
  const subject = await adapter.open('file:ktck.subject.yaml', opening);
  onTestFinished(() => subject.stop());
  return { ...subject, openAnother: undefined };
}

const run = async (subject, cases, listener = {}, options = {}) =>
  (await simRun(subject, cases, listener, { openReference: undefined, ...options })).results;

/** Returns the subject with a panic between the last case and the end of its cluster. */
function panickingAtEnd(subject) {
  let hasEnded = false;
  const settle = async () => {
    if (hasEnded) await panic();
    hasEnded = false;
    await subject.exits.settle();
  };
  const ended = () => {
    hasEnded = true;
  };
  return [{ ...subject, exits: { ...subject.exits, settle } }, { ended }];
}

const launch = { argv: [process.execPath, 'node.cjs'], cwd };

describe.each([
  ['launch', { launch }],
  ['commands', { commands: watchedCommands(cwd) }],
  ['commands and reuse', { commands: watchedCommands(cwd), reuse: true }],
])('with %s', (_, starter) => {
  test('a panic at the end of a case that passes is a crash', async () =>
    expect(await run(await open(starter), [passing('a', () => panic())])).toMatchObject([
      { verdict: 'crash', ending: { exit } },
    ]));

  test('a panic just before a restart is a crash', async () => {
    const steps = ({ cluster }) => panic().then(() => cluster.restart(1, 'clean'));
    expect(await run(await open(starter), [passing('a', steps)])).toMatchObject([
      { verdict: 'crash', ending: { exit } },
    ]);
  });

  test('a panic after the last case is a crash of unknown cause, with one result', async () => {
    const judged = [];
    const [subject, listener] = panickingAtEnd(await open(starter));
    await run(subject, [passing('a')], { ...listener, judged: (result) => judged.push(result) });
    expect(judged).toMatchObject([{ verdict: 'crash', ending: { exit, suspects: ['exits/a'] } }]);
  });

  test('stops and kills by the runner are no crash', async () => {
    const steps = async ({ cluster }) => {
      await cluster.restart(0, 'clean');
      await cluster.restart(1, 'kill');
      await cluster.stop(0, 'kill');
    };
    const results = await run(await open(starter), [passing('a', steps)]);
    expect(results).toMatchObject([{ verdict: 'pass' }]);
  });
});

/** Does the work, and then waits for a state that never comes. */
const waitingAfter = (work) => async (context) => {
  await work(context);
  for (;;) await context.client.sleep(10);
};

test('an exit ends a waiting case, and the next case passes on a new cluster', async () => {
  const cases = [
    passing(
      'a',
      waitingAfter(() => panic()),
    ),
    passing('b'),
  ];
  const results = await run(await open({ launch }), cases);
  expect(results.map(({ caseId, verdict }) => `${caseId} ${verdict}`).sort()).toEqual([
    'exits/a crash',
    'exits/b pass',
  ]);
});

test('the exit of a controller is a crash', async () => {
  const cases = [
    passing(
      'a',
      waitingAfter(() => panic(3)),
    ),
  ];
  expect(await run(await open({ launch, controllers: [1] }), cases)).toMatchObject([
    { verdict: 'crash', reason: `node 3 has ended by itself: ${exit}` },
  ]);
});

test.each([
  [timeIsUp, ['crash']],
  [undefined, []],
])('if the run ends with the reason %j, a case that has met a panic leaves %j', async (reason, verdicts) => {
  const end = new AbortController();
  const steps = async () => {
    await panic();
    end.abort(reason);
    await new Promise(() => undefined);
  };
  const subject = await open({ commands: watchedCommands(cwd) });
  const results = await run(subject, [passing('a', steps)], {}, { signal: end.signal });
  expect(results.map(({ verdict }) => verdict)).toEqual(verdicts);
});

const untilEnded = async ({ client, cluster }) => {
  await panic();
  while (await cluster.isAlive(1)) await client.sleep(10);
  await client.sleep(10);
};

test.each([
  ['has made a disk fail', {}, ({ cluster }) => cluster.failDirectory(1, 0)],
  ['may crash a node', { mayCrash: true }, () => undefined],
])('a case that %s judges an exit itself, and its result lists the exit', async (_, more, before) => {
  const steps = async (context) => {
    await before(context);
    await untilEnded(context);
  };
  expect(await run(await open({ launch }), [passing('a', steps, more)])).toMatchObject([
    { verdict: 'pass', excusedEvents: [{ event: `node 1 ${exit}` }] },
  ]);
});

test('a failed disk of another node does not excuse an exit', async () => {
  const steps = (context) => context.cluster.failDirectory(0, 0).then(() => untilEnded(context));
  expect(await run(await open({ launch }), [passing('a', steps)])).toMatchObject([{ verdict: 'crash' }]);
});

test("an exit during a user's own case is a crash", async () =>
  expect(await run(await open({ launch }), [passing('a', untilEnded, { id: 'own/a' })])).toMatchObject([
    { verdict: 'crash' },
  ]));

describe('a node that does not start again', () => {
  const script = 'if [ -e "$KTCK_DATA_DIR/broken" ]; then echo panic: at start; exit 3; fi; exec "$@"';
  const refusing = { launch: { cwd, argv: ['sh', '-c', script, 'sh', ...launch.argv] } };
  const stop = async ({ cluster }) => {
    await cluster.stop(1, 'kill');
    writeFileSync(join(envOf(2).KTCK_DATA_DIR, 'broken'), '');
  };

  test('is no crash if the case expects that', async () => {
    const steps = async (context) => {
      await stop(context);
      await expect(context.cluster.start(1)).rejects.toThrow('at start');
    };
    expect(await run(await open(refusing), [passing('a', steps)])).toMatchObject([{ verdict: 'pass' }]);
  });

  test('is a crash if the runner starts it after the steps of the case', async () => {
    const subject = await open(refusing);
    const isHeldAfter = async () => void (await subject.call('node.start', { node: 1 }));
    const debugging = () => ({ isHeldAfter, haltsAt: () => false });
    expect(await run(subject, [passing('a', stop)], {}, { debugging })).toMatchObject([
      { verdict: 'crash', ending: { exit: 'ended with code 3 (panic: at start)' } },
    ]);
  });
});

test('a panic on a cluster that no case has used gets an entry too', async () => {
  const subject = await open({ launch, control: ['kill', 'config'] });
  let panicked = Promise.resolve();
  const settle = async () => {
    await panicked;
    await subject.exits.settle();
  };
  const opened = () => {
    panicked = panic();
  };
  // The version probe needs a cluster without settings.
  const probe = { isDone: false, runOn: async () => undefined, failed: [], answered: [], leftovers: [] };
  const cases = [passing('a', undefined, { config: { 'num.partitions': '2' } })];
  expect(
    await run({ ...subject, exits: { ...subject.exits, settle } }, cases, { opened }, { probe }),
  ).toMatchObject([{ verdict: 'crash', reason: expect.stringContaining('on which no case was running') }]);
});

test('a panic that no case follows keeps the run from passing', async () => {
  const subject = await open({ launch });
  let panicked = Promise.resolve();
  const settle = () => panicked.then(() => subject.exits.settle());
  const opened = () => {
    panicked = panic();
  };
  const probe = { isDone: false, runOn: async () => undefined, failed: [], answered: [], leftovers: [] };
  const { stoppedEarly } = await simRun(
    { ...subject, exits: { ...subject.exits, settle } },
    [passing('a', undefined, { since: '99.0' })],
    { opened },
    { openReference: undefined, probe },
  );
  expect(stoppedEarly).toBe(`node 1 of an unused cluster has ended by itself: ${exit}`);
});

test('a panic under the version probe is a crash, although its case passes afterwards', async () => {
  const probe = new VersionProbe();
  const definition = passing('a');
  probe.runOn = async () => {
    await panic();
    const ending = { kind: 'gone', how: 'crash', node: 1, message: 'node 1 does not listen' };
    probe.loss = ending.message;
    probe.failed.push({ definition, axis: {}, trace: { observations: [], counters: {}, ending } });
  };
  expect(await run(await open({ launch }), [definition], {}, { probe })).toMatchObject([
    { verdict: 'crash', ending: { exit }, otherAttempts: [{ verdict: 'pass' }] },
  ]);
});
