/**
 * Installs and starts the real servers on loopback: `rclone serve s3`, and the mini cluster of Hadoop.
 *
 * Errors  `SubjectUnavailable` names a missing tool.
 */
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { freePorts, ManagedProcess } from '../../../adapters/common/processes.ts';
import { cached, runTool } from '../../../cli/real-clients/tool-cache.ts';
import { SubjectUnavailable } from '../../../conformance/driver/subject/subject.ts';
import { fromCondaForge } from '../../support/conda-forge.ts';

type Variables = Readonly<Record<string, string>>;

/** What a user gives `ktck reference`. */
export interface TierAccess {
  readonly remote: string;
  readonly environment: Variables;
}

export interface TierServer extends TierAccess {
  readonly process: ManagedProcess;
  /** Each stops the start of a broker, with this sentence. */
  readonly mistakes: readonly (Partial<TierAccess> & { readonly sentence: RegExp })[];
}

const START_MS = 180_000;
export const SECRET = 'made-up-secret';

const succeeds = (tool: string, ...args: string[]): boolean => spawnSync(tool, args).status === 0;

function rclone(): string {
  if (/--auth-key/.test(spawnSync('rclone', ['serve', 's3', '--help']).stdout?.toString() ?? ''))
    return 'rclone';
  return join(fromCondaForge('rclone'), 'rclone');
}

export async function startS3(home: string): Promise<TierServer> {
  const program = rclone();
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  mkdirSync(join(home, 'bucket'), { recursive: true });
  const options = ['--addr', address, '--auth-key', `made-up-id,${SECRET}`, '--config', '/dev/null'];
  const server = new ManagedProcess(program, ['serve', 's3', home, ...options]);
  await Promise.race([server.hasSaid(address), server.exited]);
  if (server.exit !== undefined) throw new Error(`rclone ${server.exit}: ${server.tail}`);
  return {
    process: server,
    remote: 's3://bucket/some/prefix',
    environment: {
      AWS_ENDPOINT_URL: `http://${address}`,
      AWS_REGION: 'made-up-1',
      AWS_ACCESS_KEY_ID: 'made-up-id',
      AWS_SECRET_ACCESS_KEY: SECRET,
    },
    mistakes: [
      { environment: { AWS_SECRET_ACCESS_KEY: `not-${SECRET}` }, sentence: /credentials are wrong/ },
      { environment: { AWS_ACCESS_KEY_ID: 'other-id' }, sentence: /credentials are wrong/ },
      { remote: 's3://other-bucket', sentence: /the bucket does not exist/ },
    ],
  };
}

export async function startHdfs(home: string): Promise<TierServer> {
  const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java';
  if (!succeeds(java, '-version')) throw new SubjectUnavailable('There is no java: install a JDK 17.');
  const pom = join(import.meta.dirname, 'pom.xml');
  const folder = cached('mini-hdfs', [pom], (into) =>
    runTool(
      'mvn',
      ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${into}`],
      into,
    ),
  );
  mkdirSync(home, { recursive: true });
  const machine = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  const classPath = globSync(join(folder, '*.jar')).sort().join(delimiter);
  const args = [...machine, '-cp', classPath, join(import.meta.dirname, 'MiniHdfs.java'), join(home, 'data')];
  // The user of the name node owns the root directory.
  const environment = { HADOOP_USER_NAME: 'kafka' };
  const server = new ManagedProcess(java, args, { cwd: home, env: { ...process.env, ...environment } });
  return {
    process: server,
    remote: `webhdfs://127.0.0.1:${Number(await server.firstLine(START_MS))}/some/path`,
    environment,
    mistakes: [{ environment: { HADOOP_USER_NAME: 'ann' }, sentence: /Permission denied: user=ann/ }],
  };
}
