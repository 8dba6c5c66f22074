/**
 * Curator's LeaderLatch fails over on the ZooKeeper server of the reference. With it and with a lock, a cache
 * and the removal of watches, a Java program observes the same as on Apache ZooKeeper.
 */
import { deepStrictEqual, match, strictEqual } from 'node:assert';
import { execFile } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';
import { startZooKeeper } from '../../reference/hosts/node/launch/start-zookeeper.ts';
import { conclude } from '../support/external-session.ts';

const java = process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java';
const pom = join(import.meta.dirname, 'curator/pom.xml');
const program = join(import.meta.dirname, 'curator/Recipes.java');

await conclude(async () => {
  const jars = cached('curator', [pom], (into) =>
    runTool(
      'mvn',
      ['-q', '-B', '-f', pom, 'dependency:copy-dependencies', `-DoutputDirectory=${into}`],
      into,
    ),
  );
  using folder = mkdtempDisposableSync(join(tmpdir(), 'ktck-curator-'));
  const machine = [
    '-Xmx256m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    `-Djava.io.tmpdir=${folder.path}`,
  ];
  const observations = async (...address: string[]): Promise<string> => {
    const args = [...machine, '-cp', join(jars, '*'), program, ...address];
    return (await promisify(execFile)(java, args, { timeout: 120_000 })).stdout;
  };

  const lacked: string[] = [];
  const server = await startZooKeeper({
    dataDirectory: join(folder.path, 'data'),
    tickMs: 500,
    containerCheckMs: 500,
    onLackedFeature: (feature) => lacked.push(feature),
  });
  const observed = await observations(server.address).finally(server.close);
  process.stderr.write(observed);

  deepStrictEqual(lacked, []);
  match(observed, /^second leads: false$.*^second takes over: true$/ms);
  strictEqual(observed, await observations());
  return 'LeaderLatch fails over, and Curator observes the same as on Apache ZooKeeper';
});
