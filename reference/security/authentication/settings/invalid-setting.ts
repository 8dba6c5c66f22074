/**
 * Thrown while the security settings are read, and caught in `node-security.ts`. Its message repeats no
 * secret.
 */
export class InvalidSetting extends Error {
  override readonly name = 'InvalidSetting';
}

export function refuse(sentence: string): never {
  throw new InvalidSetting(sentence);
}

/** The name of a Java class without its package. Defaults are written as Java prints a class. */
export const simpleName = (className: string): string =>
  className.replace(/^(class )?org\.apache\.kafka\.common\.security\.[a-z.]+\./, '');
