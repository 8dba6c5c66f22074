/**
 * Regular expressions that clients send, for example to subscribe to topics.
 *
 * Shape   `matching` gives the texts that match as a whole.
 * Errors  `undefined` for an expression that is not valid, too long, or too costly for these texts.
 */
export interface Expressions {
  matching(expression: string, texts: Iterable<string>): string[] | undefined;
}
