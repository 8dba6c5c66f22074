/** The report arranged for reading: cases with their runs and the worst verdict of each, and the headline. */

import type { CaseResult, Report, Verdict } from '../../judging/result.ts';
import { durabilityOf } from '../durability.ts';
import { faultsIn, isViolatedByKnownFaults } from '../known-faults.ts';
import { counted, someOf } from '../phrases.ts';

/** One case with all its runs. */
export interface CaseView {
  readonly id: string;
  readonly runs: readonly CaseResult[];
  readonly worst: Verdict;
}

/** From bad to good: the first that occurs names the case. */
export const worstFirst: readonly Verdict[] = [
  'kit-fault',
  'harness-fault',
  'crash',
  'timeout',
  'fail',
  'warn',
  'inconclusive',
  'untestable',
  'pass',
  'inapplicable',
];

export const worstVerdict = (verdicts: readonly Verdict[]): Verdict =>
  worstFirst.find((verdict) => verdicts.includes(verdict)) ?? 'inapplicable';

/** Groups the results of a report by case, sorted by id. */
export function caseViews(report: Report): CaseView[] {
  const runs = new Map<string, CaseResult[]>();
  for (const result of report.cases) runs.set(result.caseId, [...(runs.get(result.caseId) ?? []), result]);
  return [...runs]
    .map(([id, results]) => ({
      id,
      runs: results,
      worst: worstVerdict(results.map((result) => result.verdict)),
    }))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
}

interface Headline {
  readonly tone: 'good' | 'bad' | 'unsure';
  readonly text: string;
}

/** The result in words that can be quoted: harm to acknowledged data, other failures, and an early stop. */
export function headline(report: Report): Headline {
  const { complete, stoppedEarly } = report.footer;
  const alarm = durabilityOf(report)?.alarm;
  const { tone, text } = resultLine(report);
  const sentences = [
    alarm,
    (complete || tone === 'bad') && text,
    !complete && `The run was stopped early: ${stoppedEarly}.`,
  ];

  const isInDoubt = tone === 'good' && (alarm !== undefined || !complete);
  return { tone: isInDoubt ? 'unsure' : tone, text: sentences.filter(Boolean).join(' ') };
}

/** Summarises the verdicts of a run in a sentence, with the tone of its colour. */
function resultLine(report: Report): Headline {
  const { counts, requirements, exitCode } = report.summary;
  if (counts['kit-fault'] > 0)
    return {
      tone: 'unsure',
      text: 'ktck itself failed in some cases, so this report proves nothing about the subject.',
    };
  const violated = requirements.filter((requirement) => requirement.state === 'covered-fail');
  const broken = violated.length;
  const known = violated.filter(({ id }) => isViolatedByKnownFaults(id, report.cases)).length;
  const passed = requirements.filter((requirement) => requirement.state === 'covered-pass').length;
  const warned = requirements.filter((requirement) => requirement.state === 'covered-warn').length;
  if (broken > known) {
    const kinds = warned > 0 ? `: ${broken} MUST, ${warned} SHOULD` : '';
    return {
      tone: 'bad',
      text: `${broken + warned} of ${broken + warned + passed} checked requirements are violated${kinds}.`,
    };
  }
  if (counts.crash + counts.timeout > 0)
    return { tone: 'bad', text: 'The subject crashed or stopped answering.' };
  if (exitCode === 2)
    return { tone: 'unsure', text: `${passed} requirements hold; others could not be decided.` };
  if (known > 0) {
    const bugs = faultsIn(report.cases).map(({ id }) => id);
    const cause =
      bugs.length === 1 ? 'A known bug of this release violates' : 'Known bugs of this release violate';
    const rest = passed > 0 ? ` The subject meets ${counted(passed, 'other')}.` : '';
    return { tone: 'unsure', text: `${cause} ${counted(known, 'requirement')} (${someOf(bugs)}).${rest}` };
  }
  if (warned > 0)
    return {
      tone: 'good',
      text: `${passed} of ${passed + warned} checked requirements hold; no MUST is violated.`,
    };
  return { tone: 'good', text: `All ${passed} checked requirements hold.` };
}
