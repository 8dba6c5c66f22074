/**
 * Reads the golden vectors of spec/fixtures and spec/vectors. The published package has copies beside the
 * bundle.
 *
 * Shape   one row per line of a compressed NDJSON file; the schemas in spec/schemas describe the
 *         fields.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';

const spec = fileURLToPath(new URL(import.meta.url.endsWith('.ts') ? '../../spec' : 'spec', import.meta.url));

export interface WireRow {
  readonly id: string;
  readonly message: string;
  readonly kind: string;
  readonly version: number;
  readonly hex: string;
  readonly case: string;
  readonly headerVersion?: number;
  readonly headerBytes?: number;
  readonly header?: Record<string, unknown>;
  readonly value: Record<string, unknown>;
  readonly unknownTags?: readonly { readonly tag: number; readonly hex: string }[];
}

/** The lines of one compressed NDJSON file. */
export function fixtureRows<Row>(path: string): Row[] {
  const text = gunzipSync(readFileSync(join(spec, 'fixtures', path))).toString('utf8');
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as Row);
}

/** All golden messages. */
export function wireRows(): WireRow[] {
  const files = readdirSync(join(spec, 'fixtures/wire')).filter((file) => file.endsWith('.ndjson.gz'));
  return files.flatMap((file) => fixtureRows<WireRow>(`wire/${file}`));
}

/** A JSON file under spec/. */
export const specJson = <Content>(path: string): Content =>
  JSON.parse(readFileSync(join(spec, path), 'utf8')) as Content;
