/**
 * Writes commands so that the reader can copy them. ktck is `npm run ktck --` in a clone, `npx ktck` where
 * the package is installed, and `bin/ktck` of the archive under whatever name it was called.
 */
import { quoted } from '../../spec/protocol/shell-word.ts';

/** A clone runs the sources, and the package a bundle. */
const isClone = import.meta.url.endsWith('.ts');

/**
 * Returns the words that start ktck. Only a shell script knows how it was called, so `bin/ktck` passes that
 * on.
 */
function ownName(): string {
  const calledAs = process.env.KTCK_CALLED_AS;
  if (calledAs) return quoted(calledAs);
  return isClone ? 'npm run ktck --' : 'npx ktck';
}

/**
 * Replaces the leading `ktck` of a command with the words that start it in this installation. The rest of the
 * command stays as it is, because it may come from the user or from a broker.
 */
export const asTyped = (command: string): string => command.replace(/^ktck(?= )/, ownName);

/**
 * Applies `asTyped` to each command that is indented or follows a backtick. Use it only for a fixed text of
 * the kit, such as a help page or a template.
 */
export const commandsAsTyped = (text: string): string => text.replace(/(?<= {2}|\t|`)ktck (?=\S)/g, asTyped);
