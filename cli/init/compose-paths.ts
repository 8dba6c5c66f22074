/** Finds the files that Docker Compose reads if no file is named. */
import { existsSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { parseEnv } from 'node:util';
import { readText } from '../io/text-input.ts';
import { isFile } from '../subjects/subject-flags.ts';

const usualNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** Returns the paths in COMPOSE_FILE, or else the nearest file with a usual name, and its override file. */
export function defaultComposePaths(): string[] {
  const variables = { ...(isFile('.env') && parseEnv(readText('.env', 'The file'))), ...process.env };
  if (variables.COMPOSE_FILE) return variables.COMPOSE_FILE.split(delimiter);
  return nearestFiles(process.cwd()).map((path) => relative('.', path));
}

/** Finds the Compose file and its override file in this folder, or in the nearest one above it. */
function nearestFiles(folder: string): string[] {
  const firstOf = (names: readonly string[]): string[] =>
    names
      .map((name) => join(folder, name))
      .filter(existsSync)
      .slice(0, 1);

  const main = firstOf(usualNames);
  if (main.length > 0)
    return [...main, ...firstOf(usualNames.map((name) => name.replace('.', '.override.')))];
  return dirname(folder) === folder ? usualNames.slice(0, 1) : nearestFiles(dirname(folder));
}
