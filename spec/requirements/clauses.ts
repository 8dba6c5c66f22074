/**
 * The clauses of a requirement: the sentences of its text that have its level, such as MUST.
 *
 * Shape   they count from 1. A check names the second clause of GRP-007 as `GRP-007.2`.
 */
import type { Requirement } from './define.ts';

export type WithClause<Id> = Id | `${Id & string}.${1 | 2 | 3 | 4}`;

export const clausesOf = ({ text, level }: Pick<Requirement, 'text' | 'level'>): string[] =>
  text
    .replace(/\s+/g, ' ')
    .split(/(?<=\.) (?=[A-Z])/)
    .filter((sentence) => sentence.includes(level));

/**
 * The requirements whose second clause forbids an offset that is too early. That has another harm than one
 * that is too late or missing, which violates the first clause. The compared values decide, so checks name no
 * clause.
 */
export const withClauseForEarlyOffsets: readonly string[] = ['FET-016', 'LOF-003', 'OLE-001', 'OLE-003'];

export function splitClause<Id>(named: WithClause<Id>): { requirement: Id; clause: number | undefined } {
  const [, requirement = named, clause] = /^(.*)\.([1-9])$/.exec(String(named)) ?? [];
  return { requirement: requirement as Id, clause: clause === undefined ? undefined : Number(clause) };
}
