/**
 * Authorization: who may do what, and what a refusal may reveal.
 *
 * Shape   spliced by id into `spec/text/43-authorization.md`.
 */
import { area } from './define.ts';

/** Append only: a number is never given twice. */
export const acl = area('ACL', {});
