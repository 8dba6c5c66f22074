/**
 * Gives a stopped node an empty disk: its directories are as the format tool leaves them, with the same node
 * id and new directory ids.
 */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freshId } from '../common/fresh-id.ts';

const identity = 'meta.properties';
const metadataLog = '__cluster_metadata-0';
/** The files that the format tool writes. Since release 4.4 the last one replaces the second. */
const formatted = [identity, 'bootstrap.checkpoint', '00000000000000000000-0000000000.checkpoint'];

/** Empties each log directory and the metadata directory below the home of a node. */
export function wipeHome(home: string): void {
  const directories = readdirSync(home).map((name) => join(home, name));
  for (const directory of directories.filter((each) => existsSync(join(each, identity)))) {
    removeData(directory);
    const path = join(directory, identity);
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace(/^directory\.id=.*/m, `directory.id=${freshId()}`),
    );
  }
}

function removeData(directory: string): void {
  for (const name of readdirSync(directory).filter((each) => !formatted.includes(each))) {
    const path = join(directory, name);
    const isFormatted = name === metadataLog && readdirSync(path).some((each) => formatted.includes(each));
    if (isFormatted) removeData(path);
    else rmSync(path, { recursive: true });
  }
}
