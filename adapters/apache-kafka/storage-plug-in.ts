/**
 * Apache Kafka has no remote tier of its own. Its test jar has a plug-in that keeps one in a directory.
 *
 * Shape   the jar is resolved when the first case needs it, into the cache of the release. Other cases go on
 *         meanwhile.
 * Errors  a jar that Maven cannot download is `START_REFUSED`: the other cases still run.
 * Source  Maven Central, org.apache.kafka:kafka-storage with the classifier `test`, from 4.4 on
 *         `test-fixtures`; LocalTieredStorage.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { appliesTo } from '../../conformance/driver/subject/releases.ts';
import { Refused } from '../common/subject.ts';
import type { Config } from './cluster.ts';
import { cacheRoot, whyUnresolved } from './toolchain.ts';

/** The broker settings that load the plug-in. */
export const storagePlugInSettings = async (
  release: string,
  progress: (line: string) => void,
): Promise<Config> => ({
  'remote.log.storage.manager.class.name': 'org.apache.kafka.server.log.remote.storage.LocalTieredStorage',
  'remote.log.storage.manager.class.path': await plugInJar(release, progress),
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
});

/** By release, because several clusters may ask at once. */
const jars = new Map<string, Promise<string>>();

async function plugInJar(release: string, progress: (line: string) => void): Promise<string> {
  if (!jars.has(release)) jars.set(release, resolveJar(release, progress));
  return await jars.get(release)!;
}

async function resolveJar(release: string, progress: (line: string) => void): Promise<string> {
  const classifier = appliesTo(release, '4.4', undefined) ? 'test-fixtures' : 'test';
  const name = `kafka-storage-${release}-${classifier}.jar`;
  const jar = join(cacheRoot(), release, name);
  if (existsSync(jar)) return jar;
  progress(`Resolving the storage plug-in of Apache Kafka ${release} from Maven Central (once) …`);
  const draft = mkdtempSync(join(cacheRoot(), release, 'plug-in.draft-'));
  try {
    const artifact = `-Dartifact=org.apache.kafka:kafka-storage:${release}:jar:${classifier}`;
    const args = ['-q', '-B', 'dependency:copy', artifact, `-DoutputDirectory=${draft}`];
    await promisify(execFile)('mvn', args, { cwd: draft }).catch(({ stdout = '' }: { stdout?: string }) => {
      throw new Refused('START_REFUSED', whyUnresolved(release, stdout));
    });
    renameSync(join(draft, name), jar);
    return jar;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
