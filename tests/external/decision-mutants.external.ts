/**
 * Runs the vectors of spec/vectors/decisions on each mutant of their requirements. Each must violate one.
 *
 * Shape   arguments are ids of mutants, or their beginnings; without any, all are tried.
 * Errors  exit 1 if a mutant passes that is not listed here, or a listed one fails.
 */
import { loadMutants } from '../../adapters/reference/mutant-adapter.ts';
import { decisionCases } from '../../conformance/other-subjects/library-cases/cases/decision-cases.ts';
import { violatedBy } from '../vectors/run-decisions.ts';

/** Mutants whose change no vector shows, with the reason. */
const outOfReach: Readonly<Record<string, string>> = {
  'ELE-001-c': 'no vector has a controlled shutdown while a running replica is outside the ISR',
  'ELE-001-d': 'it changes the controller of ZooKeeper mode, which has no operations',
  'ELE-001-e': 'it changes the controller of ZooKeeper mode, which has no operations',
  'ELE-021-b': 'it changes the controller of ZooKeeper mode, which has no operations',
  'ELE-029-a': 'it changes only a leader with the id 0, and this program runs no vector with other numbers',
  'ELE-029-e': 'it changes DescribeTopicPartitions, which no operation answers',
  'FET-001-a': 'it changes only a negative fetch offset, which no follower sends',
  'FET-009-a': 'it changes the last stable offset, which no operation returns',
  'FET-009-b': 'it changes the log start offset of a leader, which no operation returns',
  'FET-009-c': 'it changes the last stable offset, which no operation returns',
  'QUO-001-a': 'it changes only a quorum of one voter, and the vectors of votes have several',
  'QUO-007-a': 'it changes the node that asks for votes, and the operations have only the one that answers',
  'QUO-055-c': 'it changes the start of a voter, and the operations have only one that runs',
  'REP-013-b': 'it changes the handling of a late response to ListOffsets, which no operation has as input',
  'REP-026-c': 'it changes the handling of an error of ListOffsets, which no operation has as input',
};

const wanted = process.argv.slice(2);
const checked = new Set<string>(decisionCases.flatMap(({ checks }) => checks));
const mutants = (await loadMutants()).filter(
  ({ id, requirement }) =>
    checked.has(requirement) && (wanted.length === 0 || wanted.some((start) => id.startsWith(start))),
);

let found = 0;
for (const mutant of mutants) {
  const violated = await violatedBy([mutant]);
  const reason = outOfReach[mutant.id];
  const isFound = violated.length > 0;
  if (isFound) found++;
  if (isFound === (reason !== undefined)) process.exitCode = 1;
  const outcome = isFound
    ? `violates ${violated.join(', ')}`
    : `passes: ${reason ?? 'add a vector that it fails'}`;
  process.stdout.write(`${mutant.id} ${outcome}\n`);
}
process.stdout.write(`The vectors find ${found} of ${mutants.length} mutants.\n`);
