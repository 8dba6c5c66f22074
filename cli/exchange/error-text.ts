/** Names error codes in the differences that `ktck exchange` prints. */
import { errorName } from '../../spec/protocol/errors.ts';

/** Returns the name of an error code, or its number if it is unknown. */
export const errorText = (code: number): string => errorName(code) ?? `error ${code}`;
