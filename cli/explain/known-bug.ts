/** Finds and explains a known bug of Apache Kafka by its id. */
import { type BugEntry, bugEntries, entryParts } from '../../conformance/reports/bug-entries.ts';
import { bugTitle, violatedBy } from '../../conformance/reports/known-bugs.ts';
import { type RequirementId, requirements } from '../../spec/requirements/index.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { section, wrap } from './layout.ts';

/** Returns the bug if the word has the form `FAULT-9`. An unknown number is a usage error. */
export function bugNamed(word: string): BugEntry | undefined {
  const number = /^FAULT-0*(\d+)$/i.exec(word)?.[1];
  if (number === undefined) return undefined;

  const bug = bugEntries.find(({ id }) => id === `FAULT-${number}`);
  if (bug) return bug;
  const ids = `${bugEntries[0]!.id} to ${bugEntries.at(-1)!.id}`;
  throw new CommandError(exitCodes.usage, `There is no known bug ${word}: choose one of ${ids}.`);
}

export function explainBug(bug: BugEntry): string {
  const wrapped = (text: string): string[] => wrap(text, 98).split('\n');
  const violated = violatedBy(bug).map((id) => `${id} ${requirements[id as RequirementId].title}`);
  return [
    bugTitle(bug),
    `known bug of Apache Kafka · ${bug.harm}`,
    '',
    wrap(`${bug.symptom} Condition: ${bug.condition}.`),
    '',
    ...Object.entries(entryParts(bug)).flatMap(([title, lines]) => section(title, lines.flatMap(wrapped))),
    ...section('Requirements', violated),
  ].join('\n');
}
