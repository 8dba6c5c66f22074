/**
 * Text from a broker is not trusted. It must not change a page, or give commands to a CI server. So Markdown,
 * XML and TAP are written with templates that escape every string, as preact does for HTML. Only the literal
 * parts of a template, and values that are `Markup` already, reach the document as they are.
 */
import { canonicalPretty } from '../../runner/canonical.ts';
import { harmless } from '../../wire/harmless.ts';

/** A piece of a document in which all text has been escaped. */
export class Markup {
  readonly source: string;

  constructor(source: string) {
    this.source = source;
  }

  /** Throws, because a plain template or `join` would turn the markup into text that is escaped again. */
  toString(): never {
    throw new Error('Markup belongs in a tagged template.');
  }
}

/** The items of a list follow each other without a separator. */
export type Content = string | number | Markup | readonly Content[];

export type Template = (literals: TemplateStringsArray, ...values: readonly Content[]) => Markup;

/** Returns the tag for the templates of a format, from the function that escapes its text. */
export function templateWith(escaped: (text: string) => string): Template {
  const sourceOf = (content: Content): string => {
    if (content instanceof Markup) return content.source;
    return typeof content === 'object' ? content.map(sourceOf).join('') : escaped(String(content));
  };
  return (literals, ...values) =>
    new Markup(literals.reduce((source, literal, at) => source + sourceOf(values[at - 1]!) + literal));
}

/** Makes the text one well-formed line without control characters, and without a command for a CI server. */
export const oneLine = (text: string): string =>
  harmless(text.toWellFormed().replace(/[\p{Cc}\u2028\u2029]+/gu, ' '));

const wellFormed = (_key: string, value: unknown): unknown =>
  typeof value === 'string' ? value.toWellFormed() : value;

/** Writes JSON in which every string is well-formed. Many parsers refuse half of a surrogate pair. */
export const jsonDocument = (value: object): string =>
  canonicalPretty(JSON.parse(JSON.stringify(value, wellFormed)));
