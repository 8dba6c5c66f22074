/**
 * Gives a new cluster its metadata version and its features, without starting Kafka's format tool each time.
 * They are in the file `bootstrap.checkpoint`, or since release 4.4 in the first snapshot of the metadata
 * log.
 *
 * Shape   the tool runs once for each release; the file is the same for every cluster and lies in the cache,
 *         in a folder like that of the node.
 * Errors  a tool that fails is `SubjectUnavailable`, with the end of its output.
 * Source  observed on 4.3.1: a cluster without this file has no eligible leader replicas, and version 0 of
 *         groups and transactions.
 */
import { execFile } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { signalAtExit } from '../../reference/hosts/node/launch/cleanup.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { loggingFlags } from './logging.ts';
import type { Toolchain } from './toolchain.ts';

const folderName = 'formatted';
const anyClusterId = 'AAAAAAAAAAAAAAAAAAAAAQ';
const anyNode = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.quorum.voters': '1@127.0.0.1:9093',
  'controller.listener.names': 'CONTROLLER',
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
  listeners: 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
};

/**
 * Puts the file into a formatted metadata directory. Releases before 3.3 have none, and an empty folder in
 * the cache.
 */
export async function writeBootstrapCheckpoint(
  toolchain: Toolchain,
  release: string,
  directory: string,
): Promise<void> {
  const cached = join(dirname(toolchain.classArchive), folderName);
  if (!existsSync(cached)) await makeCheckpoint(toolchain, release, cached);
  cpSync(cached, directory, { recursive: true });
}

async function makeCheckpoint(toolchain: Toolchain, release: string, target: string): Promise<void> {
  const { path: home, remove: removeFiles } = temporaryDirectory('ktck-format-');
  try {
    const properties = join(home, 'server.properties');
    const settings = Object.entries({ ...anyNode, 'log.dirs': join(home, 'data') });
    writeFileSync(properties, settings.map(([key, value]) => `${key}=${value}\n`).join(''));
    const flags = ['-Xmx128m', '-XX:TieredStopAtLevel=1', ...loggingFlags(home, release, 'format')];
    const format = ['kafka.tools.StorageTool', 'format', '-t', anyClusterId, '-c', properties];
    const formatting = promisify(execFile)(toolchain.java, [...flags, '-cp', toolchain.classPath, ...format]);
    signalAtExit(formatting.child, 'SIGKILL');
    await formatting;
    const draft = `${target}.${process.pid}`;
    const isCheckpoint = (path: string): boolean => !path.endsWith('meta.properties');
    mkdirSync(draft, { recursive: true });
    cpSync(join(home, 'data'), draft, { recursive: true, filter: isCheckpoint });
    if (existsSync(target))
      rmSync(draft, { recursive: true }); // Another run was faster.
    else renameSync(draft, target);
  } catch (error) {
    const why = (error as Error).message.trim().split('\n').slice(-3).join(' ');
    throw new SubjectUnavailable(`The format tool of Apache Kafka ${release} failed: ${why}`);
  } finally {
    await removeFiles();
  }
}
