/**
 * Starts the reference broker, and Kroxylicious in front of it, by the contract of docs/guides/test-your-broker.md. The first start downloads
 * and compiles the proxy.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '../../../adapters/common/processes.ts';
import { startCluster } from '../../../reference/hosts/node/launch/start-cluster.ts';
import { cached, runTool } from '../../support/tool-cache.ts';

const folder = import.meta.dirname;
const sources = [join(folder, 'pom.xml'), join(folder, 'Proxy.java')] as const;
const built = cached('kroxylicious', sources, (target) => {
  const libraries = `-DoutputDirectory=${join(target, 'libs')}`;
  const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', libraries];
  runTool('mvn', ['-q', '-B', '-f', sources[0], ...goal], target);
  runTool('javac', ['-cp', join(target, 'libs', '*'), '-d', join(target, 'classes'), sources[1]], target);
});

const nodeId = 1;
const config = { 'group.initial.rebalance.delay.ms': 3_000 }; // Kafka's default.
const cluster = await startCluster({ nodeId, dataDirectory: [process.env.KTCK_DATA_DIR!], config });
const [nodeStartPort] = await freePorts(1);
const portIdentifiesNode = {
  bootstrapAddress: process.env.KTCK_LISTEN,
  advertisedBrokerAddressPattern: '127.0.0.1',
  nodeStartPort,
  nodeIdRanges: [{ name: 'all', start: nodeId, end: nodeId }],
};
const configuration = {
  virtualClusters: [
    {
      name: 'ktck',
      targetCluster: { bootstrapServers: cluster.bootstrap[0] },
      gateways: [{ name: 'default', portIdentifiesNode }],
    },
  ],
};
const classPath = [join(built, 'libs', '*'), join(built, 'classes')].join(':');
const proxy = spawn('java', ['-Xmx192m', '-cp', classPath, 'Proxy', JSON.stringify(configuration)], {
  stdio: ['pipe', 'inherit', 'inherit'],
});
const stop = async (): Promise<void> => {
  proxy.stdin.end();
  await cluster.stop();
  process.exit();
};
proxy.once('exit', stop);
process.once('SIGTERM', stop);
process.stdin.once('end', stop).resume();
