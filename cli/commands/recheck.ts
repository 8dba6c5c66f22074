/**
 * `ktck recheck <report>`: runs the cases of a report again on their recorded responses, without the subject.
 * That shows which verdicts a corrected case would give.
 */

import { resolve } from 'node:path';
import { Command } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import { digest } from '../../conformance/driver/chance.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { recheckText } from '../../conformance/reports/recheck-text.ts';
import { evidencePath } from '../../conformance/reports/report-folder.ts';
import { suiteFacts } from '../../conformance/runner/execution/header.ts';
import { notRechecked, recheck } from '../../conformance/runner/execution/recording/recheck.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { withOwnCases } from '../io/cases-flag.ts';
import { readEvidence, readReport } from '../io/read-report.ts';
import {
  type FormatTarget,
  formatHelp,
  formatOption,
  prepareTargets,
  resultScreen,
  writeTargets,
} from '../io/write-formats.ts';
import { endingText } from '../run/run-ending.ts';
import { writeReport } from '../run/run-report.ts';
import { referenceFor } from '../subjects/subjects.ts';
import { toolFacts } from '../tool.ts';

const examples = `
Examples:
  ktck run tcp:127.0.0.1:9092 --evidence all --out report
  ktck recheck report
  ktck recheck report --out again --format markdown=summary.md

Formats for --format NAME=FILE:
${formatHelp}

Exit codes are those of \`ktck run\`. 65: the report or its evidence cannot be read.`;

interface RecheckFlags {
  readonly out: string;
  readonly format: FormatTarget[];
}

export const recheckCommand = (): Command =>
  withOwnCases(new Command('recheck'))
    .description('re-evaluate the cases of a report from its evidence, without the subject')
    .argument('<report>', 'folder of the report')
    .option('--out <dir>', 'folder for the new report', '.ktck/recheck')
    .addOption(formatOption())
    .addHelpText('after', commandsAsTyped(examples))
    .action(recheckAction);

async function recheckAction(path: string, { out, format }: RecheckFlags): Promise<void> {
  const { header, cases, summary } = readReport(path);
  if (resolve(path) === resolve(out))
    throw new CommandError(exitCodes.usage, `--out ${out} is the report itself: choose another folder.`);
  const frames = readEvidence(path, { cases });
  prepareTargets(format);
  const suite = await loadSuite();
  const definitions = new Map(suite.map((definition) => [definition.id, definition]));
  const stored = new Map(frames);
  const store = (bytes: Uint8Array): { path: string; sha256: string } => {
    const sha256 = digest(bytes);
    stored.set(evidencePath(sha256), bytes);
    return { path: evidencePath(sha256), sha256 };
  };
  const whyNotRechecked = new Map<string, string>();
  const results: CaseResult[] = [];
  for (const result of cases) {
    const again = await recheck(
      { result, header, frames },
      definitions.get(result.caseId),
      { store },
      referenceFor(header.subject.address),
    );
    // A string is the reason why the test cannot be checked again.
    if (typeof again === 'string') whyNotRechecked.set(caseName(result.caseId, result.axes), again);
    const judged = typeof again === 'string' ? notRechecked(result, again) : again;
    results.push({ ...judged, verdictBefore: result.verdict });
  }
  const tool = toolFacts();
  const { baseline: _, ...rest } = header;
  const facts = { ...rest, tool: { ...header.tool, ...tool }, recheckOf: header.runId };
  const outcome = writeReport(
    out,
    {
      header: { ...facts, suite: suiteFacts(suite, header.subject.claims.release, tool.version) },
      results,
      leftovers: [],
      clients: summary.clients,
    },
    { frames: stored, strict: header.invocation.argv.includes('--strict') },
  );
  writeTargets(format, outcome.report);
  const screen = resultScreen(format);
  screen.write(`${recheckText(results, whyNotRechecked)}${endingText(outcome, screen)}`);
  process.exitCode = outcome.exitCode;
}
