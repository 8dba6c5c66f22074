/**
 * Holds the validators that the build of the package has compiled, by the `$id` of their schemas, because
 * compiling them would slow down each command. A clone has none. The command of the package replaces this
 * module (tools/bundle-command.ts).
 */
import type { ValidateFunction } from 'ajv/dist/2020.js';

export const compiledSchemas: ReadonlyMap<unknown, () => ValidateFunction> = new Map();
