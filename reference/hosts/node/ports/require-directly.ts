/**
 * Loads a package with the loader of Node.js, also where a test runner has replaced `require`.
 *
 * Shape   Jest's own loader takes no ES module, and it reports the idle handle that each native addon keeps
 *         for the whole process as a leak of the test that loaded the addon. So the load belongs to no
 *         asynchronous context either.
 * Errors  those of `require`.
 */
import { AsyncResource } from 'node:async_hooks';
import { createRequire, Module } from 'node:module';

export function requireDirectly<Exports>(name: string): Exports {
  const path = createRequire(import.meta.url).resolve(name);
  const context = new AsyncResource('kafka-tck:require', { triggerAsyncId: 0 });
  return context.runInAsyncScope(() => new Module(`${path}:loader`).require(path) as Exports);
}
