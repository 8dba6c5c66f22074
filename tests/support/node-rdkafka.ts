/**
 * node-rdkafka, compiled once against the installed librdkafka for the Node.js that runs.
 *
 * Shape   its own types are not installed with `npm install`, so these name what the tests call.
 * Errors  without npm or the headers of librdkafka `SubjectUnavailable`.
 */
import { spawnSync } from 'node:child_process';
import type { EventEmitter } from 'node:events';
import { copyFileSync, existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { delimiter, dirname, join } from 'node:path';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';

type Settings = Readonly<Record<string, string | number | boolean>>;
type Done = (error: Error | null) => void;

interface Client extends EventEmitter {
  connect(options: object, done: Done): void;
  disconnect(done: Done): void;
}

export interface Message {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly value: Buffer;
}

export interface Producer extends Client {
  produce(
    topic: string,
    partition: number,
    value: Buffer,
    key: null,
    timestamp: number,
    delivered: (error: Error | null, offset: number) => void,
  ): void;
}

export interface Consumer extends Client {
  subscribe(topics: readonly string[]): void;
  consume(): void;
}

export interface NodeRdkafka {
  readonly librdkafkaVersion: string;
  readonly HighLevelProducer: new (settings: Settings) => Producer;
  readonly KafkaConsumer: new (settings: Settings, topicSettings: Settings) => Consumer;
}

const manifest = join(import.meta.dirname, 'node-rdkafka/package.json');

export function installNodeRdkafka(): NodeRdkafka {
  if (spawnSync('pkg-config', ['--exists', 'rdkafka++']).status !== 0)
    throw new SubjectUnavailable('There is no librdkafka (apt install librdkafka-dev pkg-config).');
  const folder = cached(`node-rdkafka-${process.versions.modules}`, [manifest], install);
  return createRequire(import.meta.url)(join(folder, 'node_modules/node-rdkafka')) as NodeRdkafka;
}

function install(folder: string): void {
  const bin = dirname(process.execPath);
  const node = dirname(bin);
  // Without headers beside it, node-gyp downloads those of this release.
  const headers = existsSync(join(node, 'include/node/node.h')) ? [`--nodedir=${node}`] : [];
  copyFileSync(manifest, join(folder, 'package.json'));
  runTool('npm', ['install', '--no-audit', '--no-fund', ...headers], folder, {
    BUILD_LIBRDKAFKA: '0',
    PATH: `${bin}${delimiter}${process.env.PATH}`,
  });
}
