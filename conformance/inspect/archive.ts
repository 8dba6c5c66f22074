/**
 * Reads the fixtures that are data directories of real brokers, which are called images. Each is a compressed
 * tar archive, and is unpacked into memory.
 *
 * Shape   path → bytes; directories are not kept.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parseTar } from 'nanotar';

/** Returns the files of an archive by their paths. */
export function filesOfArchive(archive: Uint8Array): Map<string, Uint8Array> {
  const files = parseTar(new Uint8Array(gunzipSync(archive))).filter(({ type }) => type === 'file');
  return new Map(files.map(({ name, data = new Uint8Array() }) => [name.replace(/^\.\//, ''), data]));
}

const fixtures = join(import.meta.dirname, '../../spec/fixtures/data-dirs');

export const images = ['clean', 'killed', 'compacted', 'format'] as const;
export const imageReleases = ['3.9.2', '4.3.1'] as const;

/** Returns the files of one image, by their paths below `data/`. */
export function imageFiles(name: string): Map<string, Uint8Array> {
  const files = filesOfArchive(readFileSync(join(fixtures, `${name}.tar.gz`)));
  return new Map([...files].map(([path, bytes]) => [path.replace(/^data\//, ''), bytes]));
}

/** The expected dump: what Kafka's own classes read from the files of an image. */
export function imageFacts<Facts>(name: string): Facts {
  return JSON.parse(readFileSync(join(fixtures, `${name}.json`), 'utf8')) as Facts;
}

/** The files of the image with tiered storage, below `data/` and `remote/`. */
export const tieredFiles = (): Map<string, Uint8Array> =>
  filesOfArchive(readFileSync(join(fixtures, '4.3.1-tiered.tar.gz')));
