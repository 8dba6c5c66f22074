/**
 * The environment of a process that starts many others with the same sources: each source is compiled once
 * for all of them.
 */
import { join } from 'node:path';

export function withCompileCache(): NodeJS.ProcessEnv {
  const folder = join(import.meta.dirname, '../node_modules/.cache/compiled');
  return { NODE_COMPILE_CACHE: folder, ...process.env };
}
