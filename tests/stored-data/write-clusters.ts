/**
 * Writes the directories of one broker, of a KRaft cluster and of a cluster in ZooKeeper mode, each with the
 * state that its own version showed. Run it once for a release, with the `ktck` of that release; these files
 * are never written again. An archive has the folders `data` and `remote`; those of version 2 are a data
 * directory alone.
 *
 *     node tests/stored-data/write-clusters.ts 3 ../release/cli/ktck.ts
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { clientOn } from '../support/kit-client.ts';
import { type Shape, settingsOf, shapes, stateOf, writeState } from './cluster-state.ts';
import { tierAndAccessOf, tierAndAccessSettings, writeTierAndAccess } from './tier-and-access.ts';

const [version, ktck] = process.argv.slice(2);
if (!/^\d+$/.test(version ?? '') || ktck === undefined)
  throw new Error(
    'Say the version and the ktck that writes it, for example: write-clusters.ts 3 cli/ktck.ts',
  );

/**
 * The metadata log may keep the port of the controller, so it is one that the system gives to no other
 * program.
 */
const PORT = '21470';
const flags: Readonly<Record<Shape, readonly string[]>> = {
  single: [],
  kraft: ['--brokers', '2'],
  zk: ['--brokers', '2', '--mode', 'zk'],
};

async function written(shape: Shape, directory: string): Promise<string[]> {
  const settings = Object.entries({ ...settingsOf(shape), ...tierAndAccessSettings(shape) }).flatMap(
    ([name, value]) => ['--config', `${name}=${value}`],
  );
  const folders = ['--data', join(directory, 'data'), '--remote', join(directory, 'remote')];
  const args = [ktck!, 'reference', ...folders, '--port', PORT, ...flags[shape], ...settings];
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const ended = once(child, 'exit');
  try {
    const [ready] = await once(createInterface({ input: child.stdout }), 'line');
    const client = await clientOn(JSON.parse(ready).nodes);
    await writeState(client, shape);
    await writeTierAndAccess(client, shape);
    const lines = [...(await stateOf(client, shape)), ...(await tierAndAccessOf(client))];
    await client.dispose();
    return lines;
  } finally {
    child.kill('SIGTERM');
    await ended;
  }
}

for (const shape of shapes) {
  const directory = mkdtempSync(join(tmpdir(), 'ktck-stored-'));
  const name = join(import.meta.dirname, `cluster-${version}-${shape}`);
  try {
    writeFileSync(`${name}.txt`, `${(await written(shape, directory)).join('\n')}\n`);
    execFileSync('tar', ['czf', `${name}.tar.gz`, '--owner=0', '--group=0', '-C', directory, '.']);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
