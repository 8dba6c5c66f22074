/**
 * Tests that a proxy fails only by what the cluster behind it does not fail, and that the files of
 * `ktck init proxy` work.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownCommand } from '../../adapters/common/own-command.ts';
import { entriesOf } from '../../conformance/reports/entries.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import { faultyBroker } from '../../tests/support/faulty-broker.ts';
import { folderOfTest } from '../../tests/support/temporary-folder.ts';
import { proxyStarter } from '../init/starter.ts';
import { stepsFor } from '../subjects/additions.ts';
import { parseSubjectFile } from '../subjects/subject-file.ts';
import { runWithControl } from './upstream-control.ts';

const code = (api, to) => ({ api, response: ({ errorCode }) => errorCode === 22 && { errorCode: to } });

test.each([
  ['only the proxy has', [code('Heartbeat', 25)], [], 'fail', ['GRP-006']],
  ['the cluster has too', [], [code('Heartbeat', 25)], 'untestable', []],
  ['differs from that of the cluster', [code('Heartbeat', 0)], [code('Heartbeat', 25)], 'fail', ['GRP-006']],
  ['follows one of the cluster', [code('SyncGroup', 0)], [code('Heartbeat', 25)], 'fail', ['GRP-014']],
])('a failure that %s', async (_, ofProxy, ofCluster, verdict, entries) => {
  const proxy = await faultyBroker([...ofProxy, ...ofCluster]);
  let hasStopped = false;
  const hiddenBrokers = () => (hasStopped ? expect.unreachable('no cluster is behind the proxy') : []);
  const openUpstream = async () => {
    const upstream = await faultyBroker(ofCluster);
    // The proxy may be between two clusters while the one without it starts.
    const call = (name, args) => {
      hasStopped ||= name === 'cluster.start';
      return upstream.call(name, args);
    };
    return { ...upstream, call };
  };
  const judged = [];
  const nothing = () => [];
  const { results } = await runWithControl({
    ...{ select: [], jobs: 1, seed: 1, timeoutScale: 1 },
    subject: { ...proxy, hiddenBrokers, openUpstream },
    cases: await loadCases(['groups/heartbeats']),
    claims: { profiles: ['protocol'], release: '4.3.1' },
    listener: {
      opened: nothing,
      started: nothing,
      note: nothing,
      keepEvidence: nothing,
      judged: (each) => judged.push(each),
    },
  });
  expect(judged).toEqual(results);
  expect(results).toMatchObject([{ verdict }]);
  expect(entriesOf({ cases: results }).map(({ name }) => name)).toEqual(entries);
});

test.each([
  ['nodes: [1]', 'nodes: [2]', 'runs as [1] or [3]'],
  ['wipe]', 'dataDir]', 'dataDir is not available'],
  ['nodes: [1]', 'nodes: [1]\n  reuse: true', 'reuse is not available'],
])('the subject file of a proxy is refused (%#)', (from, to, why) =>
  expect(() => parseSubjectFile('f', proxyStarter.subjectFile.replace(from, to))).toThrow(why),
);

test('doctor suggests nothing for a proxy that its subject file refuses', async () => {
  const cases = await loadCases(['guarantees/lost-power']);
  const broker = { capabilities: new Set(['wire', 'time', 'restart', 'nodes', 'kill']) };
  const adviceFor = (subject) =>
    stepsFor(cases, subject, { profiles: ['protocol'], release: '4.3.1' })
      .map(({ text }) => text)
      .join();
  expect(adviceFor(broker)).toContain('powerLoss');
  expect(adviceFor({ ...broker, openUpstream: () => broker })).not.toContain('powerLoss');
});

test('the example proxy is restarted with the brokers behind it', { timeout: 300_000 }, () => {
  const cwd = folderOfTest('ktck-proxy-');
  const ktck = (words) =>
    spawnSync(process.execPath, [ownCommand, ...words.split(' ')], { cwd, encoding: 'utf8' });
  ktck('init proxy');
  const script = join(cwd, proxyStarter.scriptName);
  writeFileSync(script, proxyStarter.script.replace(/^(?=exec)/m, 'echo $KTCK_IS_NEW >> starts\n'));
  const { status, stdout, stderr } = ktck('run --select guarantees/whole-restart');
  expect(status, stdout + stderr).toBe(0);
  expect(stdout + stderr).toContain('Acknowledged records survived');
  expect(readFileSync(join(cwd, 'starts'), 'utf8')).toBe('true\nfalse\n');
});
