/**
 * Starts and stops reference brokers for the tests in Java: reads one command a line and answers one line.
 *
 * Shape   words are separated by tabs. `create DIRECTORY BROKERS SETTING…` starts a cluster and answers its
 *         cluster id and the addresses of the controller and of each broker. A setting is `NAME=VALUE`, or
 *         `ID:NAME=VALUE` for one node; the controller is node 3000. `stop ID` and `start ID` stop a broker
 *         and start it again on the same data and port; `remove` stops and deletes everything. The end of
 *         standard input ends the process.
 * Units   broker ids count from 0, as in the tests.
 * Errors  `error` and the reason.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { freePort } from '../../reference/hosts/node/launch/free-port.ts';
import { type HostedNode, startNode } from '../../reference/hosts/node/launch/start-node.ts';

const host = '127.0.0.1';
const controllerId = 3000;

/** Settings of the tests that this file decides. */
const notPassed = /^(listeners|advertised\.listeners|log\.dirs?|node\.id|process\.roles|controller\..*)$/;

class Cluster {
  readonly #directory: string;
  readonly #members = new Map<number, HostedNode>();
  readonly #ports = new Map<number, number>();
  /** By the id of a node, or `undefined` for all. */
  readonly #settings = new Map<string | undefined, Record<string, string>>();
  #clusterId: string | undefined;

  constructor(directory: string, settings: readonly string[]) {
    this.#directory = directory;
    for (const setting of settings) {
      const [, id, name = '', value = ''] = /^(?:(\d+):)?([^=]+)=(.*)$/s.exec(setting) ?? [];
      if (!notPassed.test(name)) this.#settings.set(id, { ...this.#settings.get(id), [name]: value });
    }
  }

  async create(brokers: number): Promise<string> {
    this.#ports.set(controllerId, await freePort(host));
    await this.start(controllerId);
    const ids = Array.from({ length: brokers }, (_, id) => id);
    await Promise.all(ids.map((id) => this.start(id)));
    const addresses = [controllerId, ...ids].map((id) => `${host}:${this.#ports.get(id)}`);
    return [this.#clusterId, ...addresses].join('\t');
  }

  async start(nodeId: number): Promise<void> {
    const config = { ...this.#settings.get(undefined), ...this.#settings.get(`${nodeId}`) };
    const member = await startNode({
      nodeId,
      host,
      port: this.#ports.get(nodeId) ?? 0,
      config,
      controllers: [{ id: controllerId, host, port: this.#ports.get(controllerId)! }],
      directories: [join(this.#directory, `node-${nodeId}`)],
      ...(this.#clusterId === undefined ? {} : { clusterId: this.#clusterId }),
    });
    this.#clusterId = member.clusterId;
    this.#ports.set(nodeId, member.port);
    this.#members.set(nodeId, member);
  }

  async stop(nodeId: number): Promise<void> {
    await this.#members.get(nodeId)?.stop();
    this.#members.delete(nodeId);
  }

  async remove(): Promise<void> {
    for (const id of [...this.#members.keys()].sort((a, b) => a - b)) await this.stop(id);
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

let cluster: Cluster | undefined;

async function carryOut(command: string | undefined, words: readonly string[]): Promise<string> {
  const [first = '', brokers, ...settings] = words;
  if (command === 'create') {
    await cluster?.remove(); // JUnit does not stop the cluster of a test whose setup failed.
    cluster = new Cluster(first, settings);
    return await cluster.create(Number(brokers));
  }
  if (command === 'start') await cluster?.start(Number(first));
  else if (command === 'stop') await cluster?.stop(Number(first));
  else {
    await cluster?.remove();
    cluster = undefined;
  }
  return 'done';
}

for await (const line of createInterface({ input: process.stdin })) {
  const [command, ...words] = line.split('\t');
  const answer = await carryOut(command, words).catch((error: Error) => `error ${error.message}`);
  process.stdout.write(`${answer.replaceAll('\n', ' ')}\n`);
}
await cluster?.remove();
