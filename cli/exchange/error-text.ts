/** The name of an error code, for findings; an unknown code is shown as its number. */
import { errorName } from '../../spec/protocol/errors.ts';

/** The name of an error code. */
export const errorText = (code: number): string => errorName(code) ?? `error ${code}`;
