/**
 * Holds the validators that the build of the package has compiled, by the `$id` of their schemas, because
 * compiling them would slow down each command. In a clone of the repository the map is empty. The build
 * replaces this module (tools/bundle-command.ts).
 */
import type { ValidateFunction } from 'ajv/dist/2020.js';

export const compiledSchemas: ReadonlyMap<unknown, () => ValidateFunction> = new Map();
