/**
 * For `node --import`: counts what the runner in the present folder does, and writes it as JSON to the file
 * in KTCK_COST_FILE. It also works on commits whose reports have no counts, and includes the adapter's own
 * work.
 */
import { subscribe } from 'node:diagnostics_channel';
import { existsSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

export interface RunnerCost {
  /** Without the nodes. */
  readonly cpuSeconds: number;
  readonly requests: number;
  /** With the polls of starting nodes, and the connections of the proxies between nodes. */
  readonly connections: number;
}

let [requests, connections] = [0, 0];
subscribe('net.client.socket', () => connections++);

// The class had another name in version 0.1.0.
const path = ['adapters/common/framed-socket.ts', 'adapters/common/line.ts'].find(existsSync)!;
const exported = await import(pathToFileURL(path).href);
const FramedSocket: typeof import('../../adapters/common/framed-socket.ts').FramedSocket =
  exported.FramedSocket ?? exported.Line;
const { send } = FramedSocket.prototype;
FramedSocket.prototype.send = function (bytes) {
  requests++;
  send.call(this, bytes);
};

process.on('exit', () => {
  const { user, system } = process.cpuUsage();
  const cost: RunnerCost = { cpuSeconds: (user + system) / 1e6, requests, connections };
  if (isMainThread) writeFileSync(process.env.KTCK_COST_FILE!, JSON.stringify(cost));
});
