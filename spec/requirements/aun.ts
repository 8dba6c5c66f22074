/**
 * Authentication: TLS, SASL, credentials and tokens.
 *
 * Shape   spliced by id into `spec/text/42-authentication.md`.
 */
import { area } from './define.ts';

/** Append only: a number is never given twice. */
export const aun = area('AUN', {});
