/**
 * The modules that a user's file gets for `kafka-tck`. The command of the package replaces this module with
 * one that leads to its own copy of them (tools/bundle-command.ts).
 */

const isClone = import.meta.url.endsWith('.ts');

/** Returns the URL of an entry point of the package, such as `fixtures`, in its sources or as a bundle. */
export const urlOfEntry = (file: string): string =>
  new URL(isClone ? `../../${file}.ts` : `${file}.js`, import.meta.url).href;

/** Imports a module that is not part of a bundle. */
export const importUrl = (url: string): Promise<unknown> => import(url);
