/** Examples in help texts, written so that they can be copied where ktck is installed. */
import { asTyped } from '../conformance/driver/as-typed.ts';

/** Replaces `ktck` at the start of each example by the words that start it here. */
export const helpText = (text: string): string => text.replace(/^ {2}ktck /gm, () => `  ${asTyped('ktck ')}`);
