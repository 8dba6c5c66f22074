/**
 * Remembers whether the user's own cases (`--cases`) are for brokers, libraries or clients, so that a run on
 * another kind of subject is refused. The check comes later, because only an opened adapter shows its kind.
 */
import { CommandError, exitCodes } from '../exit.ts';

const subjects = { brokers: 'a broker', libraries: 'a library', clients: 'client:COMMAND' };
export type SubjectKind = keyof typeof subjects;

export const ownCaseKinds = new Set<SubjectKind>();

/** Throws if `--cases` has cases, and none of them is for one of these kinds. */
export function requireOwnCasesOf(...kinds: readonly SubjectKind[]): void {
  const [first] = ownCaseKinds;
  if (first === undefined || kinds.some((kind) => ownCaseKinds.has(kind))) return;
  throw new CommandError(
    exitCodes.usage,
    `--cases has only cases for ${[...ownCaseKinds].join(' and ')}: name ${subjects[first]} as the subject, or leave it out.`,
  );
}
