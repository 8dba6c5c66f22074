/**
 * The source files of Apache Kafka's modules, from their source jars on Maven Central.
 *
 * Shape   each module is unpacked once, into the cache of the kit.
 * Errors  `SubjectUnavailable` without Maven; an error with Maven's output if a jar cannot be downloaded.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { cacheRoot } from '../../adapters/apache-kafka/toolchain.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Citation } from './citation.ts';

/** The modules whose artifact is not named after their folder. */
const artifacts: Readonly<Record<string, string>> = {
  core: 'kafka_2.13',
  'storage/api': 'kafka-storage-api',
};

function unpack(release: string, artifact: string, target: string): void {
  const draft = `${target}.draft-${process.pid}`;
  mkdirSync(draft, { recursive: true });
  const goal = ['dependency:unpack', `-Dartifact=org.apache.kafka:${artifact}:${release}:jar:sources`];
  const ran = spawnSync('mvn', ['-q', '-B', ...goal, `-DoutputDirectory=${join(draft, 'sources')}`], {
    cwd: draft,
    encoding: 'utf8',
  });
  if (ran.status === 0) renameSync(join(draft, 'sources'), target);
  rmSync(draft, { recursive: true });

  if (ran.error)
    throw new SubjectUnavailable('The source jars are downloaded with Maven, and no mvn was found.');
  if (ran.status !== 0)
    throw new Error(`Maven could not get the sources of ${artifact} ${release}:\n${ran.stdout}`);
}

/** Returns the text of the cited file, or `undefined` if its module has no such file. */
export function citedText({ release, module, file }: Citation): string | undefined {
  const artifact = artifacts[module] ?? `kafka-${basename(module)}`;
  const folder = join(dirname(cacheRoot()), 'apache-kafka-sources', release, artifact);
  if (!existsSync(folder)) unpack(release, artifact, folder);
  return existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : undefined;
}
