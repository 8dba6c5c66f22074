/**
 * The reference broker behind `exec:`: it takes its options from the first line of standard input and chooses
 * its own port.
 */
import { createInterface } from 'node:readline';
import { startCluster } from '../../reference/hosts/node/launch/start-cluster.ts';

const lines = createInterface({ input: process.stdin });
const [line] = (await new Promise<unknown[]>((resolve) =>
  lines.once('line', (...args) => resolve(args)),
)) as [string];
const { nodeId, dataDir, config } = JSON.parse(line) as {
  nodeId: number;
  dataDir: string;
  config: Readonly<Record<string, string>>;
};
const kafkaDefaults = { 'group.initial.rebalance.delay.ms': 3_000 };
const cluster = await startCluster({
  nodeId,
  dataDirectory: [dataDir],
  config: { ...kafkaDefaults, ...config },
});
const stop = async (): Promise<void> => {
  await cluster.stop();
  process.exit();
};
process.once('SIGTERM', stop);
lines.once('close', stop);
process.stdout.write(`${JSON.stringify({ ready: true, bootstrap: cluster.bootstrap })}\n`);
