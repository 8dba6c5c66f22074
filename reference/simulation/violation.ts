/**
 * A rule that was broken. The message says what was seen; details that differ from run to run follow in
 * parentheses.
 */
export class Violation extends Error {
  override readonly name = 'Violation';
}
