/** Quotes the words of commands. It lies here because the runner and the reference may both import it. */

/**
 * Quotes a word for a POSIX shell, unless it has only harmless characters. shlex is only an ES module, which
 * Jest cannot load from our CommonJS build.
 */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
