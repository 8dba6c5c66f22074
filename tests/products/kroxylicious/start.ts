/**
 * Starts Kroxylicious as a proxy of docs/guides/cluster-setups.md. The first start downloads and compiles it.
 */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { cached, runTool } from '../../../cli/real-clients/tool-cache.ts';

const folder = import.meta.dirname;
const sources = [join(folder, 'pom.xml'), join(folder, 'Proxy.java')] as const;
const built = cached('kroxylicious', sources, (target) => {
  const libraries = `-DoutputDirectory=${join(target, 'libs')}`;
  const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', libraries];
  runTool('mvn', ['-q', '-B', '-f', sources[0], ...goal], target);
  runTool('javac', ['-cp', join(target, 'libs', '*'), '-d', join(target, 'classes'), sources[1]], target);
});

const portIdentifiesNode = {
  bootstrapAddress: process.env.KTCK_LISTEN,
  advertisedBrokerAddressPattern: '127.0.0.1',
  nodeStartPort: Number(process.env.KTCK_PORT_BROKER1),
  nodeIdRanges: [{ name: 'all', start: 1, end: 3 }],
};
const configuration = {
  virtualClusters: [
    {
      name: 'ktck',
      targetCluster: { bootstrapServers: process.env.KTCK_UPSTREAM },
      gateways: [{ name: 'default', portIdentifiesNode }],
    },
  ],
};
const classPath = [join(built, 'libs', '*'), join(built, 'classes')].join(':');
const proxy = spawn(
  'java',
  ['-Xmx192m', '-XX:TieredStopAtLevel=1', '-cp', classPath, 'Proxy', JSON.stringify(configuration)],
  {
    stdio: 'inherit',
  },
);
proxy.once('exit', (code) => process.exit(code ?? 1));
process.once('SIGTERM', () => proxy.kill());
