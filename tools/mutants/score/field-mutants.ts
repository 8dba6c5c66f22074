/**
 * `npm run mutants -- --fields`: changes one field of one kind of response at a time, and looks for a case
 * that notices it.
 */

import { digest } from '../../../conformance/driver/chance.ts';
import { currentCommit } from '../../../conformance/reports/traceability/measured-commit.ts';
import { whyFree } from '../../../spec/free-fields.ts';
import { type Notice, readFields, writeFields } from './field-record.ts';
import { openJournal, progress } from './journal.ts';
import type { ScoreRequest } from './score-request.ts';
import { type Candidate, type Finding, Search } from './search.ts';
import { servedFields } from './served-fields.ts';
import { Trials } from './trials.ts';

/** Returns the exit code: 1 if a field is neither noticed nor free. */
export async function runFields(request: ScoreRequest): Promise<number> {
  const { only, jobs, isChangedOnly, isOwnOnly } = request;
  const [served, recorded] = [await servedFields(), readFields().fields];
  const chosen = served.filter(
    (field) => field.includes(only) && whyFree(field) === undefined && !(isChangedOnly && recorded[field]),
  );
  const cases = request.cases.filter(
    ({ id }) => !isOwnOnly || chosen.some((field) => recorded[field]?.[0] === id),
  );
  if (chosen.length === 0 && isChangedOnly && only === '') return report([], 0);
  if (chosen.length === 0) {
    progress(
      `No field that is not free is in this selection (--only ${only}). Names look like Fetch.responses.topicId.`,
    );
    return 64;
  }
  const name = digest([...chosen, ...cases.map(({ id }) => id)].join()).slice(0, 8);
  const journal = openJournal(name, request.isContinued);
  const search = new Search(new Trials({ journal, jobs }), cases, progress);
  const candidates = chosen.map((field) => ({
    ...candidateOf(field, recorded[field]?.[0]),
    // The recorded cases have already been searched for a failure.
    needsOnlyWarning: isOwnOnly && recorded[field]?.[1] === 'warn',
  }));
  const findings = await search.run(candidates);
  for (const line of search.unusable) progress(`left out, because it does not pass without changes: ${line}`);
  const noticeOf = (field: string): Notice | null => {
    const finding = findings.get(field);
    if (finding?.result === 'fail' || finding?.result === 'warn') return [finding.by.caseId, finding.result];
    // A case that was not selected keeps its entry.
    return finding && cases.some(({ id }) => id === recorded[field]?.[0]) ? null : (recorded[field] ?? null);
  };
  const fields = Object.fromEntries(
    served.map((field) => [field, whyFree(field) === undefined ? noticeOf(field) : null]),
  );
  if (request.isWritten) writeFields({ commit: currentCommit(), fields });
  return report(
    [...findings].filter(([field]) => fields[field] === null),
    chosen.length,
  );
}

function candidateOf(field: string, recordedCase: string | undefined): Candidate {
  const api = field.split('.')[0]!;
  return {
    id: field,
    relevance: ({ id, apis = {}, axes = {} }) => {
      if (id === recordedCase) return 1_000_000;
      if (Object.values(axes).some((axis) => 'api' in axis && axis.api === api)) return 20;
      return api in apis ? 10 : 1;
    },
  };
}

function report(unnoticed: readonly (readonly [string, Finding])[], total: number): number {
  for (const [field, { result }] of unnoticed) process.stdout.write(`not noticed: ${field} (${result})\n`);
  process.stdout.write(
    `${total - unnoticed.length} of ${total} fields that are not free are noticed by a case.\n`,
  );
  if (unnoticed.length === 0) return 0;
  process.stdout.write(
    'Write a case for each of the others, or say in spec/free-fields.ts why it is free.\n',
  );
  return 1;
}
