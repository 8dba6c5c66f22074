/**
 * What every node needs before it runs: settings that make sense, directories that can be used, a port. And what a refusal or a failure is
 * called.
 *
 * Errors  `StartRefused` with a sentence.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/Kafka.scala
 */
import fs from 'node:fs';
import { dirname } from 'node:path';
import type { ReleaseName } from '../../../spec/protocol/api-keys.ts';
import { MetadataFault } from '../../cluster/metadata/record-framing.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { type BrokerConfig, parseBrokerConfig } from '../../core/config/broker-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { DiskFault } from '../../core/ports/disk.ts';
import { NodeUnavailable } from '../../node/server/node.ts';
import { storedNodes } from './node-directory.ts';
import type { NodeNetwork } from './sockets.ts';
import { reasonOf, StartRefused } from './start-refused.ts';

/** Settings that have an option of their own here. */
const OPTIONS_OF_THEIR_OWN = new Map([
  ['log.dir', 'the data directory'],
  ['log.dirs', 'the data directory'],
  ['listeners', 'the port'],
  ['advertised.listeners', 'the port'],
  ['node.id', 'the node id'],
  ['broker.id', 'the node id'],
  ['process.roles', 'the mode'],
]);

export function parseConfig(texts: Readonly<Record<string, string>>, release?: ReleaseName): BrokerConfig {
  for (const name of Object.keys(texts)) {
    const own = OPTIONS_OF_THEIR_OWN.get(name);
    if (own !== undefined)
      throw new StartRefused('config', `${name} is not a setting here: ${own} has an option of its own`);
  }
  const config = parseBrokerConfig(texts, release, warnOnce);
  if (isConfigError(config)) throw new StartRefused('config', sentence(config.message));
  return config;
}

/** The nodes of a cluster have the same settings, and say the same about them. */
const written = new Set<string>();

/** Writes a line to standard error, unless this process has written it before. */
export function reportOnce(line: string): void {
  if (written.has(line)) return;
  written.add(line);
  process.stderr.write(`${line}\n`);
}

/** Text of users stands in a warning: control characters are left out. */
export function warnOnce(warning: string): void {
  const line = warning.replace(/\p{Cc}/gu, ' ');
  reportOnce(`Warning: ${line}${/[.?]$/.test(line) ? '' : '.'}`);
}

/**
 * Makes directories that can be read and written. One of several may be out of order; the node says so when
 * it serves.
 */
export function makeUsable(directories: readonly string[]): void {
  const ofCluster = directories.find((directory) => storedNodes(directory).length > 0);
  if (ofCluster !== undefined)
    throw new StartRefused(
      'data',
      `${ofCluster} has the nodes ${storedNodes(ofCluster).join(', ')} of a cluster: start it with the mode, brokers and controllers that it had.`,
    );
  const reasons = directories.map((directory) => {
    try {
      makeDirectories(directory);
      fs.accessSync(directory, fs.constants.R_OK | fs.constants.W_OK | fs.constants.X_OK);
      return undefined;
    } catch (error) {
      return reasonOf(error);
    }
  });
  if (reasons.includes(undefined)) return;
  throw new StartRefused(
    'unavailable',
    `The data directory ${directories[0]} cannot be used: ${reasons[0]}.`,
  );
}

/**
 * As `mkdir -p`. Node's own recursive call never returns where a parent is there and refuses with ENOENT, as
 * /proc does.
 */
function makeDirectories(path: string): void {
  if (fs.existsSync(path)) {
    fs.readdirSync(path); // A file is no directory.
    return;
  }
  makeDirectories(dirname(path));
  fs.mkdirSync(path);
}

export async function bind(network: NodeNetwork, host: string, port: number): Promise<number> {
  try {
    return await network.listen(host, port);
  } catch (error) {
    throw new StartRefused(
      'unavailable',
      `Port ${port} of ${host} cannot be listened on: ${reasonOf(error)}.`,
    );
  }
}

/** A turn that throws ends the node: its state is not to be trusted any more. */
export function guard(actor: Actor, failed: (error: Error) => void): Actor {
  return {
    name: actor.name,
    hasMail: () => actor.hasMail(),
    nextDeadline: () => actor.nextDeadline(),
    turn(now: Now) {
      try {
        actor.turn(now);
      } catch (error) {
        failed(error instanceof Error ? error : new Error(String(error)));
      }
    },
  };
}

export function refusalOf(error: unknown): unknown {
  if (error instanceof DiskFault)
    return new StartRefused('unavailable', sentence(`the disk failed: ${error.message}`));
  if (error instanceof NodeUnavailable) return new StartRefused('unavailable', sentence(error.message));
  if (error instanceof MetadataFault) return new StartRefused('data', sentence(error.message));
  return error;
}

export const sentence = (words: string): string =>
  `${words.charAt(0).toUpperCase()}${words.slice(1).replace(/\.$/, '')}.`;
