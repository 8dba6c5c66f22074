/**
 * The class data archive of a release: JVMs that map it need half the processor time until their broker answers.
 *
 * Shape   written once into the cache, by a JVM that has started and stopped a broker.
 * Errors  none: without an archive brokers start slowly.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ApacheBroker } from './broker.ts';
import { BrokerJvms } from './broker-jvm.ts';
import type { Toolchain } from './toolchain.ts';

/** Makes the archive where there is none. `directory` is for the broker, and is removed. */
export async function prepareClassArchive(
  toolchain: Toolchain,
  release: string,
  directory: string,
  progress: (line: string) => void,
): Promise<void> {
  const { classArchive } = toolchain;
  if (existsSync(classArchive) || !toolchain.hasHost) return;
  progress(`Preparing faster startup of Apache Kafka ${release} (once) …`);
  const draft = `${classArchive}.${process.pid}`;
  const flags = [`-XX:ArchiveClassesAtExit=${draft}`];
  const jvms = new BrokerJvms({ toolchain, release, directory, flags, reuse: true });
  mkdirSync(directory, { recursive: true });
  try {
    const broker = new ApacheBroker(join(directory, 'broker'), release, toolchain, [], jvms);
    await broker.format();
    await broker.start({});
    await broker.stop('clean');
    await jvms.close('orderly');
    if (existsSync(draft)) renameSync(draft, classArchive);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
