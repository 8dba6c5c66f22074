/**
 * Goal    a cluster that keeps its data has its former settings after a test, however that test ends.
 * Method  the reference ignores KTCK_DATA_DIR. After the run it is started again, and describes its settings.
 */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { launchAdapter } from '../../adapters/launch/launch-adapter.ts';
import { askOnce } from '../../adapters/tcp/discover.ts';
import { type CaseContext, defineCase } from '../../conformance/case.ts';
import {
  BROKER,
  clusterDefaultResource,
  SET,
  sendConfigChanges,
  setBrokerConfigs,
} from '../../conformance/testkit/admin/configs.ts';
import { disableEligibleLeaders } from '../../conformance/testkit/admin/features.ts';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';
import { simRun } from '../support/sim-run.ts';
import { folderOfFile } from '../support/temporary-folder.ts';

const cwd = folderOfFile('ktck-settings-');

/** Starts the reference on the directory, sends these changes, and returns its own settings and features. */
async function settingsIn(dataDirectory: string, configs: object[] = []) {
  const cluster = await startCluster({ dataDirectory });
  try {
    const [host, port] = cluster.bootstrap[0].split(':');
    const ask = (api, version, body) => askOnce({ host, port: Number(port) }, 30_000, { api, version, body });
    const [ofAll, ofOne] = [clusterDefaultResource, '1'].map((resourceName) => ({
      resourceType: BROKER,
      resourceName,
    }));
    await ask('IncrementalAlterConfigs', 0, { resources: [{ ...ofAll, configs }] });

    const resources = [ofAll, ofOne].map((each) => ({ ...each, configurationKeys: null }));
    const { results } = await ask('DescribeConfigs', 1, { resources });
    const software = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
    const { finalizedFeatures } = await ask('ApiVersions', 3, software);
    return [
      ...results
        .flatMap(({ configs }) => configs.filter(({ configSource }) => [2, 3].includes(configSource)))
        .map(({ name, value }) => `${name}=${value}`),
      ...finalizedFeatures.map(({ name, maxVersionLevel }) => `${name}=${maxVersionLevel}`),
    ].sort();
  } finally {
    await cluster.stop();
  }
}

async function changeSettings({ client, cluster }: CaseContext): Promise<void> {
  await setBrokerConfigs(client, clusterDefaultResource, {
    'log.retention.ms': '7654321',
    'log.roll.ms': '7000',
  });
  // It also removes the settings of the broker that it does not name.
  const own = [BROKER, String(cluster.nodes[0]), [['log.cleaner.backoff.ms', SET, '12345']]] as const;
  await sendConfigChanges(client, [own], { api: 'AlterConfigs' });
  expect(await disableEligibleLeaders(client)).toBe(0);
}

const forever = new Promise<void>(() => undefined);

test.each([
  ['passes', ['pass'], ({ expect }) => expect('CFG-015', 0, 'a constant').equals(0)],
  ['fails', ['fail'], ({ expect }) => expect('CFG-015', 0, 'a constant').equals(1).orStop()],
  [
    'is interrupted while the node is down',
    [],
    async ({ cluster }, interruption) => {
      await cluster.stop(cluster.nodes[0], 'kill');
      interruption.abort();
      await forever;
    },
  ],
])(
  'the settings are restored after a test that %s',
  async (name, verdicts, end) => {
    const data = join(cwd, name);
    await settingsIn(data, [{ name: 'log.retention.ms', configOperation: SET, value: '999999999999' }]);
    const before = await settingsIn(data);
    expect(before).toContain('log.retention.ms=999999999999');

    const script = 'exec "$KTCK_NODEJS" "$KTCK_CLI" reference --data "$0" --port "$KTCK_PORT_CLIENT"';
    const adapter = launchAdapter({ launch: { cwd, argv: ['sh', '-c', script, data] }, control: ['kill'] });
    const opening = { seed: 1, allowRemote: [], workDirectory: cwd, progress: () => undefined };
    const subject = await adapter.open('file:ktck.subject.yaml', opening);

    const interruption = new AbortController();
    const definition = defineCase({
      id: 'config/changing',
      why: 'It changes settings.',
      checks: ['CFG-015'],
      destructive: true,
      run: (context) => changeSettings(context).then(() => end(context, interruption)),
    });
    const notes: string[] = [];
    const options = { openReference: undefined, signal: interruption.signal };
    const { results } = await simRun(
      subject,
      [definition],
      { note: (text) => notes.push(text) },
      options,
    ).finally(() => subject.stop());

    expect(results.map(({ verdict }) => verdict)).toEqual(verdicts);
    expect(notes.filter((text) => text.includes('restore'))).toEqual([]);
    expect(await settingsIn(data)).toEqual(before);
  },
  120_000,
);
