/**
 * Quotas: how much a client may use, and how it is slowed down.
 *
 * Shape   spliced by id into `spec/text/44-quotas.md`.
 */
import { area } from './define.ts';

/** Append only: a number is never given twice. */
export const qta = area('QTA', {});
